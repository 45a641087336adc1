/**
 * A ring of variable-length records with one producer and one consumer, in memory that two threads share.
 *
 *   positions grow for ever (modulo 2^32); index = position & mask
 *
 *      tail (consumer releases)                    head (producer publishes)
 *      ▼                                           ▼
 *   ───┬────────┬──────────────┬─────┬─────────────┬─────────
 *      │ record │ record       │ pad │ record      │ free
 *   ───┴────────┴──────────────┴─────┴─────────────┴─────────
 *
 * A record is contiguous. Its first word is its size in bytes, a multiple of 8. A record that does not fit before the
 * end wraps around to the start, after a pad whose size word has RING_PAD set. Writing and publishing are separate
 * steps, so that many records cost one atomic store. The same goes for reading and releasing.
 *
 * Modelled on Agrona's ring buffers (https://github.com/real-logic/agrona), including the padding record.
 */
import { assert } from '../base/assert.js';
import { RING_PAD } from '../engine/layout/ring.js';

export interface RingMemory {
  readonly words: Int32Array;
  /** Byte offsets of the two position words and of the record area. */
  readonly head: number;
  readonly tail: number;
  readonly data: number;
  /** Size of the record area in bytes, a power of two. */
  readonly capacity: number;
  /**
   * Whether the producer wraps around early while the consumer keeps up, so that the rest of the ring becomes resident
   * only in a burst. `moveHead` cannot recover such a ring, because a pad may take more than half of it.
   */
  readonly wrapsEarly?: boolean;
}

/** An early wrap needs this many bytes before it, and HEADROOM times those that are in use. */
const LAP_MIN = 256 * 1024;
/** Until the consumer has passed the pad, only the space before it is free. */
const HEADROOM = 4;

/** Rounds `bytes` up to the record alignment. */
export function recordSize(bytes: number): number {
  return (bytes + 7) & ~7;
}

export class RingProducer {
  readonly #words: Int32Array;
  readonly #head: number;
  readonly #tail: number;
  readonly #data: number;
  readonly #capacity: number;
  readonly #lapMin: number;
  /** Position of the next record. The consumer cannot yet see anything after `#published`. */
  #position: number;
  #published: number;
  #consumed: number;

  constructor(memory: RingMemory) {
    this.#words = memory.words;
    this.#head = memory.head >> 2;
    this.#tail = memory.tail >> 2;
    this.#data = memory.data;
    this.#capacity = memory.capacity;
    this.#lapMin = memory.wrapsEarly === true ? LAP_MIN : memory.capacity;
    this.#position = Atomics.load(this.#words, this.#head) >>> 0;
    this.#published = this.#position;
    this.#consumed = Atomics.load(this.#words, this.#tail) >>> 0;
  }

  get capacity(): number {
    return this.#capacity;
  }

  /** The position after the last committed record. */
  get position(): number {
    return this.#position;
  }

