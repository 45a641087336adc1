/** Assembles JSON from source fragments into a fixed buffer, without whitespace. */
import { Problem } from '../problem.js';

const [COMMA, COLON] = [0x2c, 0x3a];
/** Up to this length, a byte loop is faster than Buffer.copy. */
const SHORT = 24;

export class JsonWriter {
  readonly bytes: Buffer;
  length = 0;
  #needsComma = false;

  /** `size` is the capacity in bytes. */
  constructor(size: number) {
    this.bytes = Buffer.allocUnsafeSlow(size);
  }

  /** `bracket` is the byte `{` or `[`. */
  open(bracket: number): void {
    this.#separate();
    this.#put(bracket);
    this.#needsComma = false;
  }

  close(bracket: number): void {
    this.#put(bracket);
    this.#needsComma = true;
  }

  /** Copies a quoted member name and adds the colon. */
  name(from: Buffer, start: number, end: number): void {
    this.#separate();
    this.#copy(from, start, end);
    this.#put(COLON);
    this.#needsComma = false;
  }

  /** Copies a value, or a run of members, verbatim. */
  value(from: Buffer, start: number, end: number): void {
    this.#separate();
    this.#copy(from, start, end);
    this.#needsComma = true;
  }

  /** The length and comma state, packed into one number to avoid an allocation per member. */
  get checkpoint(): number {
    return 2 * this.length + (this.#needsComma ? 1 : 0);
  }

  /** Discards everything written since the checkpoint. */
  rewind(checkpoint: number): void {
    this.length = Math.floor(checkpoint / 2);
    this.#needsComma = checkpoint % 2 === 1;
  }

  #separate(): void {
    if (this.#needsComma) this.#put(COMMA);
  }

  #put(byte: number): void {
    if (this.length === this.bytes.length) throw tooLong();
    this.bytes[this.length++] = byte;
  }

  #copy(from: Buffer, start: number, end: number): void {
    if (this.length + end - start > this.bytes.length) throw tooLong();
    if (end - start > SHORT) from.copy(this.bytes, this.length, start, end);
    else for (let at = start, to = this.length; at < end; at++) this.bytes[to++] = from[at] as number;
    this.length += end - start;
  }
}

/** Only many duplicate members can overflow the buffer. */
function tooLong(): Problem {
  return new Problem(409, 'the document has the same members too often');
}
