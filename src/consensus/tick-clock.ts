/**
 * Converts between monotonic time and Raft ticks. Makes up for late ticks, and reports longer stalls, after which
 * leases cannot be trusted.
 */
/** The most ticks delivered at once. A longer delay is a stall and restarts the schedule. */
const LATE_MAX = 2;
/** How many tick times are kept: more than the length of any lease. */
const KEPT = 1024;

export interface Ticks {
  readonly due: number;
  readonly stalled: boolean;
}

export class TickClock {
  readonly #tickMs: number;
  /** Times of the latest ticks, by tick number modulo KEPT. */
  readonly #at = new Float64Array(KEPT);
  #count = 0;
  #next: number;

  constructor(tickMs: number, nowMs: number) {
    this.#tickMs = tickMs;
    this.#next = nowMs + tickMs;
  }

  /** Consumes the ticks that are due. */
  take(nowMs: number): Ticks {
    let due = 0;
    while (this.#next <= nowMs && due < LATE_MAX) {
      this.#next += this.#tickMs;
      due++;
    }
    const stalled = this.#next <= nowMs;
    if (stalled) this.#next = nowMs + this.#tickMs;
    if (stalled) due = 1;
    for (let i = 0; i < due; i++) this.#at[++this.#count % KEPT] = nowMs;
    return { due, stalled };
  }

  /** Milliseconds until the next tick. */
  untilNext(nowMs: number): number {
    return Math.max(0, this.#next - nowMs);
  }

  /**
   * When a lease of `whole` ticks ends if `left` remain, including the current one. Measured from the real time of its
   * first tick, so that late ticks do not extend it.
   */
  leaseEnd(left: number, whole: number): number {
    const began = this.#count + left - whole;
    if (began > this.#count || began <= this.#count - KEPT || began < 1) return Number.NEGATIVE_INFINITY;
    return (this.#at[began % KEPT] as number) + whole * this.#tickMs;
  }
}
