/**
 * The memory that the shards (port.ts) share with the disk thread (transfers.ts). It is a `WebAssembly.Memory`, because
 * direct I/O needs aligned addresses, which no Buffer has. Only what is touched becomes resident.
 *
 *   words and numbers | for each shard: its words and slots | two write buffers | for each: its read area and places
 *
 * The file is a circular log. A record's *position* counts all bytes before it, and its offset is that modulo the size.
 * Shards append to the *front* buffer, while the thread writes the other.
 */
import { assert } from '../base/assert.js';
import { READ_SLOTS, RECORD_MAX } from '../engine/layout/disk.js';
import { KIB, MIB } from '../engine/layout/memory.js';
import { Doorbell } from '../rings/doorbell.js';

/** Addresses, offsets and lengths of direct I/O are multiples of this. */
export const BLOCK = 4096;
export const WRITE_BUFFER_BYTES: number = RECORD_MAX + 4 * MIB;
/** The front buffer is written once it has this much. Records in a buffer are read from there. */
export const WRITE_BYTES: number = 256 * KIB;
/** A shard's concurrent reads begin within this many bytes, which bounds the resident memory. */
export const READ_WINDOW_BYTES: number = MIB;
/** A record with the rest of its first and last block. */
export const READ_BYTES_MAX: number = RECORD_MAX + 2 * BLOCK;
const READ_AREA_BYTES = 2 * READ_BYTES_MAX + READ_WINDOW_BYTES;
/** A *place* has two words of a record's fingerprint, and its position. */
const PLACE_BYTES = 16;
/** A shard's table of places takes this part of its share of the file, up to a bound. */
const PLACES_SHARE = 1 / 512;
const PLACES_BYTES_MAX = 4 * MIB;
const SHARD_AREA_BYTES = READ_AREA_BYTES + PLACES_BYTES_MAX;

// Indexes of `words`.
export const SHARDS = 0;
/** 0, or who is changing the front buffer: a shard's number plus 1, or THREAD_HOLDS. */
const LOCK = 1;
export const THREAD_HOLDS = -1;
const THREAD_BELL = 2;
const HOST_BELL = 3;
/** Which buffer is the front one, and its bytes. */
export const FRONT = 4;
export const FILL = 5;
/** The health of reads and of writes. */
export const READS = 6;
export const WRITES = 7;
export const WELL = 0;
/** One has taken a fifth of the timeout. Nobody waits for room any more. */
export const LATE = 1;
/** All are refused. */
export const DOWN = 2;
/** `disk-cache-timeout` */
export const TIMEOUT_MS = 8;
/** For tests: an index of FAULTS, and the milliseconds by which each read and write is delayed. */
export const FAULT = 9;
export const DELAY_MS = 10;
export const FAULTS = ['none', 'full', 'failing', 'damaged', 'hanging'] as const;

// Indexes of `numbers`. Each has one writer at a time.
export const SIZE = 8;
/** The position of the front buffer's first byte. */
export const FRONT_POSITION = 9;
/** The budget of writes: all bytes that were allowed and appended so far, and the most that can be saved up, or 0. */
export const GRANTED = 10;
export const SPENT = 11;
export const BURST = 12;
/** Values that were refused for the budget, and for a disk that was behind or down. */
export const SKIPPED_FOR_BUDGET = 13;
export const SKIPPED_FOR_DISK = 14;
export const WRITTEN_BYTES = 15;
export const WRITE_ERRORS = 16;
/** Reads of the file that have ended well: their number, bytes and microseconds. */
export const FILE_READS = 17;
export const READ_BYTES = 18;
export const READ_MICROS = 19;
export const READ_ERRORS = 20;
export const READ_TIMEOUTS = 21;
/** Those reads by their time. Bucket `i` has the ones of up to 2^(i / 4) microseconds. */
export const LATENCIES = 32;
export const LATENCY_BUCKETS = 112;
export const BUCKETS_PER_DOUBLING = 4;

// A shard's words, from `wordsOf`. The first five have a bit for each slot. A free slot has none.
//
//   who      step              sets                                              clears
//   shard    asks              USED, WANTED
//   thread   accepts                                                             WANTED
//   thread   ends the read     FINISHED; FAILED on an error; STUCK on a timeout
//   shard    takes the result                                                    USED, FINISHED, FAILED
//   thread   hears from a disk that was late                                     STUCK
/** The shard has asked for a read, and not taken its result. */
export const USED = 0;
export const WANTED = 1;
export const FINISHED = 2;
export const FAILED = 3;
/** The read has timed out, but the disk may still write to its memory. */
export const STUCK = 4;
/** 1 if the shard is to be woken when the writes have caught up. */
export const AWAITS_WRITES = 5;

