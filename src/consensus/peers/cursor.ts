/** Reads the fields of a frame body. Throws Malformed if the body is too short, too long or invalid. */
import { Malformed } from './frame.js';

export class Cursor {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get left(): number {
    return this.#bytes.byteLength - this.#at;
  }

  u8(): number {
    return this.#view.getUint8(this.#take(1));
  }

  flag(): boolean {
    const value = this.u8();
    if (value > 1) throw new Malformed(`${value} is neither yes nor no`);
    return value === 1;
  }

  u32(): number {
    return this.#view.getUint32(this.#take(4), true);
  }

  /** An f64 that must be a safe integer of at least `min`. */
  whole(min = 0): number {
    const value = this.#view.getFloat64(this.#take(8), true);
    if (!Number.isSafeInteger(value) || value < min) throw new Malformed(`${value} is no number to count with`);
    return value;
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
