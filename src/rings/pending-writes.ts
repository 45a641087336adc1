/**
 * The writes in a follower's log, by key, for reads under a read lease. The consensus thread enters each entry before it
 * acknowledges it (consensus/read/written-keys.ts). Nothing is ever removed: the acceptor compares an entry's index with
 * what the shards have applied (replication/reads/leased-reads.ts).
 *
 * Plain stores are enough for the indexes, because the system call that sends the acknowledgement follows them.
 */
import { Flag } from './flag.js';

const SLOT_BITS = 15;
const HEADER = 192;
export const PENDING_WRITES_BYTES: number = HEADER + (8 << SLOT_BITS);

/** Byte offsets. */
const READS = 0;
const PASSED = 64;
const CLOCK_LAG = 72;
const LAST = 128;
const LAST_ON_ALL = 136;

/** Of a longer key, only the end and the length are hashed. */
const HASHED_MAX = 256;

export class PendingWrites {
  /** The acceptor counts the turns in which clients have had a use for a lease. */
  readonly reads: Flag;
  /** A bound on the milliseconds by which this node's clock is behind the leader's. */
  readonly clockLag: Flag;
  readonly #indexes: Float64Array;
  readonly #passed: BigInt64Array;

  constructor(words: Int32Array, offset: number) {
    this.reads = new Flag(words, offset + READS);
    this.clockLag = new Flag(words, offset + CLOCK_LAG);
    this.#indexes = new Float64Array(words.buffer, offset, PENDING_WRITES_BYTES >> 3);
    this.#passed = new BigInt64Array(words.buffer, offset + PASSED, 1);
  }

  /** The entries up to this index are wholly in the commit rings, or applied. */
  get passed(): number {
    return Number(Atomics.load(this.#passed, 0));
  }

  set passed(index: number) {
    Atomics.store(this.#passed, 0, BigInt(index));
  }

  /** The last entry that may change anything. */
  get last(): number {
    return this.#indexes[LAST >> 3] as number;
  }

  /** The last entry whose keys are not known. */
  get lastOnAll(): number {
    return this.#indexes[LAST_ON_ALL >> 3] as number;
  }

  /** The last entry that names this key, in any database, or one with the same hash. */
  lastOn(view: DataView, start: number, length: number): number {
    return this.#indexes[slotOf(view, start, length)] as number;
  }

  noteEntry(index: number, hasKnownKeys: boolean): void {
    this.#indexes[LAST >> 3] = index;
    if (!hasKnownKeys) this.#indexes[LAST_ON_ALL >> 3] = index;
  }

  noteKey(index: number, view: DataView, start: number, length: number): void {
    this.#indexes[slotOf(view, start, length)] = index;
  }
}

/** The hash needs no secret, because a collision only makes a read ask the leader. */
function slotOf(view: DataView, start: number, length: number): number {
  const end = start + length;
  let at = Math.max(start, end - HASHED_MAX);
  let hash = length;
  for (; at + 4 <= end; at += 4) hash = mix(hash ^ view.getInt32(at, true));
  for (; at < end; at++) hash = mix(hash ^ view.getUint8(at));
  return (HEADER >> 3) + (mix(hash) >>> (32 - SLOT_BITS));
}

function mix(word: number): number {
  const product = Math.imul(word, 0x9e3779b1);
  return product ^ (product >>> 15);
}
