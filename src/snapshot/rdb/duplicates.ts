/**
 * Which record counts where a file has several of the same name. Servers that lost sight of keys have written such files: a client
 * missed a key and made it again, beside the old one that nobody found any more. The file has the order of the index, so a
 * record that look-ups found stands among others that belong into the same bucket; one that they missed stands anywhere.
 */

/** Buckets of a segment, and about how many items it has (engine/index/segment.ts). */
const HOME_BUCKETS = 60;
const SEGMENT_ITEMS = 500;
/** So many records before one and behind it tell whether it stands where it belongs: about a bucket on either side. */
const NEIGHBOURS = 12;
/** CAS ids from here on follow from values; others grow (engine/keyspace/extension.ts). */
const OF_VALUE = 1n << 63n;

export class Doubles {
  readonly #hashes: BigUint64Array;
  /** Low and high words of the hashes. */
  readonly #words: Uint32Array;
  readonly #databases: Uint8Array;
  readonly #casIds: BigUint64Array;
  /** How far hashes of one segment lie from each other, at most, by their low words. */
  readonly #span: number;
  #count = 0;

  /** For so many records at most, which so many shards have written; 0: nobody knows who has, and the last ones count. */
  constructor(records: number, shards: number) {
    this.#hashes = new BigUint64Array(records);
    this.#words = new Uint32Array(this.#hashes.buffer);
    this.#databases = new Uint8Array(records);
    this.#casIds = new BigUint64Array(records);
    this.#span = shards === 0 ? -1 : (2 ** 32 * SEGMENT_ITEMS * shards) / records;
  }

  /** The next record of the file, with the hash of its key as its writer made it; `cas` 0: it has none. */
  add(hash: bigint, database: number, cas: bigint): void {
    this.#hashes[this.#count] = hash;
    this.#databases[this.#count] = database;
    this.#casIds[this.#count++] = cas;
  }

  /** Of each name that is there several times the record that counts, by its number in the file; in their order. */
  right(): Uint32Array {
    const places = new Int32Array(2 ** Math.ceil(Math.log2(this.#count * 2 + 1))).fill(-1);
    const isRight = new Uint8Array(this.#count);
    let count = 0;
    for (let record = 0; record < this.#count; record++) {
      let at = this.#low(record) & (places.length - 1);
      while (places[at] !== -1 && !this.#isSame(places[at] as number, record)) at = (at + 1) & (places.length - 1);
      const before = places[at] as number;
      const best = before === -1 ? record : this.#better(before, record);
      places[at] = best;
      if (before === -1) continue;
      count += 1 - (isRight[before] as number);
      isRight[before] = 0;
      isRight[best] = 1;
    }
    const right = new Uint32Array(count);
    for (let record = 0, next = 0; next < count; record++) if (isRight[record] === 1) right[next++] = record;
    return right;
  }

  #low(record: number): number {
    return this.#words[record * 2] as number;
  }

  #home(record: number): number {
    return (((this.#words[record * 2 + 1] as number) & 0xffff) * HOME_BUCKETS) >>> 16;
  }

  #isSame(a: number, b: number): boolean {
    return this.#hashes[a] === this.#hashes[b] && this.#databases[a] === this.#databases[b];
  }

  #better(earlier: number, later: number): number {
    if (this.#span < 0) return later;
    const [a, b] = [this.#casIds[earlier] as bigint, this.#casIds[later] as bigint];
    if (a !== 0n && b !== 0n && a !== b && a < OF_VALUE && b < OF_VALUE) return a > b ? earlier : later;
    // Of two in the same bucket the first is found.
    if (later - earlier < NEIGHBOURS) return earlier;
    return this.#fits(later) > this.#fits(earlier) ? later : earlier;
  }

  /** How many of a record's neighbours belong where it does. */
  #fits(record: number): number {
    let count = 0;
    const end = Math.min(this.#count, record + NEIGHBOURS + 1);
    for (let other = Math.max(0, record - NEIGHBOURS); other < end; other++) {
      const isNear = Math.abs(this.#low(other) - this.#low(record)) <= this.#span;
      if (isNear && Math.abs(this.#home(other) - this.#home(record)) <= 1) count++;
    }
    return count;
  }
}
