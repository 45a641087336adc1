/** What a replay remembers of each key. The table has a fixed size: a new key may replace an old one. */

/** The fields of an entry. All are 0 in a new one. */
export const Field = {
  /** The size of the value that the trace has last stored, plus one. */
  size: 1,
  ttl: 2,
  /** On the trace's clock; 0 for never. */
  expiresAt: 3,
  /** The outcome and time of the last request, if that was a read of unknown size. */
  read: 4,
  readAt: 5,
} as const;
export type Field = (typeof Field)[keyof typeof Field];

/** An entry starts with the hash of its key. */
const FIELDS = 6;
const WAYS = 4;
const KEYS_MAX = 2 ** 20;

const ABSENT = -1;

/** A hash of 52 bits, above 0: two variants of FNV-1a. */
export function hashOf(key: string, database: number): number {
  let low = 0x811c9dc5 ^ database;
  let high = 0x9e3779b9;
  for (let i = 0; i < key.length; i++) {
    const byte = key.charCodeAt(i);
    low = Math.imul(low ^ byte, 0x01000193);
    high = Math.imul(high ^ byte ^ (high >>> 15), 0x2c1b3c6d);
  }
  return (high >>> 12) * 2 ** 32 + ((low ^ (low >>> 16)) >>> 0) + 1;
}

export class History {
  readonly #cells = new Float64Array(KEYS_MAX * FIELDS);
  #victim = 0;

  /** The entry of a key, or ABSENT. */
  find(hash: number): number {
    return this.#search(hash, hash);
  }

  /** The entry of a key, which is made if need be. */
  enter(hash: number): number {
    let entry = this.find(hash);
    if (entry !== ABSENT) return entry;
    entry = this.#search(hash, 0);
    if (entry === ABSENT) entry = bucketOf(hash) + (this.#victim++ % WAYS) * FIELDS;
    this.forget(entry);
    this.#cells[entry] = hash;
    return entry;
  }

  forget(entry: number): void {
    if (entry !== ABSENT) this.#cells.fill(0, entry, entry + FIELDS);
  }

  get(entry: number, field: Field): number {
    return entry === ABSENT ? 0 : (this.#cells[entry + field] as number);
  }

  set(entry: number, field: Field, value: number): void {
    if (entry !== ABSENT) this.#cells[entry + field] = value;
  }

  #search(hash: number, wanted: number): number {
    const bucket = bucketOf(hash);
    for (let entry = bucket; entry < bucket + WAYS * FIELDS; entry += FIELDS) {
      if (this.#cells[entry] === wanted) return entry;
    }
    return ABSENT;
  }
}

function bucketOf(hash: number): number {
  return (hash & (KEYS_MAX / WAYS - 1)) * WAYS * FIELDS;
}
