/** The leader's replication state for one node (section 10.2.1: pipelining). */
import type { NodeId, SnapshotMeta } from './entry.js';
import { InFlight } from './in-flight.js';

/**
 * probe: the match point is unknown; one append at a time.
 * replicate: appends are pipelined, up to the send window.
 * snapshot: the entries that the node needs have been compacted; only the snapshot is sent.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot';

/** The initial send window in state replicate. It doubles each time `match` advances. */
const FIRST_BYTES = 1 << 20;

/** The tick of an event that has not happened. */
export const NEVER = Number.NEGATIVE_INFINITY;

export class Progress {
  readonly id: NodeId;
  isLearner = false;
  state: ProgressState = 'probe';
  /** The node's log durably matches the leader's up to this index. */
  match = 0;
  /**
   * The connection has broken since `match` was confirmed. A node that acknowledges before it syncs
   * (docs/operate/durability.md) may have lost entries in a power failure.
   */
  isDoubtful = false;
  /** The next index to send, above `match`. In state replicate, the entries in between are in flight. */
  next: number;
  /** State probe: an append is in flight, and neither it nor a later heartbeat has been answered. */
  isProbing = false;
  /** State probe: `next` at the last probe; 0 before the first. */
  probedNext = 0;
  /** State replicate: appends in flight. */
  readonly inFlight = new InFlight();
  /**
   * State replicate: limit on bytes in flight. It starts small because reading and sending a full send window to a
   * lagging node at once would starve other work.
   */
  sendWindowBytes = FIRST_BYTES;
  /** An append is due even without entries, to find out what was lost. */
  isAppendDue = false;
  /** The latest commit was made with other followers. */
  isSpare = false;
  /** The highest commit index sent. Only a hint: the message may have been lost. */
  sentCommit = 0;
  /** Commits up to this index are reported to the node immediately. */
  awaitsCommit = 0;
  /** The tick at which the latest acknowledged heartbeat was sent. */
  heardTick = NEVER;
  /** When this leader made it a voter. It may have acknowledged entries by then, but no heartbeat yet. */
  promotedTick = NEVER;
  /** For how many ticks in a row it has lacked what the quorum had a tick earlier. */
  lateTicks = 0;
  /** The latest acknowledged read round. */
  heardRound = 0;
  /** State snapshot: the snapshot, the bytes acknowledged, and the tick of the outstanding chunk request or NEVER. */
  snapshot: SnapshotMeta | undefined = undefined;
  received = 0;
  chunkTick = NEVER;
  /** Catch-up rounds (section 4.2.1): the last index and the tick when the current round began. */
  roundEnd: number;
  roundTick: number;
  /** The last whole round took less than an election timeout. */
  isCaughtUp = false;

  constructor(id: NodeId, next: number, tick: number) {
    this.id = id;
    this.next = next;
    this.roundEnd = next - 1;
    this.roundTick = tick;
  }

  becomeProbe(): void {
    this.state = 'probe';
    this.next = Math.max(this.match, this.snapshot?.index ?? 0) + 1;
    this.snapshot = undefined;
    this.isProbing = false;
    this.probedNext = 0;
    this.inFlight.clear();
  }

  becomeReplicate(): void {
    this.state = 'replicate';
    this.next = this.match + 1;
    this.snapshot = undefined;
    this.inFlight.clear();
    this.sendWindowBytes = FIRST_BYTES;
  }

  becomeSnapshot(snapshot: SnapshotMeta): void {
    this.state = 'snapshot';
    this.snapshot = snapshot;
    this.received = 0;
    this.chunkTick = NEVER;
    this.inFlight.clear();
  }

  /** Records a match up to `index`. Returns whether `match` advanced. */
  accept(index: number): boolean {
    this.next = Math.max(this.next, index + 1);
    this.isProbing = false;
    this.isDoubtful = false;
    this.inFlight.release(index);
    if (index <= this.match) return false;
    this.match = index;
    this.sendWindowBytes *= 2;
    return true;
  }

  /** Records a mismatch at `index`; `hint` is the index to try next. Returns false for a stale reply. */
  refuse(index: number, hint: number): boolean {
    if (this.state === 'replicate') {
      if (index <= this.match) return false;
      this.becomeProbe();
      return true;
    }
    if (this.state === 'snapshot' || index !== this.next - 1) return false;
    if (this.isDoubtful) this.match = 0;
    this.next = Math.max(Math.min(index, hint + 1), this.match + 1);
    this.isProbing = false;
    return true;
  }

  /** Whether the node would not delay commits as a voter. An absent node fails because its round never ends. */
  keepsUp(tick: number, electionTicks: number): boolean {
    return this.isCaughtUp && tick - this.roundTick <= electionTicks;
  }

  /** Ends the catch-up round if the node has reached `roundEnd`, and starts the next. */
  noteRound(tick: number, lastIndex: number, electionTicks: number): void {
    if (this.match < this.roundEnd) return;
    this.isCaughtUp = this.match === lastIndex || tick - this.roundTick <= electionTicks;
    this.roundEnd = lastIndex;
    this.roundTick = tick;
  }
}
