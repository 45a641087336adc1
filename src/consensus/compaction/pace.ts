/**
 * A token bucket that limits catch-up traffic so that clients are not slowed down. The rate is the configured one, but
 * at least twice the log's growth, or a lagging node might never catch up. It is several times higher without writes.
 */

/** Interval at which the log's growth is sampled. */
const SAMPLE_MS = 1000;
/** Unused budget accumulates for at most this long, to limit bursts. */
const BURST_MS = 20;
/** Growth below this many bytes per second counts as idle: even an idle log gets tick entries. */
const IDLE_GROWTH = 1024;
const IDLE_TIMES = 8;

export interface PaceOptions {
  readonly bytesPerSecond: number;
  /** The bucket holds at least one chunk. */
  readonly chunkBytes: number;
  /** A running total of the log's growth, in bytes. */
  readonly grown: () => number;
}

export class Pace {
  readonly #options: PaceOptions;
  #earnedAt = 0;
  #sampledAt = 0;
  #grown = 0;
  /** Bytes per second. */
  rate: number;

  constructor(options: PaceOptions) {
    this.#options = options;
    this.rate = options.bytesPerSecond;
  }

  /** Returns the budget `left` plus what has accrued since the last call. Negative while overdrawn. */
  earn(now: number, left: number): number {
    if (now - this.#sampledAt >= SAMPLE_MS) this.#sample(now);
    const earned = ((now - this.#earnedAt) * this.rate) / 1000;
    this.#earnedAt = now;
    return Math.min(Math.max(this.#options.chunkBytes, (BURST_MS * this.rate) / 1000), left + earned);
  }

  /** Milliseconds until the budget `left` is no longer overdrawn. */
  until(left: number): number {
    return Math.max(1, Math.ceil((-left * 1000) / this.rate));
  }

  #sample(now: number): void {
    const { bytesPerSecond, grown } = this.#options;
    const growth = ((grown() - this.#grown) * 1000) / (now - this.#sampledAt);
    this.#grown = grown();
    this.#sampledAt = now;
    this.rate = growth < IDLE_GROWTH ? bytesPerSecond * IDLE_TIMES : Math.max(bytesPerSecond, 2 * growth);
  }
}
