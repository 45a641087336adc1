/**
 * The disk thread's work: it reads the records that shards ask for, and writes the buffers that they fill. All I/O is
 * asynchronous, so this thread goes on while the disk hangs, and can end a read at its timeout.
 *
 * Next: file.ts.
 */
import { performance } from 'node:perf_hooks';
import { assert, debugAssert } from '../base/assert.js';
import { SYNC_SLOT } from '../engine/layout/disk.js';
import type { CacheFile } from './file.js';
import {
  AWAITS_WRITES,
  BLOCK,
  BUCKETS_PER_DOUBLING,
  type DiskMemory,
  DOWN,
  FAILED,
  FILE_READS,
  FILL,
  FINISHED,
  FRONT,
  FRONT_POSITION,
  LATE,
  LATENCIES,
  LATENCY_BUCKETS,
  lowestSlot,
  READ_BYTES,
  READ_ERRORS,
  READ_MICROS,
  READ_TIMEOUTS,
  READS,
  SHARDS,
  SIZE,
  SLOT_ADDRESS,
  SLOT_BYTES,
  SLOT_POSITION,
  SPENT,
  STUCK,
  slotOf,
  spanOf,
  THREAD_HOLDS,
  TIMEOUT_MS,
  USED,
  WANTED,
  WELL,
  WRITE_BUFFER_BYTES,
  WRITE_BYTES,
  WRITE_ERRORS,
  WRITES,
  WRITTEN_BYTES,
  wholeBlocks,
  wordsOf,
} from './memory.js';

/** Ages are counted in ticks of a timer rather than by the clock, so that a pause of the process costs no keys. */
const TICK_MS = 20;
/** The part of the timeout after which a read or write is LATE. */
const LATE_SHARE = 1 / 5;
/** After a failed write, none is tried for this long. */
const RETRY_MS = 1000;
const LOCK_TRIES = 10;

interface Read {
  readonly shard: number;
  readonly slot: number;
  readonly position: number;
  readonly bytes: number;
  readonly address: number;
  /** `performance.now()` when it was asked for. */
  readonly since: number;
  ageMs: number;
  isStuck: boolean;
}

interface Write {
  readonly position: number;
  readonly address: number;
  ageMs: number;
}

/** `error` is the system's text, or empty after a timeout. */
export type OnTrouble = (operation: 'read' | 'write', error: string) => void;

