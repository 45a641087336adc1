/**
 * Chooses between records with the same key. Such files come from servers on which keys became unreachable: a client
 * missed a key and created it again. The file is in index order, so the reachable record is surrounded by records of
 * the same bucket, while the unreachable one can be anywhere.
 */

/** Buckets of a segment, and about how many items it has (engine/index/segment.ts). */
const HOME_BUCKETS = 60;
const SEGMENT_ITEMS = 500;
/** Records on each side that are compared to judge whether a record is in place: about one bucket. */
const NEIGHBOURS = 12;
/** CAS ids from here up are derived from the value. Lower ones grow over time (engine/keyspace/extension.ts). */
const DERIVED_CAS_MIN = 1n << 63n;

export class Duplicates {
  readonly #hashes: BigUint64Array;
  /** Low and high words of the hashes. */
  readonly #words: Uint32Array;
  readonly #databases: Uint8Array;
  readonly #casIds: BigUint64Array;
  /** Maximum distance between the low words of hashes in one segment. */
  readonly #span: number;
  #count = 0;

  /** `records` is the capacity. `shards` is the writer's shard count, or 0 if unknown: then the last record wins. */
  constructor(records: number, shards: number) {
    this.#hashes = new BigUint64Array(records);
    this.#words = new Uint32Array(this.#hashes.buffer);
    this.#databases = new Uint8Array(records);
    this.#casIds = new BigUint64Array(records);
    this.#span = shards === 0 ? -1 : (2 ** 32 * SEGMENT_ITEMS * shards) / records;
  }

  /** Adds the file's next record. `hash` uses the writer's hash key. `cas` is 0 if the record has none. */
  add(hash: bigint, database: number, cas: bigint): void {
    this.#hashes[this.#count] = hash;
    this.#databases[this.#count] = database;
    this.#casIds[this.#count++] = cas;
  }

  /** Returns the index of the winning record of each duplicated key, in ascending order. */
  winners(): Uint32Array {
    const places = new Int32Array(2 ** Math.ceil(Math.log2(this.#count * 2 + 1))).fill(-1);
    const isWinner = new Uint8Array(this.#count);
    let count = 0;
    for (let record = 0; record < this.#count; record++) {
      let at = this.#low(record) & (places.length - 1);
      while (places[at] !== -1 && !this.#isSame(places[at] as number, record)) at = (at + 1) & (places.length - 1);
      const before = places[at] as number;
      const best = before === -1 ? record : this.#better(before, record);
      places[at] = best;
      if (before === -1) continue;
      count += 1 - (isWinner[before] as number);
      isWinner[before] = 0;
      isWinner[best] = 1;
    }
    const winners = new Uint32Array(count);
    for (let record = 0, next = 0; next < count; record++) if (isWinner[record] === 1) winners[next++] = record;
    return winners;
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
    if (a !== 0n && b !== 0n && a !== b && a < DERIVED_CAS_MIN && b < DERIVED_CAS_MIN) return a > b ? earlier : later;
    // Within one bucket, a lookup finds the first record.
    if (later - earlier < NEIGHBOURS) return earlier;
    return this.#fits(later) > this.#fits(earlier) ? later : earlier;
  }

  /** Counts the neighbours that hash to about the same bucket as the record. */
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
