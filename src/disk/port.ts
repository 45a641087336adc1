/**
 * A shard's access to the disk cache, which its engine calls (engine/disk/host.ts). Every thread that runs the shard has
 * its own port, so all state is in the shared memory. Only `readNow` waits for the disk.
 *
 * Next: transfers.ts, on the disk thread.
 */
import { assert } from '../base/assert.js';
import { DISK_BUSY, DISK_OVERWRITTEN, DISK_REFUSED, SYNC_SLOT } from '../engine/layout/disk.js';
import { MIB } from '../engine/layout/memory.js';
import {
  AWAITS_WRITES,
  BLOCK,
  BURST,
  DiskMemory,
  DOWN,
  FAILED,
  FILL,
  FINISHED,
  FRONT,
  FRONT_POSITION,
  GRANTED,
  lowestSlot,
  READ_BYTES_MAX,
  READ_WINDOW_BYTES,
  READS,
  SIZE,
  SKIPPED_FOR_BUDGET,
  SKIPPED_FOR_DISK,
  SLOT_ADDRESS,
  SLOT_BYTES,
  SLOT_POSITION,
  SPENT,
  STUCK,
  slotOf,
  spanOf,
  TIMEOUT_MS,
  USED,
  WANTED,
  WELL,
  WRITE_BUFFER_BYTES,
  WRITE_BYTES,
  WRITES,
  wordsOf,
} from './memory.js';

/** With this much in the front buffer, the file is *behind*. */
const BEHIND_BYTES = 2 * MIB;
/** One write takes at most this part of the file. */
const WRITE_SHARE = 1 / 4;
/** The horizon moves in steps of this part of the file. */
const HORIZON_STEP = 1 / 64;
const LOCK_TRIES = 50;
/** `readNow` counts waits of this length rather than the time, so that a pause of the process costs no key. */
const WAIT_MS = 25;
const SYNC_BIT = 1 << SYNC_SLOT;

/** A value that was never read is taken to be this many times less likely to be read than one that was. */
const UNREAD_COST = 8;
/** The dearest value that is written when the budget is spent, and when half is left, as powers of 2. */
const COST_BITS_EMPTY = 9;
const COST_BITS_HALF = 27;

/** `memory` is that of a DiskMemory, if the server has a disk cache. */
export function portTo(memory: WebAssembly.Memory | undefined, shard: number): DiskPort | undefined {
  return memory && new DiskPort(new DiskMemory(memory), shard);
}

export class DiskPort {
  readonly shared: DiskMemory;
  readonly #shard: number;
  /** The index of the shard's words. */
  readonly #own: number;

  constructor(shared: DiskMemory, shard: number) {
    this.shared = shared;
    this.#shard = shard;
    this.#own = wordsOf(shard);
  }