export class Transfers {
  readonly #shared: DiskMemory;
  readonly #file: CacheFile;
  /** How many reads and writes may be with the disk at one time. */
  readonly #lanes: number;
  readonly #onTrouble: OnTrouble;
  #queued: Read[] = [];
  readonly #reading = new Set<Read>();
  #writing: Write | undefined;
  /** Writers wait for one slow write, which any disk has now and then, but not for the next. */
  #wasWriteLate = false;
  #retryInMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(shared: DiskMemory, file: CacheFile, lanes: number, onTrouble: OnTrouble) {
    this.#shared = shared;
    this.#file = file;
    this.#lanes = lanes;
    this.#onTrouble = onTrouble;
  }

  /** Serves the shards from now on. */
  readonly listen = (): void => {
    this.#shared.threadBell.announce();
    this.serve();
    this.#shared.threadBell.waitAsync(this.listen);
  };

  /** Takes what the shards have asked for. */
  serve(): void {
    const shared = this.#shared;
    for (let shard = 0; shard < shared.word(SHARDS); shard++) {
      const wanted = Atomics.exchange(shared.words, wordsOf(shard) + WANTED, 0);
      for (let left = wanted; left !== 0; left &= left - 1) this.#accept(shard, lowestSlot(left));
    }
    this.#advance();
  }

  #accept(shard: number, slot: number): void {
    const shared = this.#shared;
    const numbers = slotOf(shard, slot);
    const position = shared.number(numbers + SLOT_POSITION);
    const bytes = shared.number(numbers + SLOT_BYTES);
    const address = shared.number(numbers + SLOT_ADDRESS);
    const read: Read = { shard, slot, position, bytes, address, since: performance.now(), ageMs: 0, isStuck: false };
    assert(shared.stateOf(shard, slot) === 1 << USED, 'a wanted slot has no result, and no read of the disk');
    assert(position >= 0 && position + bytes <= this.#end, 'a record is read after it was appended');
    const buffered = this.#bufferedAt(position);
    if (buffered >= 0) {
      shared.bytes.copyWithin(address + (position % BLOCK), buffered, buffered + bytes);
      this.#finish(read, true);
    } else if (slot === SYNC_SLOT) {
      // All clients of the shard wait for this one.
      this.#queued.unshift(read);
    } else {
      this.#queued.push(read);
    }
  }

  /** The position after the last record. Without the lock, it may only be too low. */
  get #end(): number {
    return this.#shared.number(FRONT_POSITION) + this.#shared.word(FILL);
  }

  /** The address of a record that is not in the file yet, or -1. */
  #bufferedAt(position: number): number {
    const shared = this.#shared;
    const inFront = position - shared.number(FRONT_POSITION);
    if (inFront >= 0) return shared.writeBuffer(shared.word(FRONT)) + inFront;
    const write = this.#writing;
    return write !== undefined && position >= write.position ? write.address + position - write.position : -1;
  }

  #finish({ shard, slot }: Read, wasRead: boolean): void {
    const { words, hostBell } = this.#shared;
    // The shard would otherwise take these bytes for the result of another read.
    assert((this.#shared.stateOf(shard, slot) & ~(1 << STUCK)) === 1 << USED, 'a read ends once');
    if (!wasRead) Atomics.or(words, wordsOf(shard) + FAILED, 1 << slot);
    Atomics.or(words, wordsOf(shard) + FINISHED, 1 << slot);
    if (slot === SYNC_SLOT) Atomics.notify(words, wordsOf(shard) + FINISHED);
    else hostBell.ring();
  }

  /** Starts what has a lane, and tells the shards how the disk is. */
  #advance(): void {
    const shared = this.#shared;
    const isWriteDue = this.#writing === undefined && shared.word(FILL) >= WRITE_BYTES;
    if (isWriteDue && this.#reading.size < this.#lanes) this.#write();
    while (this.#queued.length !== 0 && this.#reading.size + Number(this.#writing !== undefined) < this.#lanes) {
      this.#read(this.#queued.shift() as Read);
    }
    debugAssert(
      this.#reading.size + Number(this.#writing !== undefined) <= this.#lanes,
      'a thread of the pool stays free',
    );
    this.#report();
    if (isWriteDue || this.#isBusy) this.#timer ??= setTimeout(this.#tick, TICK_MS).unref();
  }

  get #isBusy(): boolean {
    return this.#reading.size !== 0 || this.#writing !== undefined || this.#retryInMs > 0;
  }

  #read(read: Read): void {
    const shared = this.#shared;
    const bytes = spanOf(read.position, read.bytes);
    this.#reading.add(read);
    this.#file.read(read.address, bytes, read.position - (read.position % BLOCK), (error) => {
      this.#reading.delete(read);
      if (read.isStuck) Atomics.and(shared.words, wordsOf(read.shard) + STUCK, ~(1 << read.slot));
      else this.#finish(read, error === null);
      if (error === null) {
        this.#countRead(bytes, (performance.now() - read.since) * 1000);
      } else {
        shared.add(READ_ERRORS);
        this.#onTrouble('read', error.message);
      }
      this.#advance();
    });
  }

  #countRead(bytes: number, micros: number): void {
    const shared = this.#shared;
    const bucket = Math.ceil(Math.log2(Math.max(micros, 1)) * BUCKETS_PER_DOUBLING);
    shared.add(FILE_READS);
    shared.add(READ_BYTES, bytes);
    shared.add(READ_MICROS, micros);
    shared.add(LATENCIES + Math.min(bucket, LATENCY_BUCKETS - 1));
  }

  /** Swaps the buffers, and writes the full one. If the lock is not to be had, the next tick tries again. */
  #write(): void {
    const shared = this.#shared;
    assert(this.#writing === undefined, 'the shards get a buffer only after it was written');
    if (!shared.lock(THREAD_HOLDS, LOCK_TRIES)) return;
    const bytes = wholeBlocks(shared.word(FILL));
    assert(
      bytes <= Math.min(WRITE_BUFFER_BYTES, shared.number(SIZE)),
      'a write overlaps neither the other buffer nor itself',
    );
    const write = {
      position: shared.number(FRONT_POSITION),
      address: shared.writeBuffer(shared.word(FRONT)),
      ageMs: 0,
    };
    shared.add(SPENT, bytes - shared.word(FILL));
    Atomics.store(shared.words, FRONT, 1 - shared.word(FRONT));
    this.#restartFront(write.position + bytes);
    this.#writing = write;
    this.#file.write(write.address, bytes, write.position, (error) => {
      this.#writing = undefined;
      this.#wasWriteLate = write.ageMs >= shared.word(TIMEOUT_MS) * LATE_SHARE;
      if (error === null) shared.add(WRITTEN_BYTES, bytes);
      else this.#failWrite(error, write.position);
      this.#advance();
    });
  }

  /** Empties the front buffer, and unlocks it. */
  #restartFront(position: number): void {
    const shared = this.#shared;
    assert(position >= this.#end && position % BLOCK === 0, 'the front begins a block, and no position is given twice');
    shared.numbers[FRONT_POSITION] = position;
    Atomics.store(shared.words, FILL, 0);
    shared.unlock(THREAD_HOLDS);
  }

  /** The keys of the lost records are evicted when their checksums fail. */
  #failWrite(error: NodeJS.ErrnoException, position: number): void {
    const shared = this.#shared;
    const size = shared.number(SIZE);
    shared.add(WRITE_ERRORS);
    this.#retryInMs = RETRY_MS;
    this.#onTrouble('write', error.message);
    // The file is sparse. On a full disk, it can go on with the blocks that it has.
    const isFull = error.code === 'ENOSPC' || error.code === 'EDQUOT' || error.code === 'EFBIG';
    if (!isFull || position % size === 0 || !shared.lock(THREAD_HOLDS, LOCK_TRIES)) return;
    this.#restartFront(Math.ceil(this.#end / size) * size);
  }

  readonly #tick = (): void => {
    const timeoutMs = this.#shared.word(TIMEOUT_MS);
    this.#timer = undefined;
    this.#retryInMs -= TICK_MS;
    const write = this.#writing;
    if (write !== undefined && write.ageMs < timeoutMs && write.ageMs + TICK_MS >= timeoutMs)
      this.#onTrouble('write', '');
    if (write !== undefined) write.ageMs += TICK_MS;
    for (const read of [...this.#reading, ...this.#queued]) {
      read.ageMs += TICK_MS;
      if (read.ageMs >= timeoutMs && !read.isStuck) this.#timeOut(read);
    }
    this.#queued = this.#queued.filter(({ isStuck }) => !isStuck);
    this.#advance();
  };

  #timeOut(read: Read): void {
    read.isStuck = true;
    if (this.#reading.has(read)) Atomics.or(this.#shared.words, wordsOf(read.shard) + STUCK, 1 << read.slot);
    this.#shared.add(READ_TIMEOUTS);
    this.#finish(read, false);
    this.#onTrouble('read', '');
  }

  #report(): void {
    const shared = this.#shared;
    const timeoutMs = shared.word(TIMEOUT_MS);
    const healthAt = (ageMs: number): number =>
      ageMs >= timeoutMs ? DOWN : ageMs >= timeoutMs * LATE_SHARE ? LATE : WELL;
    const writeAgeMs = this.#writing?.ageMs ?? 0;
    let stuck = Number(writeAgeMs >= timeoutMs);
    let readAgeMs = this.#queued[0]?.ageMs ?? 0;
    for (const read of this.#reading) {
      if (read.isStuck) stuck++;
      else readAgeMs = Math.max(readAgeMs, read.ageMs);
    }
    const isDown = stuck >= this.#lanes;
    Atomics.store(shared.words, READS, isDown ? DOWN : Math.min(healthAt(readAgeMs), LATE));
    // While slow reads have all lanes, a write that is due is as late as they are.
    const waitedMs = this.#reading.size >= this.#lanes ? Math.max(readAgeMs, stuck * timeoutMs * LATE_SHARE) : 0;
    const health = Math.max(
      this.#wasWriteLate || writeAgeMs >= timeoutMs ? healthAt(writeAgeMs) : WELL,
      Math.min(healthAt(waitedMs), LATE),
    );
    Atomics.store(shared.words, WRITES, isDown || this.#retryInMs > 0 ? DOWN : health);
    for (let shard = 0; shard < shared.word(SHARDS); shard++) {
      if (shared.word(wordsOf(shard) + AWAITS_WRITES) !== 0) shared.hostBell.ring();
    }
  }
}
