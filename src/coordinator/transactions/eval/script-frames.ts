/**
 * Reads the arguments of EVAL, EVALSHA and FCALL from their frames. Each call into Node.js for a string costs as much as
 * six substrings, so a range of frames becomes one string.
 */
import { ARG_EXTERNAL, FRAME_ARGC, FRAME_HEADER, FRAME_SIZE } from '../../../engine/layout/batch.js';
import { bufferOver } from '../../../shards/wasm/buffer-over.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { textAt } from '../runner/convert/text.js';

const ARGS_MAX = 1024;
const NONE: readonly string[] = [];

export class ScriptFrames {
  /** The keys and the other arguments of the frame that was read last. */
  keys = NONE;
  args = NONE;
  readonly #engine: Engine;
  #bytes!: Buffer;
  /** The memory from `#textStart` on. */
  #text = '';
  #textStart = 0;
  /** The address of the next argument. */
  #at = 0;

  constructor(engine: Engine) {
    this.#engine = engine;
    engine.follow(() => {
      this.#bytes = bufferOver(engine.bytes);
    });
  }

  endOf(frame: number): number {
    return frame + this.#word(frame + FRAME_SIZE);
  }

  /** The length of the source, digest or function name. Negative if that is too long to be in the frame. */
  nameLength(frame: number): number {
    const length = this.#word(frame + FRAME_HEADER);
    return (length & ARG_EXTERNAL) === 0 ? length : -1;
  }

  nameOf(frame: number): string {
    return textAt(this.#bytes, frame + FRAME_HEADER + 4, this.nameLength(frame));
  }

  /** Prepares for reading the frames from `first` to `end`. Returns false if the first is unusual. */
  open(first: number, end: number): boolean {
    if (this.nameLength(first) < 0 || this.#word(first + FRAME_ARGC) > 2 + ARGS_MAX) return false;
    this.#textStart = this.#afterName(first);
    this.#text = textAt(this.#bytes, this.#textStart, end - this.#textStart);
    return true;
  }

  close(): void {
    this.#text = '';
    this.keys = NONE;
    this.args = NONE;
  }

  /** Sets `keys` and `args`. Returns false if the number of keys is unusual, or an argument is not in the frame. */
  read(frame: number): boolean {
    const count = this.#word(frame + FRAME_ARGC) - 2;
    const keyCount = this.#readCount(this.#afterName(frame));
    if (keyCount < 0 || keyCount > count) return false;
    const keys = this.#readStrings(keyCount);
    const args = keys && this.#readStrings(count - keyCount);
    this.keys = keys ?? NONE;
    this.args = args ?? NONE;
    return args !== undefined;
  }

  #word(at: number): number {
    return this.#engine.wordAt(at);
  }

  #afterName(frame: number): number {
    return frame + FRAME_HEADER + ((this.#word(frame + FRAME_HEADER) + 7) & ~3);
  }

  /** Returns -1 unless the argument is a small number in its usual form. */
  #readCount(at: number): number {
    const length = this.#word(at);
    if (length < 1 || length > 4) return -1;
    this.#at = at + 8;
    const digits = this.#word(at + 4);
    let count = 0;
    for (let i = 0; i < length; i++) {
      const digit = ((digits >>> (8 * i)) & 0xff) - 0x30;
      if (digit < 0 || digit > 9 || (i !== 0 && count === 0)) return -1;
      count = 10 * count + digit;
    }
    return count;
  }

  #readStrings(count: number): readonly string[] | undefined {
    let strings: string[] | undefined;
    let at = this.#at;
    for (let i = 0; i < count; i++) {
      const length = this.#word(at);
      if ((length & ARG_EXTERNAL) !== 0) return undefined;
      const start = at + 4 - this.#textStart;
      const text = this.#text.substring(start, start + length);
      // The first `push` would allocate 17 elements.
      if (strings === undefined) strings = [text];
      else strings.push(text);
      at += (length + 7) & ~3;
    }
    this.#at = at;
    return strings ?? NONE;
  }
}
