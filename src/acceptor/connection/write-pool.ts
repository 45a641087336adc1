/**
 * Reusable buffers for socket writes. Most writes complete synchronously, and the next reply then reuses the same space
 * while it is still in the CPU cache. After a pending write, allocation continues past it. A slab is recycled once no
 * socket needs it, because fresh memory costs a page fault per 4 KiB, which is slower than the copy.
 *
 * Next: socket/plain-socket.ts, a TLS socket, or in-process/socket.ts.
 */

import type { OutputSocket } from '../../base/socket/client-socket.js';
import { IS_CURRENT_NODE } from '../../base/system/runtime.js';
import { copyBytes, copyWords, WORDS_MOST } from '../../shards/wasm/copy.js';

const SLAB_SIZE = 1024 * 1024;
/** Longer replies are written in chunks of this size. */
export const WRITE_MAX = SLAB_SIZE / 4;
/** Maximum number of free slabs to keep. */
const FREE_MAX = 32;
/** More busy slabs than this are a backlog. */
const BACKLOG_SLABS = 8;
const NOTHING = Buffer.alloc(0);
const NO_WORDS = new BigInt64Array(0);

export interface ByteRange {
  readonly from: Uint8Array;
  readonly start: number;
  readonly length: number;
}

interface Slab {
  readonly bytes: Buffer;
  readonly words: BigInt64Array;
  /** Cached views of the slab's first n bytes, for n up to WORDS_MOST. Created lazily. */
  readonly prefixes: (Buffer | undefined)[];
  /** Sockets may still need the bytes before this offset. */
  used: number;
  /** Number of pending writes from this slab. */
  writes: number;
  readonly taken: () => void;
}

export class WritePool {
  #slab = this.#newSlab(false);
  readonly #free: Slab[] = [];
  /** Number of full slabs that sockets still need. */
  #busy = 0;
  /** Minimum length of the free list since the last `trim`. */
  #spare = 0;
  /** The last source buffer, and a 64-bit view of it. */
  #source: Uint8Array = NOTHING;
  #sourceWords: BigInt64Array = NO_WORDS;

  /** Total size of the free slabs. */
  get idleBytes(): number {
    return this.#free.length * SLAB_SIZE;
  }

  /** About the memory of the replies that sockets have not taken. */
  get busyBytes(): number {
    return this.#busy * SLAB_SIZE;
  }

  /** Writes a copy of the bytes. */
  write(socket: OutputSocket, from: Uint8Array, start: number, length: number): void {
    const end = start + length;
    for (let at = start; at < end; at += WRITE_MAX) {
      this.#writeChunk(socket, from, at, Math.min(WRITE_MAX, end - at));
    }
  }

  #writeChunk(socket: OutputSocket, from: Uint8Array, start: number, length: number): void {
    const slab = this.#slabFor(length);
    if (length <= WORDS_MOST && (start & 7) === 0 && this.#hasWords(from)) {
      if (socket.writeWords?.(this.#sourceWords, start / 8, length) === true) return;
      copyWords(slab.words, slab.used >> 3, this.#sourceWords, start / 8, (length + 7) >> 3);
    } else {
      copyBytes(slab.bytes, slab.used, from, start, length);
    }
    this.#submit(socket, slab, length);
  }

  /** Whether `from` consists of aligned 64-bit words. If so, points `#sourceWords` at it. */
  #hasWords(from: Uint8Array): boolean {
    if (from === this.#source) return true;
    if (((from.byteOffset | from.length) & 7) !== 0) return false;
    this.#source = from;
    this.#sourceWords = new BigInt64Array(from.buffer, from.byteOffset, from.length / 8);
    return true;
  }

  /** Copies several ranges into one write. Their total size must not exceed WRITE_MAX. */
  writeTogether(socket: OutputSocket, ranges: readonly ByteRange[]): void {
    const length = ranges.reduce((sum, range) => sum + range.length, 0);
    if (length === 0) return;
    const slab = this.#slabFor(length);
    let at = slab.used;
    for (const { from, start, length: bytes } of ranges) {
      copyBytes(slab.bytes, at, from, start, bytes);
      at += bytes;
    }
    this.#submit(socket, slab, length);
  }

  /** Returns a slab with `length` free bytes. */
  #slabFor(length: number): Slab {
    let slab = this.#slab;
    if (slab.writes === 0) slab.used = 0;
    if (slab.used + length > SLAB_SIZE) {
      this.#busy++;
      slab = this.#free.pop() ?? this.#newSlab(IS_CURRENT_NODE && this.#busy > BACKLOG_SLABS);
      slab.used = 0;
      this.#slab = slab;
      this.#spare = Math.min(this.#spare, this.#free.length);
    }
    return slab;
  }

  #submit(socket: OutputSocket, slab: Slab, length: number): void {
    const bytes = this.#view(slab, length);
    // A write callback costs a microsecond, and most writes complete synchronously. So ask for one only if the write is
    // pending, by adding an empty write. TLS writes are always asynchronous, and their callback is free.
    if (socket.encrypted === true) {
      socket.write(bytes, slab.taken);
    } else {
      socket.write(bytes);
      if (socket.writableLength === 0) return;
      socket.write(NOTHING, slab.taken);
    }
    slab.writes++;
    // Keep the next chunk word-aligned, for fast copying.
    slab.used += (length + 7) & ~7;
  }

  #view({ bytes, used, prefixes }: Slab, length: number): Buffer {
    if (used !== 0 || length > WORDS_MOST) return bytes.subarray(used, used + length);
    const known = prefixes[length];
    if (known !== undefined) return known;
    const made = bytes.subarray(0, length);
    prefixes[length] = made;
    return made;
  }

  /**
   * The C allocator keeps the memory of many freed slabs. A resizable buffer returns to the system, but its views are
   * slower.
   */
  #newSlab(isForBacklog: boolean): Slab {
    const bytes = isForBacklog
      ? Buffer.from(new ArrayBuffer(SLAB_SIZE, { maxByteLength: SLAB_SIZE }), 0, SLAB_SIZE)
      : Buffer.allocUnsafeSlow(SLAB_SIZE);
    const slab: Slab = {
      bytes,
      words: new BigInt64Array(bytes.buffer, 0, SLAB_SIZE / 8),
      prefixes: new Array(WORDS_MOST + 1).fill(undefined),
      used: 0,
      writes: 0,
      taken: () => {
        if (--slab.writes !== 0 || slab === this.#slab) return;
        this.#busy--;
        if (this.#free.length < FREE_MAX) this.#free.push(slab);
      },
    };
    return slab;
  }

  /** Frees the slabs that were not needed since the last call. */
  trim(): void {
    this.#free.splice(0, this.#spare);
    this.#spare = this.#free.length;
    if (this.#slab.writes === 0 && (this.#slab.bytes.buffer as ArrayBuffer).resizable)
      this.#slab = this.#newSlab(false);
    // The source may be the memory that a shard has left.
    this.#source = NOTHING;
    this.#sourceWords = NO_WORDS;
  }
}
