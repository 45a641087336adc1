/** A client's input beyond the first read that waits. Appending to it copies only the new bytes, however long it is. */
import { Fifo } from '../../base/fifo.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import { addLitterIfLimited } from '../../shards/wasm/litter.js';

export const CHUNK_BYTES = 64 * 1024;

/** The bytes in the queues of all clients. */
export interface InputTotal {
  bytes: number;
}

export class InputQueue {
  readonly #total: InputTotal;
  /** All but the last are full. */
  readonly #chunks = new Fifo<Buffer>();
  #last: Buffer | undefined;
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
        this.#last = Buffer.allocUnsafeSlow(CHUNK_BYTES);
        this.#chunks.push(this.#last);
      }
      const length = Math.min(end - at, CHUNK_BYTES - used);
      copyBytes(this.#last as Buffer, used, from, at, length);
      this.#count(length);
      at += length;
    }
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
