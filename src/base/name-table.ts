/**
 * A map from latin1 names to numbers, in insertion order, without the pauses of a large `Map`: it grows by one bucket at
 * a time (linear hashing), and its entries are in typed arrays, which the garbage collector does not visit.
 *
 * Storage is cells of 64 bytes, numbered from 1. An entry is a cell, and a long name continues in further cells. Cell n
 * also has the head of bucket n, since there are never more buckets than cells. Removed cells are reused.
 */
import { ChunkPool } from './chunk-pool.js';

/** An entry's cell, valid until it is removed. 0 means none. */
export type Entry = number;

// A cell's 32-bit words. Cells that continue a name have only the first two.
const BUCKET = 0;
/** The name's next cell, or the next free cell. */
const MORE = 1;
const HASH = 2;
const CHAIN = 3;
/** A circular list through cell 0. */
const OLDER = 4;
const NEWER = 5;
const VALUE_LOW = 6;
const VALUE_HIGH = 7;
const LENGTH = 8;
const CELL_WORDS = 16;

const CELL_BYTES = CELL_WORDS * 4;
const NAME_START = (LENGTH + 1) * 4;
const MORE_START = (MORE + 1) * 4;
const CHUNK_BITS = 10;
const CHUNK_MASK = (1 << CHUNK_BITS) - 1;
/** Longer names stay strings: hashing and copying them by the character would take too long. */
const NAME_MAX = 1024;
/** The LENGTH of a name that is kept as a string. */
const AS_STRING = -1;

export class NameTable {
  readonly #seed: number;
  readonly #quickNames: number;
  readonly #pool = new ChunkPool(CELL_WORDS << CHUNK_BITS);
  readonly #words: Int32Array[] = [];
  readonly #bytes: Uint8Array[] = [];
  readonly #stringEntries = new Map<string, Entry>();
  readonly #strings = new Map<Entry, string>();
  #cells = 0;
  #free = 0;
  #buckets = 1;
  #size = 0;

  /**
   * `seed` must be random if clients choose the names. Up to `quickNames` names stay strings in a `Map`, which finds
   * them faster.
   */
  constructor(seed: number, quickNames = 0) {
    this.#quickNames = quickNames;
    this.#seed = seed;
    this.#allocate();
  }

  get size(): number {
    return this.#size;
  }

  get oldest(): Entry {
    return this.#get(0, NEWER);
  }

  /** The entry that was added after this one. */
  newer(entry: Entry): Entry {
    return this.#get(entry, NEWER);
  }

