/**
 * Lets spare followers, which commits do not need, get their entries in batches: a message costs both nodes as much as
 * twenty commands. This decides when, and raft/replicate.ts for whom. If a needed follower stalls, the spare ones get
 * their entries after PATIENCE_MS, and the first to answer takes its place.
 */
import type { RaftNode } from './raft/node.js';

/** A batch ends after this time or size. */
export const BATCH_MS = 20;
export const BATCH_BYTES: number = 256 * 1024;
/** Entries are deferred only after a batch with this many. For fewer, timers would cost more than messages. */
export const ENTRIES_MIN = 4;
/** A commit that takes this long ends the batch. So nothing is deferred over long distances or on slow disks. */
export const PATIENCE_MS = 4;

type Core = Pick<RaftNode, 'mayDefer' | 'hasDeferred' | 'lastIndex' | 'commit'>;

export class Deferral {
  readonly #raft: Core;
  /** The time, the last index and the applied bytes at the start of the batch. */
  #beganAt = Number.NEGATIVE_INFINITY;
  #beganIndex = 0;
  #beganBytes = 0;
  #isBusy = false;
  /** The entry whose commit is being timed, and when that is late; Infinity if all are committed. */
  #timedIndex = 0;
  #lateAt = Number.POSITIVE_INFINITY;

  constructor(raft: Core) {
    this.#raft = raft;
  }

  /** `bytes`: a running total of the applied entries. `isAwaited`: a client waits for more copies than a commit needs. */
  beginRound(now: number, bytes: number, isAwaited: boolean): void {
    const raft = this.#raft;
    const isPressed = isAwaited || now >= this.#lateAt;
    const isOver = isPressed || now >= this.#beganAt + BATCH_MS || bytes >= this.#beganBytes + BATCH_BYTES;
    raft.mayDefer = this.#isBusy && !isOver;
    if (!isOver) return;
    this.#isBusy = !isPressed && raft.lastIndex - this.#beganIndex >= ENTRIES_MIN;
    this.#beganAt = now;
    this.#beganIndex = raft.lastIndex;
    this.#beganBytes = bytes;
  }

  endRound(now: number): void {
    const { commit, lastIndex } = this.#raft;
    // A new leader may have removed the timed entry.
    if (commit < Math.min(this.#timedIndex, lastIndex)) return;
    this.#timedIndex = lastIndex;
    this.#lateAt = commit === lastIndex ? Number.POSITIVE_INFINITY : now + PATIENCE_MS;
  }

  /** Milliseconds until deferred entries must be sent. */
  untilNext(now: number): number {
    if (!this.#raft.hasDeferred) return Number.POSITIVE_INFINITY;
    return Math.max(0, Math.min(this.#lateAt, this.#beganAt + BATCH_MS) - now);
  }
}
