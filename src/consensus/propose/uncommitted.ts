/**
 * On the leader: the times of the entries that are not committed yet. Such an entry may renew a key that is due by now
 * (replication/reads/safe-time.ts). So the acceptor gets the oldest of those times, and a strict request for a read index
 * waits here until that has reached the request's arrival.
 */
import { Fifo } from '../../base/fifo.js';
import type { LaneMemory } from '../../rings/lane-memory.js';

const NONE = Number.POSITIVE_INFINITY;

export class Uncommitted {
  readonly #lane: Pick<LaneMemory, 'uncommittedMs'>;
  readonly #entries = new Fifo<{ readonly index: number; readonly timeMs: number }>();
  readonly #held = new Fifo<{ readonly timeMs: number; readonly resume: () => void }>();
  /** The time of entries that have yet to be appended. */
  #reservedMs = NONE;
  #oldestMs = NONE;

  constructor(lane: Pick<LaneMemory, 'uncommittedMs'>) {
    this.#lane = lane;
  }

  /** Reads the clock for new entries. The acceptor is told first, or it could take a later time for safe. */
  reserve(time: () => number): number {
    this.#reservedMs = Math.min(this.#reservedMs, time());
    this.#publish();
    return time();
  }

  /** The entries up to `index` have been appended with this time. */
  add(index: number, timeMs: number): void {
    this.#entries.push({ index, timeMs });
    this.#publish();
  }

  /** Forgets the entries up to `commit`. `isRunning`: scripts are running at a time that has been reserved. */
  review(commit: number, isRunning: boolean): void {
    while (this.#entries.first !== undefined && this.#entries.first.index <= commit) this.#entries.shift();
    if (!isRunning) this.#reservedMs = NONE;
    this.#publish();
  }

  #publish(): void {
    const oldestMs = Math.min(this.#reservedMs, this.#entries.first?.timeMs ?? NONE);
    if (oldestMs === this.#oldestMs) return;
    this.#oldestMs = oldestMs;
    this.#lane.uncommittedMs = oldestMs;
  }

  /** Calls `resume` once all entries with an earlier time than `timeMs` are committed, or this node no longer leads. */
  hold(timeMs: number, resume: () => void): void {
    if (timeMs <= this.#oldestMs) resume();
    else this.#held.push({ timeMs, resume });
  }

  /** Returns whether it has resumed any request. */
  release(): boolean {
    const { size } = this.#held;
    while (this.#held.first !== undefined && this.#held.first.timeMs <= this.#oldestMs) this.#held.shift()?.resume();
    return this.#held.size !== size;
  }
}
