/**
 * On the leader: the times of the entries that are not committed yet. Such an entry may renew a key that is due by now
 * (replication/reads/safe-time.ts). So the acceptor gets the oldest of those times, and a strict request for a read index
 * waits here until that has reached the request's arrival.
 */
import { Fifo } from '../../base/fifo.js';
import type { LaneMemory } from '../../rings/lane-memory.js';
import { COMMIT_STALLED_MS } from '../../rings/messages/proposal.js';

type Resume = (safeMs: number) => void;
type Lane = Pick<LaneMemory, 'uncommittedMs' | 'stallsAt'>;

const NONE = Number.POSITIVE_INFINITY;

export class Uncommitted {
  readonly #lane: Lane;
  readonly #monotonic: () => number;
  readonly #entries = new Fifo<{ readonly index: number; readonly timeMs: number; readonly since: number }>();
  readonly #held = new Fifo<{ readonly timeMs: number; readonly resume: Resume }>();
  /** The time of entries that have yet to be appended. */
  #reservedMs = NONE;
  #oldestMs = NONE;
  /** These two, and each entry's `since`, are on the monotonic clock. */
  #reservedSince = NONE;
  #stallsAt = NONE;

  constructor(lane: Lane, monotonic: () => number) {
    this.#lane = lane;
    this.#monotonic = monotonic;
  }

  /** Reads the clock for new entries. The acceptor is told first, or it could take a later time for safe. */
  reserve(time: () => number): number {
    this.#reservedMs = Math.min(this.#reservedMs, time());
    this.#reservedSince = Math.min(this.#reservedSince, this.#monotonic());
    this.#publish();
    return time();
  }

  /** The entries up to `index` have been appended with this time. */
  add(index: number, timeMs: number): void {
    this.#entries.push({ index, timeMs, since: this.#monotonic() });
    this.#publish();
  }

  /** Forgets the entries up to `commit`. `isRunning`: scripts are running at a time that has been reserved. */
  review(commit: number, isRunning: boolean): void {
    while (this.#entries.first !== undefined && this.#entries.first.index <= commit) this.#entries.shift();
    if (!isRunning) {
      this.#reservedMs = NONE;
      this.#reservedSince = NONE;
    }
    this.#publish();
  }

  #publish(): void {
    this.#stallsAt = Math.min(this.#reservedSince, this.#entries.first?.since ?? NONE) + COMMIT_STALLED_MS;
    this.#lane.stallsAt = this.#stallsAt;
    const oldestMs = Math.min(this.#reservedMs, this.#entries.first?.timeMs ?? NONE);
    if (oldestMs === this.#oldestMs) return;
    this.#oldestMs = oldestMs;
    this.#lane.uncommittedMs = oldestMs;
  }

  /**
   * Calls `resume` once all entries with an earlier time than `timeMs` are committed, the commit has stalled, or this node
   * no longer leads. It gets the time up to which that is so.
   */
  hold(timeMs: number, resume: Resume): void {
    this.#held.push({ timeMs, resume });
    this.release();
  }

  /** Returns whether it has resumed any request. */
  release(): boolean {
    const { size } = this.#held;
    const isStalled = size !== 0 && this.#monotonic() > this.#stallsAt;
    for (let first = this.#held.first; first !== undefined; first = this.#held.first) {
      if (first.timeMs > this.#oldestMs && !isStalled) break;
      this.#held.shift();
      first.resume(Math.min(first.timeMs, this.#oldestMs));
    }
    return this.#held.size !== size;
  }
}
