/**
 * On the leader: the times of the entries that are not committed yet. Such an entry may renew a key that is due by now
 * (replication/reads/safe-time.ts). So the acceptor gets the oldest of those times, and a strict request for a read index
 * waits here until that has reached the request's arrival.
 */
import { Fifo } from '../../base/fifo.js';
import type { LaneMemory } from '../../rings/lane-memory.js';
import { isCommitStalled } from '../../rings/messages/proposal.js';

type Resume = (safeMs: number) => void;

const NONE = Number.POSITIVE_INFINITY;

export class Uncommitted {
  readonly #lane: Pick<LaneMemory, 'uncommittedMs'>;
  readonly #entries = new Fifo<{ readonly index: number; readonly timeMs: number }>();
  readonly #held = new Fifo<{ readonly timeMs: number; readonly resume: Resume }>();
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

  /**
   * Calls `resume` once all entries with an earlier time than `timeMs` are committed, the commit has stalled, or this node
   * no longer leads. It gets the time up to which that is so.
   */
  hold(timeMs: number, resume: Resume): void {
    this.#held.push({ timeMs, resume });
    this.release(() => timeMs);
  }

  /** Returns whether it has resumed any request. */
  release(now: () => number): boolean {
    const { size } = this.#held;
    const isStalled = size !== 0 && isCommitStalled(now(), this.#oldestMs);
    for (let first = this.#held.first; first !== undefined; first = this.#held.first) {
      if (first.timeMs > this.#oldestMs && !isStalled) break;
      this.#held.shift();
      first.resume(Math.min(first.timeMs, this.#oldestMs));
    }
    return this.#held.size !== size;
  }
}
