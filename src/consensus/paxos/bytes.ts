/** Numbers and strings as bytes. A number is a safe integer from 0, in LEB128. */

export const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Characters per call of fromCharCode, whose arguments go on the stack. */
const TEXT_STEP = 4096;

export class Writer {
  #bytes: Uint8Array = new Uint8Array(64);
  length = 0;

  number(value: number): void {
    this.#reserve(8);
    let rest = value;
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.#bytes[this.length++] = (rest % 128) + 128;
    this.#bytes[this.length++] = rest;
  }

  /** One byte per character. */
  text(text: string): void {
    this.number(text.length);
    this.#reserve(text.length);
    for (let i = 0; i < text.length; i++) this.#bytes[this.length++] = text.charCodeAt(i);
  }

  bytes(bytes: Uint8Array): void {
    this.number(bytes.length);
    this.rest(bytes);
  }

  /** Bytes without their length. */
  rest(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.length);
    this.length += bytes.length;
  }

  /** Returns a copy of what was written, and starts anew. */
  take(): Uint8Array {
    const bytes = this.#bytes.slice(0, this.length);
    this.length = 0;
    return bytes;
  }

  #reserve(more: number): void {
    if (this.length + more <= this.#bytes.length) return;
    const larger = new Uint8Array(2 * (this.length + more));
    larger.set(this.#bytes);
    this.#bytes = larger;
  }
}

/** Throws a RangeError for bytes that no Writer has written. Returned bytes are views. */
export class Reader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isDone(): boolean {
    return this.#at === this.#bytes.length;
  }

  number(): number {
    let value = 0;
    for (let scale = 1; !this.isDone; scale *= 128) {
      const byte = this.#bytes[this.#at++] as number;
      value += (byte % 128) * scale;
      if (!Number.isSafeInteger(value)) break;
      if (byte < 128) return value;
    }
    throw new RangeError('a number is cut off or too large');
  }

  text(): string {
    const bytes = this.bytes();
    let text = '';
    for (let at = 0; at < bytes.length; at += TEXT_STEP) {
      const piece = bytes.length > TEXT_STEP ? bytes.subarray(at, at + TEXT_STEP) : bytes;
      text += Reflect.apply(String.fromCharCode, undefined, piece);
    }
    return text;
  }

  bytes(): Uint8Array {
    const length = this.number();
    if (length > this.#bytes.length - this.#at) throw new RangeError('a string is cut off');
    this.#at += length;
    return length === 0 ? NO_BYTES : this.#bytes.subarray(this.#at - length, this.#at);
  }

  rest(): Uint8Array {
    return this.isDone ? NO_BYTES : this.#bytes.subarray(this.#at);
  }
}
