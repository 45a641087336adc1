/** The first values of a recording. Fills are cut from them, because random bytes would hide compression. */

const BYTES = 4 * 1024 ** 2;

export class RecordedValues {
  readonly #bytes = Buffer.allocUnsafeSlow(BYTES);
  #used = 0;

  add(value: string): void {
    if (this.#used < BYTES) this.#used += this.#bytes.write(value, this.#used, 'latin1');
  }

  /** Writes the `size` bytes that `hash` selects. Returns false if there are too few. */
  write(to: Uint8Array, at: number, size: number, hash: number): boolean {
    if (size > this.#used) return false;
    const start = hash % (this.#used - size + 1);
    this.#bytes.copy(to, at, start, start + size);
    return true;
  }
}
