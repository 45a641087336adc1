/**
 * Bytes that wait for a client, in memory of about their own size. A short Buffer is usually a view of a block of 64 KiB
 * that Node.js shares among all, and would keep that block alive. Its object also takes more than a short message.
 */
import { copyBytes } from '../../shards/wasm/copy.js';

/** Up to this length, pieces share the blocks of a `Packer`. */
export const SHORT_BYTES = 4 * 1024;
const BLOCK_MIN = 512;
const BLOCK_MAX = 32 * 1024;
/** A view of this length is kept as it is. It is a part of a long reply or message, whose other parts wait too. */
const LONG_BYTES = 64 * 1024;
const NO_BLOCK: Buffer = Buffer.alloc(0);

/** A copy of a range, in memory of its own. */
export function ownCopy(from: Uint8Array, start: number, length: number): Buffer {
  const copy = Buffer.allocUnsafeSlow(length);
  copyBytes(copy, 0, from, start, length);
  return copy;
}

/** The Buffer itself, or a copy if it keeps much more memory alive than it has bytes. */
export function toKeep(bytes: Buffer): Buffer {
  const { length } = bytes;
  return length >= LONG_BYTES || length === bytes.buffer.byteLength ? bytes : ownCopy(bytes, 0, length);
}

/** Copies one client's short pieces into blocks, which double in size. */
export class Packer {
  #block = NO_BLOCK;
  #used = 0;
  /** The last result of `pack`, and its offset in the block. */
  #last: Buffer | undefined;
  #lastStart = 0;

  /** Appends a copy of a range to `pieces`. If it `mayJoin`, a short one becomes a part of the last piece where possible. */
  pack<T>(pieces: (T | Buffer)[], from: Uint8Array, start: number, length: number, mayJoin = true): void {
    if (length > SHORT_BYTES) {
      pieces.push(ownCopy(from, start, length));
      return;
    }
    if (this.#used + length > this.#block.length) {
      const size = Math.min(Math.max(2 * this.#block.length, BLOCK_MIN, length), BLOCK_MAX);
      this.release();
      this.#block = Buffer.allocUnsafeSlow(size);
    }
    if (mayJoin && this.#last !== undefined && pieces.at(-1) === this.#last) pieces.pop();
    else this.#lastStart = this.#used;
    copyBytes(this.#block, this.#used, from, start, length);
    this.#used += length;
    this.#last = this.#block.subarray(this.#lastStart, this.#used);
    pieces.push(this.#last);
  }

  /** Call when no piece waits any more. */
  release(): void {
    this.#block = NO_BLOCK;
    this.#used = 0;
    this.#last = undefined;
  }
}
