/** An atomic 32-bit word in shared memory. */
export class Flag {
  readonly #words: Int32Array;
  readonly #index: number;

  constructor(words: Int32Array, offset: number) {
    this.#words = words;
    this.#index = offset >> 2;
  }

  get(): number {
    return Atomics.load(this.#words, this.#index);
  }

  set(value: number): void {
    Atomics.store(this.#words, this.#index, value);
  }

  /** Resets the word to 0 and returns its previous value. */
  take(): number {
    return Atomics.exchange(this.#words, this.#index, 0);
  }

  add(value: number): number {
    return Atomics.add(this.#words, this.#index, value);
  }
}
