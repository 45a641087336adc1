/**
 * Keeps followers' clocks with the leader's while the log has no new entries to carry the time. The leader sends its time
 * ahead of the answer to a read index request. A node recovers only after such an answer, so it never serves by the time
 * of an old entry.
 */
import type { SteadyClock } from '../base/steady-clock.js';
import type { ControlValue } from './peers/control.js';
import type { NodeId } from './raft/entry.js';
import type { RaftNode } from './raft/node.js';
import type { Transport } from './transport.js';

/** Kind of the control frame. */
export const LEADER_TIME = 'time';
/** Shortest interval between two frames on one connection. */
const EVERY_MS = 900;

export interface LeaderTimeParts {
  readonly raft: Pick<RaftNode, 'role' | 'leader'>;
  readonly clock: SteadyClock;
  readonly transport: Pick<Transport, 'control'>;
  readonly monotonic: () => number;
  /** The time that a new entry would get. */
  readonly time: () => number;
}

export class LeaderTime {
  readonly #parts: LeaderTimeParts;
  readonly #sentAt = new Map<NodeId, number>();

  constructor(parts: LeaderTimeParts) {
    this.#parts = parts;
  }

  /** Call before the core gets a read index request. */
  tell(to: NodeId): void {
    const { raft, clock, transport, monotonic, time } = this.#parts;
    const now = monotonic();
    if (raft.role !== 'leader' || now - (this.#sentAt.get(to) ?? Number.NEGATIVE_INFINITY) < EVERY_MS) return;
    const value = { kind: LEADER_TIME, timeMs: time(), aheadMs: clock.ahead };
    if (transport.control(to, value, undefined, true)) this.#sentAt.set(to, now);
  }

  /** The connection to a node has opened or closed, so the node may have restarted. */
  forget(id: NodeId): void {
    this.#sentAt.delete(id);
  }

  take(from: NodeId, { timeMs, aheadMs }: ControlValue): void {
    const { raft, clock } = this.#parts;
    if (from === raft.leader && Number.isFinite(timeMs) && Number.isFinite(aheadMs))
      clock.followOther(timeMs as number, aheadMs as number);
  }
}
