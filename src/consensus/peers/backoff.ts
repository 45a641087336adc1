/** Exponential backoff with jitter, for reconnecting to peers. */

const FIRST_MS = 50;
/** A node that has come back is found within this time. */
const MAX_MS = 1000;

export class Backoff {
  readonly #random: () => number;
  #attempts = 0;

  /** `random` is 0 <= n < 1. */
  constructor(random: () => number) {
    this.#random = random;
  }

  /** Milliseconds to wait: a random 50 to 100% of the current delay. */
  next(): number {
    const whole = Math.min(FIRST_MS * 2 ** this.#attempts, MAX_MS);
    if (whole < MAX_MS) this.#attempts++;
    return whole / 2 + this.#random() * (whole / 2);
  }

  reset(): void {
    this.#attempts = 0;
  }
}
