/** A client's input that has been received and not framed. Appending copies only the new bytes, however long it is. */
import { Fifo } from '../../base/fifo.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import { addLitterIfLimited } from '../../shards/wasm/litter.js';
import { toKeep } from './kept-bytes.js';

export const CHUNK_BYTES = 64 * 1024;
/** A queue of this length takes its further chunks from blocks as long. glibc returns only such blocks to the OS for certain. */
const BLOCK_BYTES = 32 * 1024 ** 2;

/** The bytes in the queues of all clients. */
export interface InputTotal {
  bytes: number;
}

const NO_BYTES = Buffer.alloc(0);

export class UnframedInput {
  /** The oldest bytes, which are framed next. It is empty if a request has been framed, but not routed. */
  head: Buffer | undefined;
  /** The bytes behind `head`, if that is a whole read. It is never empty. */
  queue: InputQueue | undefined;

  get bytes(): number {
    return (this.head?.length ?? 0) + (this.queue?.bytes ?? 0);
  }

  /** Appends to `head`. Without bytes, the client only counts as having input. */
  append(bytes: Buffer = NO_BYTES): void {
    if (this.head === undefined) this.head = bytes;
    else if (bytes.length !== 0) this.head = Buffer.concat([this.head, bytes]);
  }

  /** Gives `head` memory of its own, for input that has waited long. It must not be being framed. */
  unpool(): void {
    if (this.head !== undefined && this.head.length !== 0) this.head = toKeep(this.head);
  }

  /** Appends a copy of the range to `queue`. */
  enqueue(from: Uint8Array, start: number, end: number, total: InputTotal): void {
    this.queue ??= new InputQueue(total);
    this.queue.push(from, start, end);
  }

  /** Removes `head`, or only its first `length` bytes. */
  take(length = this.head?.length): void {
    this.head = length === this.head?.length ? undefined : this.head?.subarray(length);
  }

  /** Moves the oldest chunk of `queue` to the end of `head`. Returns false if there is none. */
  extend(): boolean {
    const { queue } = this;
    if (queue === undefined) return false;
    this.append(queue.shift());
    if (queue.bytes === 0) this.queue = undefined;
    return true;
  }

  drop(): void {
    this.head = undefined;
    this.queue?.drop();
    this.queue = undefined;
  }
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
    for (let at = start; at < end;) {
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
