/**
 * The buffer in which all plain responses are put together. It still has the previous head, and most lines of the next
 * are the same and in the same place. So only the others are written, and no string is built.
 */
import { assert } from '../../base/assert.js';

/** A response's head repeats at most a request's head, percent-encoded, so it always fits. */
const BYTES = 32 * 1024;

export class Output {
  readonly #memory = new ArrayBuffer(BYTES);
  readonly #bytes = new Uint8Array(this.#memory);
  /** The first `#known` lines are in the buffer. */
  readonly #lines: { name: string; value: string; start: number }[] = [];
  #known = 0;
  #count = 0;
  #length = 0;

  /** Adds a header, or without a name any line. Both are ASCII. */
  line(name: string, value: string): void {
    const start = this.#length;
    const index = this.#count++;
    const old = index < this.#known ? this.#lines[index] : undefined;
    const valueAt = name === '' ? start : start + name.length + 2;
    this.#length = valueAt + value.length + 2;
    if (old?.start === start && old.name === name && old.value === value) return;
    this.#lines[index] = { name, value, start };
    if (name !== '') this.#put(': ', this.#put(name, start));
    this.#put('\r\n', this.#put(value, valueAt));
  }

  #put(text: string, at: number): number {
    const bytes = this.#bytes;
    for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i);
    return at + text.length;
  }

  /** Adds the body if it fits, which saves a system call. */
  join(body: Buffer): boolean {
    if (this.#length + body.length > BYTES) return false;
    this.#bytes.set(body, this.#length);
    this.#length += body.length;
    return true;
  }

  /** Ends the response. Its bytes are valid until the next begins. */
  take(): Uint8Array {
    const length = this.#length;
    this.#known = this.#count;
    this.#count = 0;
    this.#length = 0;
    assert(length <= BYTES, 'the head of a response fits its buffer');
    return new Uint8Array(this.#memory, 0, length);
  }
}