// A slot's numbers, from `slotOf`.
export const SLOT_POSITION = 0;
export const SLOT_BYTES = 1;
/** Where the record's first block goes. */
export const SLOT_ADDRESS = 2;
const SLOT_NUMBERS = 3;

const SHARD_WORDS_BYTES = 64;
const WASM_PAGE = 64 * KIB;

export const wordsOf = (shard: number): number => ((shard + 1) * BLOCK) / 4;
export const slotOf = (shard: number, slot: number): number =>
  ((shard + 1) * BLOCK + SHARD_WORDS_BYTES) / 8 + slot * SLOT_NUMBERS;
export const wholeBlocks = (bytes: number): number => Math.ceil(bytes / BLOCK) * BLOCK;
/** The bytes of the blocks that a record lies in. */
export const spanOf = (position: number, bytes: number): number => wholeBlocks((position % BLOCK) + bytes);
export const lowestSlot = (slots: number): number => READ_SLOTS - 1 - Math.clz32(slots & -slots);

export class DiskMemory {
  readonly memory: WebAssembly.Memory;
  readonly bytes: Uint8Array;
  readonly words: Int32Array;
  readonly numbers: Float64Array;
  readonly threadBell: Doorbell;
  /** The main thread passes it on to the shards, whose doorbells are in memories that may be replaced. */
  readonly hostBell: Doorbell;

  /** `size` is that of the file. */
  static create(shards: number, size: number): DiskMemory {
    const pages = Math.ceil(((shards + 1) * BLOCK + 2 * WRITE_BUFFER_BYTES + shards * SHARD_AREA_BYTES) / WASM_PAGE);
    const shared = new DiskMemory(new WebAssembly.Memory({ initial: pages, maximum: pages, shared: true }));
    shared.words[SHARDS] = shards;
    shared.numbers[SIZE] = size - (size % BLOCK);
    return shared;
  }

  constructor(memory: WebAssembly.Memory) {
    this.memory = memory;
    this.bytes = new Uint8Array(memory.buffer);
    this.words = new Int32Array(memory.buffer);
    this.numbers = new Float64Array(memory.buffer);
    this.threadBell = new Doorbell(this.words, THREAD_BELL * 4);
    this.hostBell = new Doorbell(this.words, HOST_BELL * 4);
  }

  word(index: number): number {
    return Atomics.load(this.words, index);
  }

  setWord(index: number, value: number): void {
    Atomics.store(this.words, index, value);
  }

  /** Which of a shard's five masks have the slot, with the bit `1 << USED` and so on for each. */
  stateOf(shard: number, slot: number): number {
    let state = 0;
    for (let mask = USED; mask <= STUCK; mask++) state |= ((this.word(wordsOf(shard) + mask) >>> slot) & 1) << mask;
    return state;
  }

  /** Ends a shard's reads as failed. */
  failReads(shard: number): void {
    const own = wordsOf(shard);
    const unfinished = this.word(own + USED) & ~this.word(own + FINISHED);
    for (const mask of [FAILED, FINISHED]) Atomics.or(this.words, own + mask, unfinished);
  }

  number(index: number): number {
    return this.numbers[index] as number;
  }

  add(index: number, amount = 1): void {
    this.numbers[index] = this.number(index) + amount;
  }

  /** The address of write buffer 0 or 1. */
  writeBuffer(which: number): number {
    return (this.word(SHARDS) + 1) * BLOCK + which * WRITE_BUFFER_BYTES;
  }

  /** It has the read of SYNC_SLOT, and from READ_BYTES_MAX on the others. */
  readArea(shard: number): number {
    return this.writeBuffer(2) + shard * SHARD_AREA_BYTES;
  }

  /** The address of the place for a word of a fingerprint. */
  placeFor(shard: number, word: number): number {
    const bytes = Math.min((this.number(SIZE) / this.word(SHARDS)) * PLACES_SHARE, PLACES_BYTES_MAX);
    return this.readArea(shard) + READ_AREA_BYTES + ((word >>> 0) % Math.ceil(bytes / PLACE_BYTES)) * PLACE_BYTES;
  }

  /** Waits for up to `tries` milliseconds, which is enough for the longest copy. A holder that has died is replaced. */
  lock(holder: number, tries: number): boolean {
    for (let left = tries; ; left--) {
      const other = Atomics.compareExchange(this.words, LOCK, 0, holder);
      // Only one thread at a time runs a shard.
      if (other === 0 || other === holder) return true;
      if (left === 0) return false;
      Atomics.wait(this.words, LOCK, other, 1);
    }
  }

  unlock(holder: number): void {
    const before = Atomics.compareExchange(this.words, LOCK, holder, 0);
    assert(before === holder, 'only the holder of the lock has changed the front buffer');
    Atomics.notify(this.words, LOCK);
  }
}
