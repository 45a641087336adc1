/** Reads the fields of a frame body. Throws Malformed if the body is too short, too long or invalid. */

import { readFloat64, readUint32 } from '../../rings/messages/numbers.js';
import { Malformed } from './frame.js';

export class Cursor {
  readonly #bytes: Uint8Array;
  #at: number;

  constructor(bytes: Uint8Array, at = 0) {
    this.#bytes = bytes;
    this.#at = at;
  }

  get left(): number {
    return this.#bytes.byteLength - this.#at;
  }

  u8(): number {
    return this.#bytes[this.#take(1)] as number;
  }

  flag(): boolean {
    const value = this.u8();
    if (value > 1) throw new Malformed(`${value} is neither yes nor no`);
    return value === 1;
  }

  u32(): number {
    return readUint32(this.#bytes, this.#take(4));
  }

  /** An f64 that must be a safe integer of at least `min`. */
  whole(min = 0): number {
    const value = readFloat64(this.#bytes, this.#take(8));
    if (!Number.isSafeInteger(value) || value < min) throw new Malformed(`${value} is no number to count with`);
    // As a small integer if possible: V8 would box a double, in every object that it reaches.
    return (value | 0) === value ? value | 0 : value;
  }

  /** A view, not a copy. */
  bytes(length: number): Uint8Array {
    const at = this.#take(length);
    return this.#bytes.subarray(at, at + length);
  }

  end(): void {
    if (this.left !== 0) throw new Malformed(`a frame has ${this.left} bytes too many`);
  }

  #take(length: number): number {
    if (length > this.left) throw new Malformed('a frame is too short');
    const at = this.#at;
    this.#at += length;
    return at;
  }
}