  /** Bytes written and not yet released. An upper bound, because the consumer's position is cached. */
  get used(): number {
    return (this.#position - this.#consumed) >>> 0;
  }

  /**
   * Returns the byte offset at which to write a record of `size` bytes (a multiple of 8), or -1 if it does not fit.
   * Call `commit` after writing it.
   */
  claim(size: number): number {
    const index = this.#position & (this.#capacity - 1);
    const toEnd = this.#capacity - index;
    const needed = size <= toEnd ? size : size + toEnd;
    if (!this.#hasFree(needed)) return -1;
    if (size <= toEnd && (index < this.#lapMin || !this.#hasHeadroom(index, size))) return this.#data + index;
    this.#words[(this.#data + index) >> 2] = toEnd | RING_PAD;
    this.#position = (this.#position + toEnd) >>> 0;
    return this.#data;
  }

  /**
   * Claims between `least` and `most` contiguous bytes for records whose sizes are not known yet. Returns the offset
   * and sets `claimed` to the size. Returns -1 if there is not enough space.
   */
  claimArea(least: number, most: number): number {
    const offset = this.claim(least);
    if (offset < 0) return -1;
    const index = offset - this.#data;
    const free = this.#capacity - this.used;
    this.claimed = Math.min(most, free, this.#capacity - index);
    return offset;
  }

  claimed = 0;

  #hasHeadroom(index: number, size: number): boolean {
    this.#consumed = Atomics.load(this.#words, this.#tail) >>> 0;
    return HEADROOM * (this.used + size) <= index;
  }

  #hasFree(bytes: number): boolean {
    if (this.used + bytes <= this.#capacity) return true;
    this.#consumed = Atomics.load(this.#words, this.#tail) >>> 0;
    return this.used + bytes <= this.#capacity;
  }

  /** Advances past `bytes` bytes of records written at the claimed offset. */
  commit(bytes: number): void {
    assert(
      (bytes & 7) === 0 && this.used + bytes <= this.#capacity,
      'a ring takes aligned records into its free space',
    );
    this.#position = (this.#position + bytes) >>> 0;
  }

  /** Continues after the published records, which may be another producer's. Unpublished ones are dropped. */
  follow(): void {
    this.#position = Atomics.load(this.#words, this.#head) >>> 0;
    this.#published = this.#position;
    this.#consumed = Atomics.load(this.#words, this.#tail) >>> 0;
  }

  /** Makes committed records visible to the consumer. Returns false if there were none. */
  publish(): boolean {
    if (this.#position === this.#published) return false;
    this.#published = this.#position;
    Atomics.store(this.#words, this.#head, this.#position | 0);
    return true;
  }

  /** Whether the consumer has released every committed record. */
  isDrained(): boolean {
    if (this.#consumed === this.#position) return true;
    this.#consumed = Atomics.load(this.#words, this.#tail) >>> 0;
    return this.#consumed === this.#position;
  }
}

/**
 * Publishes up to byte offset `to` on behalf of a dead producer. Ignores an offset that is outside the ring or already
 * published. The latter is detectable because at most half of the ring is ever unpublished.
 */
export function moveHead(memory: RingMemory, to: number): void {
  movePosition(memory, memory.head >> 2, to, memory.capacity / 2);
}

/** Releases up to byte offset `to` on behalf of a dead consumer. Ignores an offset outside the unreleased records. */
export function moveTail(memory: RingMemory, to: number): void {
  const { words, head, tail } = memory;
  const waiting = (Atomics.load(words, head >> 2) - Atomics.load(words, tail >> 2)) >>> 0;
  movePosition(memory, tail >> 2, to, waiting);
}

/** Drops all published records. */
export function discard(memory: RingMemory): void {
  Atomics.store(memory.words, memory.tail >> 2, Atomics.load(memory.words, memory.head >> 2));
}

/** The position after the last published record. */
export function headOf({ words, head }: RingMemory): number {
  return Atomics.load(words, head >> 2);
}

/** Whether the consumer has released every published record. Any thread may call this. */
export function isEmpty({ words, head, tail }: RingMemory): boolean {
  return Atomics.load(words, head >> 2) === Atomics.load(words, tail >> 2);
}

/** Advances a position to byte offset `to`, unless that is more than `most` bytes ahead. */
function movePosition({ words, data, capacity }: RingMemory, word: number, to: number, most: number): void {
  if (to < data || to > data + capacity) return;
  const position = Atomics.load(words, word);
  const bytes = (to - data - position) & (capacity - 1);
  if (bytes <= most) Atomics.store(words, word, position + bytes);
}

export class RingConsumer {
  readonly #words: Int32Array;
  readonly #head: number;
  readonly #tail: number;
  readonly #data: number;
  readonly #capacity: number;
  /** Position of the next record. The producer cannot reuse the space before it until `release`. */
  #position: number;
  #released: number;
  #published: number;
  /** Byte offset of the end of the contiguous records that `next` found. */
  end = 0;

  constructor(memory: RingMemory) {
    this.#words = memory.words;
    this.#head = memory.head >> 2;
    this.#tail = memory.tail >> 2;
    this.#data = memory.data;
    this.#capacity = memory.capacity;
    this.#position = Atomics.load(this.#words, this.#tail) >>> 0;
    this.#released = this.#position;
    this.#published = Atomics.load(this.#words, this.#head) >>> 0;
  }

  /** Resumes where another consumer stopped. Only one consumer may be active at a time. */
  follow(): void {
    this.#position = Atomics.load(this.#words, this.#tail) >>> 0;
    this.#released = this.#position;
    this.#published = Atomics.load(this.#words, this.#head) >>> 0;
  }

  hasMore(): boolean {
    if (this.#position !== this.#published) return true;
    this.#published = Atomics.load(this.#words, this.#head) >>> 0;
    return this.#position !== this.#published;
  }

  /** Returns the byte offset of the next record, or -1. Records are contiguous up to `end`. Skips pads. */
  next(): number {
    while (this.hasMore()) {
      const index = this.#position & (this.#capacity - 1);
      const size = this.#words[(this.#data + index) >> 2] as number;
      if ((size & RING_PAD) !== 0) {
        this.advance(size & ~RING_PAD);
        continue;
      }
      const bytes = (this.#published - this.#position) >>> 0;
      // The range may end with a pad. The caller stops there, and the next call skips it.
      this.end = this.#data + Math.min(index + bytes, this.#capacity);
      return this.#data + index;
    }
    return -1;
  }

  get position(): number {
    return this.#position;
  }

  /** Whether the consumer has reached `position`. */
  isPast(position: number): boolean {
    return ((this.#position - position) | 0) >= 0;
  }

  /** The position after the last published record. */
  get head(): number {
    return Atomics.load(this.#words, this.#head) >>> 0;
  }

  /** Advances past `bytes` bytes of records. */
  advance(bytes: number): void {
    assert(bytes <= (this.#published - this.#position) >>> 0, 'a consumer stays within the published records');
    this.#position = (this.#position + bytes) >>> 0;
  }

  /** Lets the producer reuse the consumed space. Returns false if there was none. */
  release(): boolean {
    if (this.#position === this.#released) return false;
    this.#released = this.#position;
    Atomics.store(this.#words, this.#tail, this.#position | 0);
    return true;
  }
}
