/**
 * The state of one Raft node, on which the other files in this folder operate. The rest of the program uses RaftNode
 * (node.ts).
 */
import { DiskPace } from './disk-pace.js';
import type { Entry, NodeId } from './entry.js';
import { InFlight } from './in-flight.js';
import { RaftLog } from './log.js';
import { isVoter } from './membership.js';
import { MembershipHistory } from './membership-history.js';
import type { Message } from './message.js';
import type { RaftOptions } from './options.js';
import { Peers } from './peers.js';
import type { Progress } from './progress.js';
import { Grants, Holding } from './read-leases.js';
import { lacksLostEntries } from './readmission.js';
import { FollowerReads, LeaderReads } from './reads.js';
import type { ChunkRequest, ReadState, ReceivedChunk } from './ready.js';
import { RULES, type Rules } from './rules.js';

/** Election timeouts for which a halted node lets the others try to win without it. */
const STAND_IN_DELAY = 3;

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** Leader-only state, created for each term in which this node leads. */
export interface Leadership {
  readonly peers: Peers;
  readonly own: Progress | undefined;
  /** Index of the empty entry with which the term began. */
  readonly firstIndex: number;
  readonly sinceTick: number;
  readonly reads: LeaderReads;
  readonly grants: Grants;
  /** Proposals that are not applied yet. */
  readonly unapplied: InFlight;
  /** Ticks since the last heartbeats. */
  heartbeatElapsed: number;
  isHeartbeatDue: boolean;
  /** Entries for a learner are being held back by the rate limit (Core.learnerBytes). */
  isLearnerHeld: boolean;
  /** Entries for a spare follower are being held back (Core.mayDefer). */
  hasDeferred: boolean;
  /** Only answers to heartbeats sent at this tick or later count for the lease. */
  leaseFloor: number;
  /** A timeout-now was sent and may take effect at any time, so there is no lease for the rest of this term. */
  hasHandedOver: boolean;
  /** To whom leadership is being transferred, and since which tick; proposals are refused meanwhile. */
  transfer: { readonly target: NodeId; readonly tick: number; isSent: boolean } | undefined;
}

/** A snapshot that is being received. Two nodes' snapshots of the same index may differ in their bytes. */
export interface Receiving {
  readonly from: NodeId;
  readonly index: number;
  readonly term: number;
  bytes: number;
}

export class Core {
  readonly options: RaftOptions;
  readonly rules: Rules;
  readonly id: NodeId;
  readonly log: RaftLog;
  readonly history: MembershipHistory;
  term: number;
  votedFor: NodeId | '';
  role: Role = 'follower';
  /** The leader of this term; '' if unknown. */
  leader: NodeId | '' = '';
  /** Defined exactly when role is leader. */
  leadership: Leadership | undefined = undefined;
  /** Votes in the current campaign. The node's own vote is added once it is durable. */
  votes: Map<NodeId, boolean> = new Map();
  /** The node's own vote. 'due': goes into the next hard state. A number: the sequence of the append that holds it. */
  selfVote: 'none' | 'due' | number = 'none';
  /** Ticks that this node has seen. */
  tick = 0;
  /** Ticks since this node heard from a leader, granted a vote or began a campaign. A slow disk sets it back. */
  electionElapsed = 0;
  /** Random, between electionTicks and twice that (section 3.4). */
  electionTimeout = 0;
  /**
   * Ticks since this node heard from a leader. Below electionTicks it supports no other candidate (section 4.2.3);
   * leases rely on that. Starts at 0 because the node may have made this promise before a restart. Negative at rest.
   */
  leaderElapsed = 0;
  /** For how many ticks the log has ended at `idleIndex`, and been committed (rest.ts). */
  idleTicks = 0;
  idleIndex = 0;
  readonly disk = new DiskPace();
  readonly asked = new FollowerReads();
  readonly holding = new Holding();
  receiving: Receiving | undefined = undefined;
  /** False while the state machine has no data and so could not serve clients. */
  mayLead = true;
  /** The state machine will never have data (stand-in.ts). */
  isHalted = false;
  /** The last voter that this halted node has refused for its shorter log, since it last heard from a leader. */
  heir: NodeId | '' = '';
  /** Messages are dropped until the next batch, so that no entry reaches the disk before the hard state. */
  isDeaf = false;
  /** Byte budget for entries sent to learners. Negative after a message that overdrew it. */
  learnerBytes = Number.POSITIVE_INFINITY;
  /** Entries for spare followers wait while this is set. */
  mayDefer = false;

  messages: Message[] = [];
  /** Messages to send only once the current in-memory state is durable. */
  durable: Message[] = [];
  reads: ReadState[] = [];
  chunks: ChunkRequest[] = [];
  chunk: ReceivedChunk | undefined = undefined;

  constructor(options: RaftOptions) {
    const { id, log, hardState, applied, rules = RULES } = options;
    this.options = options;
    this.rules = rules;
    this.id = id;
    this.log = new RaftLog(log, hardState.commit, applied);
    this.history = new MembershipHistory(log);
    // A crash may have kept entries but lost the hard state of the same batch. Neither was acknowledged.
    const { lastTerm } = this.log;
    this.term = Math.max(hardState.term, lastTerm);
    this.votedFor = hardState.votedFor;
    if (lastTerm > hardState.term) this.clearVote();
    this.drawTimeout();
  }

  /**
   * Whether this node may campaign. A voter still may while its removal is uncommitted: the others may have shorter
   * logs, and then no other node could win (section 4.2.2).
   */
  get isPromotable(): boolean {
    const { history, id, log } = this;
    const isNeeded = isVoter(history.latest, id) || isVoter(history.at(log.committed), id);
    const standsIn = this.heir !== '' && this.leaderElapsed >= STAND_IN_DELAY * this.options.electionTicks;
    return (
      (this.isHalted ? standsIn : this.mayLead) &&
      isNeeded &&
      log.unstable.snapshot === undefined &&
      !lacksLostEntries(this)
    );
  }

  /** A leader knows the true commit index only after committing an entry of its own term (section 6.4, step 1). */
  get hasCommittedInTerm(): boolean {
    return this.log.term(this.log.committed) === this.term;
  }

  /** Call when the term has risen. */
  clearVote(): void {
    if (!lacksLostEntries(this)) this.votedFor = '';
  }

  drawTimeout(): void {
    const { electionTicks, random } = this.options;
    this.electionTimeout = electionTicks + Math.floor(random() * electionTicks);
  }

  /** Must be called after every append to the log. */
  noteAppended(entries: readonly Entry[]): void {
    if (this.history.note(entries)) this.followMembership();
  }

  followMembership(): void {
    this.leadership?.peers.follow(this.history.latest, this.log.lastIndex + 1, this.tick);
  }
}

export function newLeadership(core: Core): Leadership {
  const next = core.log.lastIndex + 1;
  const peers = new Peers(core.rules.writeQuorum);
  peers.follow(core.history.latest, next, core.tick);
  return {
    peers,
    own: peers.all.get(core.id),
    firstIndex: next,
    sinceTick: core.tick,
    reads: new LeaderReads(),
    grants: new Grants(),
    unapplied: new InFlight(),
    heartbeatElapsed: 0,
    isHeartbeatDue: true,
    isLearnerHeld: false,
    hasDeferred: false,
    leaseFloor: core.tick,
    hasHandedOver: false,
    transfer: undefined,
  };
}
