/** The largest of many keys, as many as there is room for. */
export interface BigKey {
  /** At most KEY_MAX bytes of it; `keyBytes` is its whole length. */
  readonly key: Buffer;
  readonly keyBytes: number;
  readonly database: number;
  /** What it takes, as MEMORY USAGE tells. */
  readonly bytes: number;
}

const KEY_MAX = 1024;

export class Largest {
  readonly #room: number;
  /** Largest first. */
  readonly #keys: BigKey[] = [];

  constructor(room: number) {
    this.#room = room;
  }

  /** Bytes that a key must exceed to have a place here. */
  get least(): number {
    return this.#keys.length < this.#room ? 0 : (this.#keys.at(-1) as BigKey).bytes;
  }

  /** A walk over keys that change may meet one twice: then what it takes now counts. */
  add(name: Buffer, database: number, bytes: number): void {
    const key = Buffer.from(name.subarray(0, KEY_MAX));
    const keyBytes = name.length;
    const known = this.#keys.findIndex(
      (one) => one.database === database && one.keyBytes === keyBytes && one.key.equals(key),
    );
    if (known >= 0) this.#keys.splice(known, 1);
    if (bytes <= this.least) return;
    const smaller = this.#keys.findIndex((one) => one.bytes < bytes);
    this.#keys.splice(smaller < 0 ? this.#keys.length : smaller, 0, { key, keyBytes, database, bytes });
    if (this.#keys.length > this.#room) this.#keys.pop();
  }

  list(): readonly BigKey[] {
    return [...this.#keys];
  }
}
