/** A queue of in-flight batches with their count and total bytes. Each is identified by its last index. */
export class InFlight {
  /** Pairs of last index and bytes. Those before #begin have been released. */
  #items: number[] = [];
  #begin = 0;
  #bytes = 0;

  get count(): number {
    return (this.#items.length - this.#begin) >> 1;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** `last` must not decrease between calls. */
  add(last: number, bytes: number): void {
    this.#items.push(last, bytes);
    this.#bytes += bytes;
  }

  /** Releases the batches that end at or before `index`. */
  release(index: number): void {
    while (this.#begin < this.#items.length && (this.#items[this.#begin] as number) <= index) {
      this.#bytes -= this.#items[this.#begin + 1] as number;
      this.#begin += 2;
    }
    // Compact only when at least half is free, for constant amortised cost.
    if (this.#begin * 2 >= this.#items.length) {
      this.#items.splice(0, this.#begin);
      this.#begin = 0;
    }
  }

  clear(): void {
    this.#items = [];
    this.#begin = 0;
    this.#bytes = 0;
  }
}
