/** A write takes two round trips. A read that is called after it waits for its end, or it would overtake the second. */
export class PendingWrites {
  /** By key, the end of its latest write. */
  readonly #ends = new Map<string, Promise<unknown>>();

  has(key: string): boolean {
    return this.#ends.has(key);
  }

  /** Never rejects. */
  endOf(key: string): Promise<unknown> | undefined {
    return this.#ends.get(key);
  }

  add<T>(key: string, write: Promise<T>): Promise<T> {
    const ended: Promise<unknown> = Promise.allSettled([write]);
    // One step after those that wait have gone on, so that no later call overtakes them.
    void ended.then(() => {}).then(() => this.#ends.get(key) === ended && this.#ends.delete(key));
    this.#ends.set(key, ended);
    return write;
  }
}
