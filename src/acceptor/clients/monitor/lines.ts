/** Writes MONITOR's lines, such as `+1700000000.000123 [0 127.0.0.1:50000] "set" "key" "a\n"`, into a reused buffer. */

/** Limits of one line, which bound the time that it takes: words, bytes of a word, and bytes of all words. */
export const WORDS_MAX = 1024;
const WORD_BYTES_MAX = 4096;
const LINE_BYTES_MAX = 16 * 1024;
/** More than the longest line, in which every byte takes four. */
const LINE_SPACE = 6 * LINE_BYTES_MAX;
const FULL_BYTES = 64 * 1024;

const [SPACE, QUOTE, CR, LF] = [0x20, 0x22, 0x0d, 0x0a];
const NAMED: Readonly<Record<number, string>> = { 7: 'a', 8: 'b', 9: 't', 10: 'n', 13: 'r', 34: '"', 92: '\\' };
const ESCAPES = Array.from({ length: 256 }, (_, byte) => {
  if (NAMED[byte] !== undefined) return `\\${NAMED[byte]}`;
  return byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`;
});
/** By byte: its text as a little-endian word, and the text's length. */
const ESCAPE_WORDS = Int32Array.from(ESCAPES, (text) => Buffer.from(text.padEnd(4)).readInt32LE());
const ESCAPE_LENGTHS = Uint8Array.from(ESCAPES, (text) => text.length);

export class MonitorLines {
  readonly #bytes = Buffer.allocUnsafeSlow(FULL_BYTES + LINE_SPACE);
  readonly #view = new DataView(this.#bytes.buffer);
  #end = 0;
  #wordsLeft = 0;
  #bytesLeft = 0;

  /** If so, `take` must be called before the next line. */
  get isFull(): boolean {
    return this.#end >= FULL_BYTES;
  }

  /** Whether the current line takes another word. */
  get hasRoom(): boolean {
    return this.#wordsLeft > 0 && this.#bytesLeft > 0;
  }

  /** `head` is a result of `lineHead`. */
  begin(head: Uint8Array): void {
    this.#bytes.set(head, this.#end);
    this.#end += head.length;
    this.#wordsLeft = WORDS_MAX;
    this.#bytesLeft = LINE_BYTES_MAX;
  }

  /** Adds a word of `length` bytes, of which the first `available` are at `start`. */
  word(from: Uint8Array, start = 0, length: number = from.length, available: number = length): void {
    const shown = Math.min(available, WORD_BYTES_MAX, this.#bytesLeft);
    const view = this.#view;
    let end = this.#end;
    this.#bytes[end++] = SPACE;
    this.#bytes[end++] = QUOTE;
    for (let i = start; i < start + shown; i++) {
      const byte = from[i] as number;
      view.setInt32(end, ESCAPE_WORDS[byte] as number, true);
      end += ESCAPE_LENGTHS[byte] as number;
    }
    if (shown < length) end += this.#bytes.write(`... (${length - shown} more bytes)`, end);
    this.#bytes[end++] = QUOTE;
    this.#end = end;
    this.#wordsLeft--;
    this.#bytesLeft -= shown;
  }

  /** `missing` counts the words that were left out. */
  end(missing: number): void {
    if (missing !== 0) this.#end += this.#bytes.write(` "... (${missing} more arguments)"`, this.#end);
    this.#bytes[this.#end++] = CR;
    this.#bytes[this.#end++] = LF;
  }

  /** Removes and returns the finished lines. */
  take(): Buffer {
    const lines = Buffer.from(this.#bytes.subarray(0, this.#end));
    this.#end = 0;
    return lines;
  }
}

/** `time` is in Unix milliseconds. */
export function lineHead(time: number, database: number, address: string): Buffer {
  return Buffer.from(`+${(time / 1000).toFixed(6)} [${database} ${address}]`, 'latin1');
}
