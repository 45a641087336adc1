/**
 * How what clients send comes to the engine. Node.js promises to read into ordinary memory only, and has versions that end the
 * process for any other; the engine reads nothing but its own, which threads share. So it is copied there.
 */
import { copyBytes, copyWords, WORDS_MOST } from '../../wasm/copy.js';

export class ReadWindow {
  /** For Node.js to read into. */
  readonly bytes: Buffer;
  readonly #words: BigInt64Array;
  readonly #target: Uint8Array;
  readonly #targetWords: BigInt64Array;

  /** `target` is the engine's read buffer, in whole words. */
  constructor(target: Uint8Array) {
    this.bytes = Buffer.allocUnsafeSlow(target.length);
    this.#words = new BigInt64Array(this.bytes.buffer);
    this.#target = target;
    this.#targetWords = new BigInt64Array(target.buffer, target.byteOffset, target.length / 8);
  }

  /** Gives the engine the first `length` bytes that have been read. */
  pass(length: number): void {
    // Up to seven bytes more than were read: nobody looks at them.
    if (length <= WORDS_MOST) copyWords(this.#targetWords, 0, this.#words, 0, (length + 7) >> 3);
    else copyBytes(this.#target, 0, this.bytes, 0, length);
  }

  /** Gives it bytes that Node.js has read elsewhere, and calls `received` for as many as there is room for at a time. */
  passAll(bytes: Uint8Array, received: (length: number) => void): void {
    for (let at = 0; at < bytes.length; at += this.#target.length) {
      const length = Math.min(bytes.length - at, this.#target.length);
      copyBytes(this.#target, 0, bytes, at, length);
      received(length);
    }
  }
}