  find(name: string): Entry {
    const strings = this.#stringEntries;
    const found = strings.size === 0 ? 0 : (strings.get(name) ?? 0);
    if (found !== 0 || strings.size === this.#size || name.length > NAME_MAX) return found;
    const hash = hashOf(name, this.#seed);
    let entry = this.#get(this.#bucketOf(hash), BUCKET);
    while (entry !== 0 && !(this.#get(entry, HASH) === hash && this.#isNamed(entry, name)))
      entry = this.#get(entry, CHAIN);
    return entry;
  }

  /** The name must be new. Values are non-negative safe integers. */
  add(name: string, value: number): Entry {
    const entry = this.#allocate();
    const staysString = name.length > NAME_MAX || this.#strings.size < this.#quickNames;
    this.#set(entry, LENGTH, staysString ? AS_STRING : name.length);
    this.setValue(entry, value);
    this.#link(this.#get(0, OLDER), entry);
    this.#link(entry, 0);
    if (staysString) {
      this.#stringEntries.set(name, entry);
      this.#strings.set(entry, name);
    } else {
      this.#writeName(entry, name);
      this.#set(entry, HASH, hashOf(name, this.#seed));
      this.#chain(entry);
    }
    if (++this.#size > this.#buckets) this.#split();
    return entry;
  }

  remove(entry: Entry): void {
    if (this.#get(entry, LENGTH) === AS_STRING) {
      this.#stringEntries.delete(this.name(entry));
      this.#strings.delete(entry);
    } else {
      this.#unchain(entry);
    }
    this.#link(this.#get(entry, OLDER), this.#get(entry, NEWER));
    let last = entry;
    while (this.#get(last, MORE) !== 0) last = this.#get(last, MORE);
    this.#set(last, MORE, this.#free);
    this.#free = entry;
    if (--this.#size === 0 && this.#words.length > 1) this.clear();
  }

  /** Removes all entries and releases their memory. */
  clear(): void {
    this.#stringEntries.clear();
    this.#strings.clear();
    this.#pool.release(this.#words.splice(0));
    this.#bytes.length = 0;
    this.#cells = this.#free = this.#size = 0;
    this.#buckets = 1;
    this.#allocate();
  }

  value(entry: Entry): number {
    return this.#get(entry, VALUE_HIGH) * 2 ** 32 + (this.#get(entry, VALUE_LOW) >>> 0);
  }

  setValue(entry: Entry, value: number): void {
    this.#set(entry, VALUE_LOW, value);
    this.#set(entry, VALUE_HIGH, value / 2 ** 32);
  }

  name(entry: Entry): string {
    const length = this.#get(entry, LENGTH);
    if (length === AS_STRING) return this.#strings.get(entry) as string;
    const codes: number[] = [];
    for (let cell = entry, at = NAME_START; cell !== 0; cell = this.#get(cell, MORE), at = MORE_START) {
      const bytes = this.#chunkOf(cell);
      while (at < CELL_BYTES && codes.length < length) codes.push(bytes[offsetOf(cell) + at++] as number);
    }
    return String.fromCharCode(...codes);
  }

  #isNamed(entry: Entry, name: string): boolean {
    if (this.#get(entry, LENGTH) !== name.length) return false;
    for (let cell = entry, at = NAME_START, i = 0; cell !== 0; cell = this.#get(cell, MORE), at = MORE_START) {
      const bytes = this.#chunkOf(cell);
      while (at < CELL_BYTES && i < name.length)
        if (bytes[offsetOf(cell) + at++] !== name.charCodeAt(i++)) return false;
    }
    return true;
  }

  #writeName(entry: Entry, name: string): void {
    for (let cell = entry, at = NAME_START, i = 0; cell !== 0; cell = this.#get(cell, MORE), at = MORE_START) {
      const bytes = this.#chunkOf(cell);
      while (at < CELL_BYTES && i < name.length) bytes[offsetOf(cell) + at++] = name.charCodeAt(i++);
      if (i < name.length) this.#set(cell, MORE, this.#allocate());
    }
  }

  /** The hash's low bits, or one bit less if that bucket does not exist yet. */
  #bucketOf(hash: number): number {
    const mask = -1 >>> Math.clz32(this.#buckets);
    return (hash & mask) < this.#buckets ? hash & mask : hash & (mask >> 1);
  }

  /** Adds a bucket, and redistributes the one that has stood in for it. */
  #split(): void {
    const old = this.#bucketOf(this.#buckets);
    this.#buckets++;
    let entry = this.#get(old, BUCKET);
    this.#set(old, BUCKET, 0);
    while (entry !== 0) {
      const next = this.#get(entry, CHAIN);
      this.#chain(entry);
      entry = next;
    }
  }

  #chain(entry: Entry): void {
    const bucket = this.#bucketOf(this.#get(entry, HASH));
    this.#set(entry, CHAIN, this.#get(bucket, BUCKET));
    this.#set(bucket, BUCKET, entry);
  }

  #unchain(entry: Entry): void {
    let cell = this.#bucketOf(this.#get(entry, HASH));
    let word = BUCKET;
    for (; this.#get(cell, word) !== entry; word = CHAIN) cell = this.#get(cell, word);
    this.#set(cell, word, this.#get(entry, CHAIN));
  }

  #link(older: Entry, newer: Entry): void {
    this.#set(older, NEWER, newer);
    this.#set(newer, OLDER, older);
  }

  #allocate(): number {
    const cell = this.#free;
    if (cell !== 0) {
      this.#free = this.#get(cell, MORE);
      this.#set(cell, MORE, 0);
      return cell;
    }
    if ((this.#cells & CHUNK_MASK) === 0) {
      const words = this.#pool.take();
      this.#words.push(words);
      this.#bytes.push(new Uint8Array(words.buffer));
    }
    return this.#cells++;
  }

  #get(cell: number, word: number): number {
    return (this.#words[cell >> CHUNK_BITS] as Int32Array)[(cell & CHUNK_MASK) * CELL_WORDS + word] as number;
  }

  #set(cell: number, word: number, value: number): void {
    (this.#words[cell >> CHUNK_BITS] as Int32Array)[(cell & CHUNK_MASK) * CELL_WORDS + word] = value;
  }

  #chunkOf(cell: number): Uint8Array {
    return this.#bytes[cell >> CHUNK_BITS] as Uint8Array;
  }
}

/** A name for an entry of one table and a number, for use in another table. */
export function pairOf(entry: Entry, number: number): string {
  return String.fromCharCode(entry & 255, (entry >> 8) & 255, (entry >> 16) & 255, entry >> 24) + number;
}

/** A cell's byte offset in its chunk. */
function offsetOf(cell: number): number {
  return (cell & CHUNK_MASK) * CELL_BYTES;
}

function hashOf(name: string, seed: number): number {
  let hash = seed | 0;
  for (let i = 0; i < name.length; i++) {
    hash = Math.imul(hash ^ name.charCodeAt(i), 0x9e3779b1);
    hash = ((hash ^ (hash >>> 15)) + seed) | 0;
  }
  return hash;
}
