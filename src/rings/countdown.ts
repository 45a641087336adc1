/** Lets one thread sleep until others have together produced an amount of work. Only the last of them wakes it. */
export class Countdown {
  readonly #words: Int32Array;
  readonly #index: number;

  /** `offset` is the byte offset of its word. */
  constructor(words: Int32Array, offset: number) {
    this.#words = words;
    this.#index = offset >> 2;
  }

  /** Sets the amount that is missing. 0 ends the countdown. */
  start(amount: number): void {
    Atomics.store(this.#words, this.#index, amount);
  }

  subtract(amount: number): void {
    if (Atomics.load(this.#words, this.#index) <= 0) return;
    const missing = Atomics.sub(this.#words, this.#index, amount);
    if (missing > 0 && missing <= amount) Atomics.notify(this.#words, this.#index);
  }

  /** Blocks until nothing is missing or `timeoutMs` has passed. */
  wait(timeoutMs: number): void {
    for (;;) {
      const missing = Atomics.load(this.#words, this.#index);
      if (missing <= 0 || Atomics.wait(this.#words, this.#index, missing, timeoutMs) !== 'not-equal') return;
    }
  }
}
