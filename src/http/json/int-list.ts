/** A growable Int32Array. Compact, because a document may have hundreds of thousands of members. */
export class IntList {
  #values = new Int32Array(16);
  length = 0;

  push(value: number): void {
    if (this.length === this.#values.length) {
      const more = new Int32Array(2 * this.length);
      more.set(this.#values);
      this.#values = more;
    }
    this.#values[this.length++] = value;
  }

  pop(): number {
    return this.#values[--this.length] as number;
  }

  get(index: number): number {
    return this.#values[index] as number;
  }

  set(index: number, value: number): void {
    this.#values[index] = value;
  }

  get last(): number {
    return this.#values[this.length - 1] as number;
  }

  set last(value: number) {
    this.#values[this.length - 1] = value;
  }
}
