/**
 * A Unix-time clock that ignores backward steps of the wall clock. It is the monotonic clock plus an offset. After the
 * wall clock is set back, it keeps running and tracks how far ahead it is. On a follower it tracks the leader's time.
 */
export interface SteadyClockParts {
  /** The monotonic clock, in fractional milliseconds. */
  readonly monotonic: () => number;
  /** The wall clock, in Unix milliseconds. */
  readonly system: () => number;
  /** Milliseconds that `ahead` is to have beyond the measured ones, because a test has set the time back. */
  readonly back?: () => number;
  /**
   * Receives every change once publishing has started: the offset to the monotonic clock and the lead over the wall
   * clock.
   */
  readonly publish: (offset: number, ahead: number) => void;
}

/** `ahead` ignores smaller changes. Clients' absolute times are shifted by it and should read back unchanged. */
const TOLERANCE_MS = 10;
/** Log entries arrive with a delay. The least delayed one in each time window gives the leader's time. */
const TIME_WINDOW_MS = 10_000;
/** The smallest backward correction. Smaller ones are skipped so that expired keys do not flicker back. */
const MIN_STEP_BACK_MS = 100;

export class SteadyClock {
  readonly #parts: SteadyClockParts;
  #offset = Number.NEGATIVE_INFINITY;
  #ahead = 0;
  #isPublishing = false;
  #publishedOffset = Number.NaN;
  #publishedAhead = 0;
  /** The largest offset derived from the leader's time in this time window, and when that ends. */
  #timeWindowOffset = Number.NEGATIVE_INFINITY;
  #timeWindowEnd = Number.NEGATIVE_INFINITY;

  constructor(parts: SteadyClockParts) {
    this.#parts = parts;
  }

  /** Unix time in milliseconds. Valid only after the clock has been set once. */
  readonly now = (): number => Math.floor(this.#parts.monotonic() + this.#offset);

  /** Milliseconds ahead of the wall clock. The measured ones are exactly representable as a float32. */
  get ahead(): number {
    return this.#ahead + this.#back;
  }

  get #back(): number {
    return this.#parts.back?.() ?? 0;
  }

  /** Starts publishing the time. Until then it may come from an old log that is being replayed. */
  startPublishing(): void {
    this.#isPublishing = true;
    this.#publish();
  }

  /** Follows the wall clock, except backwards. Call this often. */
  followSystem(): void {
    const { monotonic, system } = this.#parts;
    const before = monotonic();
    const time = system();
    const at = monotonic();
    // If the thread was preempted, this is too small by up to that time. It still counts: it may be the first sample.
    const seen = time - at;
    this.#offset = Math.max(this.#offset, seen);
    const ahead = this.#offset - seen;
    const tolerance = TOLERANCE_MS + at - before;
    if (Math.abs(ahead - this.#ahead) > tolerance) this.#ahead = ahead > tolerance ? Math.fround(Math.round(ahead)) : 0;
    this.#publish();
  }

  /** Advances the clock to at least `timeMs`. */
  advanceTo(timeMs: number): void {
    const seen = timeMs - this.#parts.monotonic();
    if (seen <= this.#offset) return;
    this.#offset = seen;
    this.#publish();
  }

  /** Follows a time just received from another node, ignoring the local wall clock. */
  followOther(timeMs: number, ahead: number): void {
    const at = this.#parts.monotonic();
    this.#timeWindowOffset = Math.max(this.#timeWindowOffset, timeMs - at);
    this.#offset = Math.max(this.#offset, this.#timeWindowOffset);
    this.#ahead = ahead - this.#back;
    if (at >= this.#timeWindowEnd) {
      // After a gap, a single and possibly stale entry is no reason to step back.
      const isWhole = at < this.#timeWindowEnd + TIME_WINDOW_MS;
      if (isWhole && this.#offset - this.#timeWindowOffset > MIN_STEP_BACK_MS) this.#offset = this.#timeWindowOffset;
      this.#timeWindowOffset = Number.NEGATIVE_INFINITY;
      this.#timeWindowEnd = at + TIME_WINDOW_MS;
    }
    this.#publish();
  }

  /** Publishes only changes, because many threads read the published values. */
  #publish(): void {
    if (!this.#isPublishing) return;
    if (this.#offset === this.#publishedOffset && this.ahead === this.#publishedAhead) return;
    this.#publishedOffset = this.#offset;
    this.#publishedAhead = this.ahead;
    this.#parts.publish(this.#offset, this.ahead);
  }
}
