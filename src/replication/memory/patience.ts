/**
 * Decides whether writers wait for memory to be freed. Waiting does not help if nobody evicts, as on a follower with a
 * lower limit than its leader.
 */

/** Writers wait for eviction or a snapshot only if memory use has fallen within this time. */
const PATIENCE_MS = 2000;

export interface PatienceOptions {
  readonly leads: () => boolean;
  /** Monotonic milliseconds. */
  readonly elapsed: () => number;
}

export class Patience {
  readonly #options: PatienceOptions;
  /** The excess that the next call compares with, and when it began or last fell. */
  #excess = 0;
  #progressAt = 0;

  constructor(options: PatienceOptions) {
    this.#options = options;
  }

  /** `excess`: the bytes beyond the point from which writers should wait. */
  isWorthWaiting(excess: number): boolean {
    const before = this.#excess;
    // On a follower the excess goes up and down with the leader's evictions, so only a new low counts as progress.
    this.#excess = before <= 0 || this.#options.leads() ? excess : Math.min(excess, before);
    if (excess <= 0) return false;
    const now = this.#options.elapsed();
    if (before <= 0 || excess < before) this.#progressAt = now;
    return now - this.#progressAt < PATIENCE_MS;
  }
}
