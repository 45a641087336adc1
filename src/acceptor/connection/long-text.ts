/**
 * Accumulates a reply that arrives in many parts. It uses the acceptor's linear memory, because megabytes of
 * short-lived Buffers would cause garbage collection pauses.
 */
import { copyBetween, copyBytes, copyOf, type MemoryViews } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { type Keeper, type Reference, releaseReferences } from '../shards/reference.js';

/** Up to this many bytes are kept in ordinary Buffers. */
const SHORT = 16 * 1024;
const BLOCK_BYTES = 256 * 1024;

/** Allocates blocks in the acceptor's memory for bytes that wait to be sent. */
export class BlockAllocator implements Keeper {
  readonly engine: Engine;
  readonly epoch = 0;
  readonly hasCopies = true;

  constructor(engine: Engine) {
    this.engine = engine;
  }

  /** Returns the address of a new block, or 0 if memory is exhausted. */
  allocate(): number {
    return this.engine.exports.takeRoom(BLOCK_BYTES) >>> 0;
  }

  releaseBlob(block: number): void {
    this.engine.exports.giveRoom(block);
  }
}

export class LongText {
  readonly #allocator: BlockAllocator;
  readonly #pieces: (Buffer | Reference)[] = [];
  /** Address of the current block, and the bytes used in it. */
  #block = 0;
  #used = 0;
  #short = 0;

  constructor(allocator: BlockAllocator) {
    this.#allocator = allocator;
  }

  /** Appends a copy of the bytes. */
  add(bytes: Uint8Array): void {
    if (this.#block === 0 && this.#short + bytes.byteLength <= SHORT) {
      this.#short += bytes.byteLength;
      this.#pieces.push(copyOf(bytes, 0, bytes.byteLength));
      return;
    }
    for (let at = 0; at < bytes.byteLength;) {
      if (this.#block === 0 && !this.#begin()) {
        this.#pieces.push(Buffer.from(bytes.subarray(at)));
        return;
      }
      const part = Math.min(bytes.byteLength - at, BLOCK_BYTES - this.#used);
      copyBytes(this.#allocator.engine.bytes, this.#block + this.#used, bytes, at, part);
      this.#used += part;
      at += part;
      if (this.#used === BLOCK_BYTES) this.#finish();
    }
  }

  /** Like `add`, for many short ranges: it allocates nothing for them. */
  addRange(from: MemoryViews, start: number, end: number): void {
    const length = end - start;
    if ((this.#block === 0 && !this.#begin()) || this.#used + length >= BLOCK_BYTES) {
      this.add(from.bytes.subarray(start, end));
      return;
    }
    const at = this.#block + this.#used;
    copyBetween(this.#allocator.engine.viewsUpTo(at + length), at, from, start, length);
    this.#used += length;
  }

  /** Appends a value that stays where it is. */
  addValue(value: Buffer | Reference): void {
    if (this.#block !== 0 && this.#used <= SHORT) {
      // A block for each short text between two values would be mostly empty.
      this.#pieces.push(copyOf(this.#allocator.engine.bytes, this.#block, this.#block + this.#used));
      this.#used = 0;
    } else if (this.#block !== 0) {
      this.#finish();
    }
    this.#pieces.push(value);
  }

  #begin(): boolean {
    this.#block = this.#allocator.allocate();
    this.#used = 0;
    return this.#block !== 0;
  }

  #finish(): void {
    const { epoch } = this.#allocator;
    this.#pieces.push({ keeper: this.#allocator, address: this.#block, length: this.#used, blob: this.#block, epoch });
    this.#block = 0;
  }

  /** Returns all chunks. The caller must send or release them. */
  end(): (Buffer | Reference)[] {
    if (this.#block !== 0) this.#finish();
    return this.#pieces;
  }

  /** Frees the text without sending it. */
  drop(): void {
    releaseReferences(this.end());
  }
}
