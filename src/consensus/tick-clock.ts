/**
 * Converts between monotonic time and Raft ticks. Makes up for late ticks, and reports longer stalls, after which
 * leases cannot be trusted.
 */
/** The most ticks delivered at once, besides skipped ones. A longer delay is a stall and restarts the schedule. */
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
  /** The number of the last tick that the thread has planned to sleep through. */
  #skippedUntil = 0;

  constructor(tickMs: number, nowMs: number) {
    this.#tickMs = tickMs;
    this.#next = nowMs + tickMs;
  }

  /**
   * Consumes the ticks that are due. A leader's skipped ticks do not count as late: if they hide a forward clock jump,
   * its lease only ends early. Of a follower's, the first does. It has added the others to its promise (raft/rest.ts).
   */
  take(nowMs: number, isLeader = false): Ticks {
    const most = LATE_MAX + Math.max(0, this.#skippedUntil - this.#count - (isLeader ? 0 : 1));
    let due = 0;
    while (this.#next <= nowMs && due < most) {
      this.#next += this.#tickMs;
      due++;
    }
    const stalled = this.#next <= nowMs;
    if (stalled) this.#next = nowMs + this.#tickMs;
    if (stalled) due = 1;
    for (let i = 0; i < due; i++) this.#at[++this.#count % KEPT] = nowMs;
    return { due, stalled };
  }

  /** Plans to sleep through `skipped` ticks. Returns the milliseconds until the tick after them. */
  sleep(nowMs: number, skipped: number): number {
    this.#skippedUntil = this.#count + skipped;
    return Math.max(0, this.#next + skipped * this.#tickMs - nowMs);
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
