/** Finds out when one kind of work takes too much of a thread's time. */

const TIME_WINDOW_MS = 1000;

export class TimeShare {
  readonly #limitMs: number;
  readonly #pieceMaxMs: number;
  #timeWindowEnd = 0;
  #ms = 0;

  /**
   * The work may take `limitMs` in each second. A piece counts for at most `pieceMaxMs`, because a longer one was
   * probably interrupted, or had to be compiled.
   */
  constructor(limitMs: number, pieceMaxMs: number) {
    this.#limitMs = limitMs;
    this.#pieceMaxMs = pieceMaxMs;
  }

  /** Counts a piece of the work. If that reaches the limit, counting begins anew. */
  isUsedUpBy(start: number, end: number): boolean {
    if (start >= this.#timeWindowEnd || this.#ms >= this.#limitMs) {
      this.#timeWindowEnd = start + TIME_WINDOW_MS;
      this.#ms = 0;
    }
    this.#ms += Math.min(end - start, this.#pieceMaxMs);
    return this.#ms >= this.#limitMs;
  }
}