  /** Copies a record into the front buffer. Returns its position, or DISK_REFUSED. */
  append(from: Uint8Array, start: number, bytes: number, wasRead: boolean): number {
    const { shared } = this;
    if (!shared.lock(this.#shard + 1, LOCK_TRIES)) return DISK_REFUSED;
    const fill = shared.word(FILL);
    const hasRoom = fill + bytes <= this.#capacity();
    const isTaken = hasRoom && this.#affords(bytes, wasRead);
    if (isTaken) {
      shared.bytes.set(from.subarray(start, start + bytes), shared.writeBuffer(shared.word(FRONT)) + fill);
      shared.add(SPENT, bytes);
      Atomics.store(shared.words, FILL, fill + bytes);
    } else {
      shared.add(hasRoom ? SKIPPED_FOR_BUDGET : SKIPPED_FOR_DISK);
    }
    const position = shared.number(FRONT_POSITION) + fill;
    shared.unlock(this.#shard + 1);
    if (fill + bytes >= WRITE_BYTES) shared.threadBell.ring();
    return isTaken ? position : DISK_REFUSED;
  }

  /** Remembers where a record that was read is, by its fingerprint (engine/disk/stub.ts). It may replace another. */
  keepPlace(low: number, high: number, position: number): void {
    const { words, numbers } = this.shared;
    const place = this.shared.placeFor(this.#shard, low);
    words[place / 4] = low;
    words[place / 4 + 1] = high;
    numbers[place / 8 + 1] = position;
  }

  /** The position of a remembered record, or DISK_REFUSED. One in the older half of the file is better written again. */
  placeOf(low: number, high: number): number {
    const { shared } = this;
    const place = shared.placeFor(this.#shard, low);
    const position = shared.number(place / 8 + 1);
    const isKnown = shared.words[place / 4] === low && shared.words[place / 4 + 1] === high;
    return isKnown && position >= this.#oldest() + shared.number(SIZE) / 2 ? position : DISK_REFUSED;
  }

  #capacity(): number {
    const health = this.shared.word(WRITES);
    if (health === DOWN) return 0;
    return Math.min(health === WELL ? WRITE_BUFFER_BYTES : BEHIND_BYTES, this.shared.number(SIZE) * WRITE_SHARE);
  }

  /**
   * The emptier the budget, the more likely a hit must be for each byte written. So under a steady load, it settles where
   * the values that are small or have been read take just what is allowed.
   */
  #affords(bytes: number, wasRead: boolean): boolean {
    const { shared } = this;
    const burst = shared.number(BURST);
    if (burst === 0) return true;
    const left = shared.number(GRANTED) - shared.number(SPENT);
    const bits = COST_BITS_EMPTY + ((COST_BITS_HALF - COST_BITS_EMPTY) * left) / (burst / 2);
    return bytes <= left && bytes * (wasRead ? 1 : UNREAD_COST) <= 2 ** bits;
  }

  /** Whether writers do well to wait, because a healthy disk will soon have room. If so, the shard is woken then. */
  isBehind(): boolean {
    const wantsWake = Atomics.load(this.shared.words, this.#own + AWAITS_WRITES) !== 0;
    if (!wantsWake && !this.#lacksRoom()) return false;
    Atomics.store(this.shared.words, this.#own + AWAITS_WRITES, 1);
    return this.#lacksRoom();
  }

  #lacksRoom(): boolean {
    const { shared } = this;
    const most = Math.min(BEHIND_BYTES, (shared.number(SIZE) * WRITE_SHARE) / 2);
    return shared.word(FILL) >= most && shared.word(WRITES) === WELL;
  }

  /** Whether the engine's `collectReads` has something to do. */
  get hasNews(): boolean {
    const { shared } = this;
    if ((shared.word(this.#own + FINISHED) & ~SYNC_BIT) !== 0) return true;
    return shared.word(this.#own + AWAITS_WRITES) !== 0 && !this.#lacksRoom();
  }

  /** The slots whose reads have ended, as bits. Each needs a `take`. This call ends a wait for the writes. */
  finished(): number {
    Atomics.store(this.shared.words, this.#own + AWAITS_WRITES, 0);
    return this.shared.word(this.#own + FINISHED) & ~SYNC_BIT;
  }

  /** The position of the oldest record that has not been overwritten. */
  #oldest(): number {
    return this.shared.number(FRONT_POSITION) - this.shared.number(SIZE);
  }

  /** The keys of the records before this position are to be evicted, because those will soon be overwritten. */
  horizon(): number {
    const step = this.shared.number(SIZE) * HORIZON_STEP;
    return (Math.floor(this.#oldest() / step) + 2) * step;
  }

  /** Returns the slot of the read, or DISK_... */
  startRead(position: number, bytes: number, waitedMs: number): number {
    const { shared } = this;
    if (position < this.#oldest()) return DISK_OVERWRITTEN;
    const used = shared.word(this.#own + USED) & ~SYNC_BIT;
    const taken = (used | shared.word(this.#own + STUCK)) & ~SYNC_BIT;
    const free = ~(taken | SYNC_BIT);
    const address = free === 0 ? -1 : this.#findSpace(taken, spanOf(position, bytes));
    if (address >= 0) return this.#ask(lowestSlot(free), position, bytes, address);
    // A slow disk costs keys, rather than a queue without end. A quick one soon works off any burst.
    const mayWait = shared.word(READS) === WELL || waitedMs < shared.word(TIMEOUT_MS);
    return used !== 0 && mayWait ? DISK_BUSY : DISK_REFUSED;
  }

  /** The lowest address in the window at which `bytes` overlap none of the `taken` slots; or -1. */
  #findSpace(taken: number, bytes: number): number {
    const { shared } = this;
    const first = shared.readArea(this.#shard) + READ_BYTES_MAX;
    let start = first;
    for (let left = taken; left !== 0;) {
      const slot = slotOf(this.#shard, lowestSlot(left));
      const other = shared.number(slot + SLOT_ADDRESS);
      const end = other + spanOf(shared.number(slot + SLOT_POSITION), shared.number(slot + SLOT_BYTES));
      const overlaps = other < start + bytes && start < end;
      if (overlaps) start = end;
      left = overlaps ? taken : left & (left - 1);
    }
    return start - first <= READ_WINDOW_BYTES ? start : -1;
  }

  #ask(slot: number, position: number, bytes: number, address: number): number {
    const { shared } = this;
    if (shared.word(READS) === DOWN) return DISK_REFUSED;
    assert(shared.stateOf(this.#shard, slot) === 0, 'a read gets a free slot');
    assert(spanOf(position, bytes) <= READ_BYTES_MAX, 'a read stays within its area');
    const numbers = slotOf(this.#shard, slot);
    shared.numbers[numbers + SLOT_POSITION] = position;
    shared.numbers[numbers + SLOT_BYTES] = bytes;
    shared.numbers[numbers + SLOT_ADDRESS] = address;
    Atomics.or(shared.words, this.#own + USED, 1 << slot);
    Atomics.or(shared.words, this.#own + WANTED, 1 << slot);
    shared.threadBell.ring();
    return slot;
  }

  /** Blocks until the record is read or has timed out. Returns SYNC_SLOT, which needs a `take`, or DISK_... */
  readNow(position: number, bytes: number): number {
    const { shared } = this;
    const finished = this.#own + FINISHED;
    if (position < this.#oldest()) return DISK_OVERWRITTEN;
    // An earlier call may have given up, or its thread may have been ended.
    if ((shared.word(finished) & SYNC_BIT) !== 0) this.#release(SYNC_SLOT);
    if (((shared.word(this.#own + USED) | shared.word(this.#own + STUCK)) & SYNC_BIT) !== 0) return DISK_REFUSED;
    if (this.#ask(SYNC_SLOT, position, bytes, shared.readArea(this.#shard)) < 0) return DISK_REFUSED;
    // The disk thread ends the read at its timeout. This bound is for a thread that has failed.
    for (let waits = (2 * shared.word(TIMEOUT_MS)) / WAIT_MS + 2; waits > 0;) {
      const slots = shared.word(finished);
      if ((slots & SYNC_BIT) !== 0) return SYNC_SLOT;
      if (Atomics.wait(shared.words, finished, slots, WAIT_MS) === 'timed-out') waits--;
    }
    return DISK_REFUSED;
  }

  /** Frees a finished slot, and copies its record to the address `to`, unless that is 0. False if the read has failed. */
  take(slot: number, into: Uint8Array, to: number): boolean {
    const { shared } = this;
    assert((shared.word(this.#own + FINISHED) & (1 << slot)) !== 0, 'a result is taken when its read has ended');
    const wasRead = (shared.word(this.#own + FAILED) & (1 << slot)) === 0;
    if (wasRead && to !== 0) {
      const numbers = slotOf(this.#shard, slot);
      const start = shared.number(numbers + SLOT_ADDRESS) + (shared.number(numbers + SLOT_POSITION) % BLOCK);
      into.set(shared.bytes.subarray(start, start + shared.number(numbers + SLOT_BYTES)), to);
    }
    this.#release(slot);
    return wasRead;
  }

  #release(slot: number): void {
    const { words } = this.shared;
    const others = ~(1 << slot);
    Atomics.and(words, this.#own + FAILED, others);
    Atomics.and(words, this.#own + FINISHED, others);
    Atomics.and(words, this.#own + USED, others);
  }
}
