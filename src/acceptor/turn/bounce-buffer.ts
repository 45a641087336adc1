/**
 * Copies socket input into the engine's read buffer, for framing.ts to frame. Sockets do not read into that buffer
 * themselves, because earlier reads (short-reads.ts) may have to pass through it first.
 */
import { copyBytes, copyWords, WORDS_MOST } from '../../shards/wasm/copy.js';

/** Reads of more than one block and up to BLOCKS_MOST are copied in whole blocks, through views that are made once. */
const BLOCK = 128;
const BLOCKS_MOST = 32;

export class BounceBuffer {
  /** For Node.js to read into. */
  readonly bytes: Buffer;
  readonly words: BigInt64Array;
  /** Views of the first n blocks. */
  readonly #blocks: readonly Uint8Array[];
  readonly #target: Uint8Array;
  readonly #targetWords: BigInt64Array;

  /** `target` is the engine's read buffer. Its offset and length must be multiples of 8. */
  constructor(target: Uint8Array) {
    this.bytes = Buffer.allocUnsafeSlow(target.length);
    this.words = new BigInt64Array(this.bytes.buffer);
    this.#blocks = Array.from({ length: BLOCKS_MOST + 1 }, (_, blocks) => this.bytes.subarray(0, blocks * BLOCK));
    this.#target = target;
    this.#targetWords = new BigInt64Array(target.buffer, target.byteOffset, target.length / 8);
  }

  /** Takes the place of a read, with bytes that an I/O thread has read. `at` is a multiple of 8. */
  fill(from: { readonly bytes: Uint8Array; readonly words: BigInt64Array }, at: number, length: number): void {
    if (length <= WORDS_MOST) copyWords(this.words, 0, from.words, at >> 3, (length + 7) >> 3);
    else copyBytes(this.bytes, 0, from.bytes, at, length);
  }

  /** Copies the first `length` bytes to the engine. They must fit its read buffer. */
  pass(length: number): void {
    // May copy extra bytes, which are ignored.
    if (length <= BLOCK) copyWords(this.#targetWords, 0, this.words, 0, (length + 7) >> 3);
    else if (length <= BLOCK * BLOCKS_MOST) this.#target.set(this.#blocks[Math.ceil(length / BLOCK)] as Uint8Array);
    else copyBytes(this.#target, 0, this.bytes, 0, length);
  }

  /** Copies any bytes in chunks that fit, calling `received` after each. */
  passAll(bytes: Uint8Array, received: (length: number) => void): void {
    for (let at = 0; at < bytes.length; at += this.#target.length) {
      const length = Math.min(bytes.length - at, this.#target.length);
      copyBytes(this.#target, 0, bytes, at, length);
      received(length);
    }
  }
}
