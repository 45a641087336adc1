/**
 * Decides whether this node can serve. Knowing a leader is not enough, because a link may work in one direction only.
 * The proof is a read index: it has been to a leader that has a quorum, and back.
 *
 * A trouble is reported after half of its time, so that a load balancer can react while requests still wait. Time is
 * counted in ticks, so a process that was suspended gets the whole of it.
 *
 * Next: replication/availability.ts, through the status report.
 */
import type { Trouble } from '../rings/messages/trouble.js';
import type { RaftNode } from './raft/node.js';

/** After this many ticks without a read index, one is requested for no other reason, and again as often. */
const PROBE_TICKS = 8;
/** Requests wait this long for a new leader, even if the node was down. */
const GRACE_TICKS = 20;

export interface HealthParts {
  readonly raft: Pick<RaftNode, 'leader' | 'commit' | 'lastIndex' | 'stalledTicks'>;
  /** Requests a read index. */
  readonly probe: () => void;
  readonly isRecovered: () => boolean;
  readonly isRemoved: () => boolean;
  readonly hasLogFailed: () => boolean;
}

export class Health {
  readonly #overdue: number;
  readonly #parts: HealthParts;
  /** Ticks since the last read index, since that or the last probe, and since the log has failed. */
  #silent = 0;
  #unprobed = 0;
  #failed = 0;
  #readIndex = 0;
  /** An entry that is known to exist, and the ticks for which this node has waited for its commit. */
  #awaited = 0;
  #behind = 0;
  /** The number of ticks of a disk stall that a large entry explains. */
  #excused = 0;

  constructor(overdueTicks: number, parts: HealthParts) {
    this.#overdue = overdueTicks;
    this.#parts = parts;
  }

  /** '' if there is none, or if the node is still loading. */
  get trouble(): Trouble | '' {
    return this.#lasting(this.#overdue) || this.#lasting(this.#overdue / 2);
  }

  /** Whether requests should fail instead of waiting for the log. */
  get isDown(): boolean {
    return this.#lasting(this.#overdue) !== '';
  }

  /** Whether an answer from a leader is overdue. */
  get isCutOff(): boolean {
    return this.#silent >= this.#overdue;
  }

  #lasting(ticks: number): Trouble | '' {
    const { raft, isRecovered, isRemoved } = this.#parts;
    if (!isRecovered()) return '';
    if (this.#failed >= ticks) return 'log failed';
    if (raft.stalledTicks - this.#excused >= ticks) return 'disk hangs';
    if (this.#silent >= ticks) return isRemoved() ? 'removed' : raft.leader === '' ? 'no leader' : 'cut off';
    // A large entry may take long. After twice the time, the requests behind it time out anyway.
    return this.#behind >= 2 * ticks ? 'log stalled' : '';
  }

  tick(count: number): void {
    const { raft, isRecovered, hasLogFailed } = this.#parts;
    this.#excused = Math.min(this.#excused, raft.stalledTicks);
    this.#silent += count;
    this.#unprobed += count;
    this.#failed = hasLogFailed() ? this.#failed + count : 0;
    if (raft.commit < this.#awaited && raft.leader !== '' && isRecovered()) this.#behind += count;
    else this.#awaitNewest();
    if (this.#unprobed >= PROBE_TICKS) this.#probe();
  }

  #awaitNewest(): void {
    this.#awaited = Math.max(this.#readIndex, this.#parts.raft.lastIndex);
    this.#behind = 0;
  }

  /** Takes the result of any request for a read index. */
  answer(index: number): void {
    if (index < 0) return;
    this.#silent = 0;
    this.#unprobed = 0;
    this.#readIndex = index;
    // A new leader may have replaced the awaited entry with a shorter log.
    this.#awaited = Math.min(this.#awaited, Math.max(index, this.#parts.raft.lastIndex));
  }

  /** A large entry advances on a link. That is no stall, unless the others have gone on without this node. */
  noteCarrying(): void {
    if (this.#parts.raft.commit >= this.#readIndex) this.#behind = 0;
  }

  /** A large entry is being stored, and still has time (large-entry.ts). */
  noteStoring(): void {
    this.#excused = this.#parts.raft.stalledTicks;
    this.noteCarrying();
  }

  /** Call when a failed log works again. Writes succeed before the next tick, and the awaited entry may be gone. */
  noteResumed(): void {
    this.#failed = 0;
    this.#awaitNewest();
  }

  /** Call when the term or the leader has changed. */
  noteLeader(): void {
    if (this.#parts.raft.leader === '') return;
    this.#silent = Math.min(this.#silent, this.#overdue - GRACE_TICKS);
    this.#unprobed = PROBE_TICKS;
  }

  #probe(): void {
    this.#unprobed = 0;
    this.#parts.probe();
  }
}
