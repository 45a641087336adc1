/** A bounded list of the largest keys seen. */
export interface BigKey {
  /** Truncated to KEY_MAX bytes; `keyBytes` is the full length. */
  readonly key: Buffer;
  readonly keyBytes: number;
  readonly database: number;
  /** The size that MEMORY USAGE reports. */
  readonly bytes: number;
}

const KEY_MAX = 1024;

export class Largest {
  readonly #capacity: number;
  /** Largest first. */
  readonly #keys: BigKey[] = [];

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** The size in bytes that a key must exceed to enter the list. */
  get threshold(): number {
    return this.#keys.length < this.#capacity ? 0 : (this.#keys.at(-1) as BigKey).bytes;
  }

  /** A scan may return a key twice during concurrent writes. The latest size wins. */
  add(name: Buffer, database: number, bytes: number): void {
    const key = Buffer.from(name.subarray(0, KEY_MAX));
    const keyBytes = name.length;
    const known = this.#keys.findIndex(
      (one) => one.database === database && one.keyBytes === keyBytes && one.key.equals(key),
    );
    if (known >= 0) this.#keys.splice(known, 1);
    if (bytes <= this.threshold) return;
    const smaller = this.#keys.findIndex((one) => one.bytes < bytes);
    this.#keys.splice(smaller < 0 ? this.#keys.length : smaller, 0, { key, keyBytes, database, bytes });
    if (this.#keys.length > this.#capacity) this.#keys.pop();
  }

  list(): readonly BigKey[] {
    return [...this.#keys];
  }
}
