/** The options of a RaftNode, with defaults and validation. */
import { isNodeId, NODE_ID_EXPECTED } from '../../base/node-id.js';
import type { HardState, NodeId } from './entry.js';
import type { LogView } from './log-view.js';
import type { Rules } from './rules.js';

export interface RaftOptions {
  readonly id: NodeId;
  readonly log: LogView;
  /** As stored in the log; { term: 0, votedFor: '', commit: 0 } for a new node. */
  readonly hardState: HardState;
  /** The state machine's applied index. The log must have all later entries. */
  readonly applied: number;
  /** Returns 0 <= n < 1. The only source of randomness. */
  readonly random: () => number;
  /** The minimum election timeout. The actual timeout is random, up to twice this. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /**
   * How much earlier the lease ends than the followers' promise. Must cover 1 tick, because a heartbeat can arrive
   * anywhere within a follower's tick, plus the clock drift over electionTicks.
   */
  readonly leaseMarginTicks: number;
  /** Limit on entry data in one append message. A larger entry is sent alone. */
  readonly maxMessageBytes: number;
  /** Limits on unacknowledged appends per peer. */
  readonly maxInflightMessages: number;
  readonly maxInflightBytes: number;
  /** Limit on proposals that are not yet applied. A single proposal may exceed it. */
  readonly maxUncommittedBytes: number;
  /** Limit on entry data handed to the state machine and not yet applied. */
  readonly maxApplyBytes: number;
  /** Limit on reads that wait for a quorum or for the leader's reply. */
  readonly maxPendingReads: number;
  /** Overrides the safety rules, for tests that check that a violation is detected. */
  readonly rules?: Rules;
}

/** Suitable for ticks of 25 to 100 ms. */
export const RAFT_DEFAULTS = {
  electionTicks: 10,
  heartbeatTicks: 2,
  leaseMarginTicks: 3,
  maxMessageBytes: 1 << 20,
  maxInflightMessages: 8192,
  maxInflightBytes: 16 << 20,
  maxUncommittedBytes: 64 << 20,
  maxApplyBytes: 16 << 20,
  maxPendingReads: 4096,
} as const;

/** Throws a one-line RangeError for the first invalid option. */
export function checkOptions(options: RaftOptions): void {
  const { electionTicks, heartbeatTicks, leaseMarginTicks } = options;
  if (!isNodeId(options.id)) throw new RangeError(`'${options.id}' is no node id: ${NODE_ID_EXPECTED}`);
  if (heartbeatTicks < 1) throw new RangeError('heartbeatTicks must be at least 1');
  if (electionTicks <= heartbeatTicks) throw new RangeError('electionTicks must be more than heartbeatTicks');
  if (leaseMarginTicks < 1) throw new RangeError('leaseMarginTicks must be at least 1');
  if (options.maxInflightMessages < 1) throw new RangeError('maxInflightMessages must be at least 1');
  const { applied, log } = options;
  if (applied < log.firstIndex - 1 || applied > log.lastIndex) {
    throw new RangeError(`applied is ${applied}, the log has entries ${log.firstIndex} to ${log.lastIndex}`);
  }
}
