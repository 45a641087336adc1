/** A client's input beyond the first read that waits. Appending to it copies only the new bytes, however long it is. */
import { Fifo } from '../../base/fifo.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import { addLitterIfLimited } from '../../shards/wasm/litter.js';

export const CHUNK_BYTES = 64 * 1024;
/** A queue of this length takes its further chunks from blocks as long. glibc returns only such blocks to the OS for certain. */
const BLOCK_BYTES = 32 * 1024 ** 2;

/** The bytes in the queues of all clients. */
export interface InputTotal {
  bytes: number;
}

export class InputQueue {
  readonly #total: InputTotal;
  /** All but the last are full. */
  readonly #chunks = new Fifo<Buffer>();
  #last: Buffer | undefined;
  /** The unused part of the newest block. */
  #spare: Buffer | undefined;
  #bytes = 0;

  constructor(total: InputTotal) {
    this.#total = total;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Appends a copy of the range. */
  push(from: Uint8Array, start: number, end: number): void {
    for (let at = start; at < end; ) {
      const used = this.#bytes % CHUNK_BYTES;
      if (used === 0) {
        this.#last = this.#newChunk();
        this.#chunks.push(this.#last);
      }
      const length = Math.min(end - at, CHUNK_BYTES - used);
      copyBytes(this.#last as Buffer, used, from, at, length);
      this.#count(length);
      at += length;
    }
  }

  #newChunk(): Buffer {
    const block = this.#spare ?? Buffer.allocUnsafeSlow(this.#bytes < BLOCK_BYTES ? CHUNK_BYTES : BLOCK_BYTES);
    this.#spare = block.length === CHUNK_BYTES ? undefined : block.subarray(CHUNK_BYTES);
    return block.subarray(0, CHUNK_BYTES);
  }

  /** Removes the oldest chunk. The queue must not be empty. */
  shift(): Buffer {
    const chunk = (this.#chunks.shift() as Buffer).subarray(0, Math.min(this.#bytes, CHUNK_BYTES));
    this.#count(-chunk.length);
    addLitterIfLimited(CHUNK_BYTES);
    return chunk;
  }

  /** Call when the queue is given up. */
  drop(): void {
    addLitterIfLimited(this.#bytes);
    this.#count(-this.#bytes);
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    this.#total.bytes += bytes;
  }
}
