/** Encodes requests as RESP. Small ones are packed into chunks; long arguments are passed on without copying. */

/** A word of a request. Numbers are written in decimal. */
export type Word = string | number | bigint | Uint8Array;

const CHUNK_BYTES = 16 * 1024;
/** Longer arguments are not copied. */
const COPY_MAX = 8 * 1024;
/** Upper bound for a length line: CRLF, type byte, digits, CRLF. */
const LENGTH_LINE = 24;
/** A loop copies this many characters sooner than a call into Node.js. */
const SHORT_MAX = 24;

function isShortAscii(text: string): boolean {
  if (text.length > SHORT_MAX) return false;
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 0x7f) return false;
  return true;
}

export class RequestWriter {
  readonly #write: (bytes: Uint8Array) => void;
  #chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  /** The range of the chunk that is written but not yet flushed. */
  #from = 0;
  #to = 0;

  /** `write` receives the chunks and may keep them. */
  constructor(write: (bytes: Uint8Array) => void) {
    this.#write = write;
  }

  add(words: readonly Word[]): void {
    this.begin(words.length);
    for (const word of words) this.word(word);
  }

  /** Starts a request. Call `word` for each of its words. */
  begin(words: number): void {
    this.#line('*', words);
  }

  word(word: Word): void {
    if (typeof word === 'object') this.#bytes(word);
    else this.#text(typeof word === 'string' ? word : String(word));
  }

  #line(mark: string, count: number): void {
    this.#reserve(LENGTH_LINE);
    this.#ascii(mark);
    this.#ascii(`${count}`);
    this.#endLine();
  }

  #ascii(text: string): void {
    const chunk = this.#chunk;
    const at = this.#to;
    for (let i = 0; i < text.length; i++) chunk[at + i] = text.charCodeAt(i);
    this.#to = at + text.length;
  }

  #text(text: string): void {
    // A UTF-16 code unit takes at most three bytes in UTF-8.
    if (text.length * 3 > COPY_MAX) {
      this.#bytes(Buffer.from(text));
      return;
    }
    const isShort = isShortAscii(text);
    const length = isShort ? text.length : Buffer.byteLength(text);
    this.#line('$', length);
    this.#reserve(length + 2);
    if (isShort) this.#ascii(text);
    else this.#to += this.#chunk.write(text, this.#to);
    this.#endLine();
  }

  #bytes(bytes: Uint8Array): void {
    this.#line('$', bytes.byteLength);
    if (bytes.byteLength > COPY_MAX) {
      this.flush();
      this.#write(bytes);
      this.#reserve(2);
    } else {
      this.#reserve(bytes.byteLength + 2);
      this.#chunk.set(bytes, this.#to);
      this.#to += bytes.byteLength;
    }
    this.#endLine();
  }

  #endLine(): void {
    this.#chunk[this.#to++] = 0x0d;
    this.#chunk[this.#to++] = 0x0a;
  }

  #reserve(bytes: number): void {
    if (this.#to + bytes <= CHUNK_BYTES) return;
    this.flush();
    this.#chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    this.#from = 0;
    this.#to = 0;
  }

  flush(): void {
    if (this.#to === this.#from) return;
    this.#write(this.#chunk.subarray(this.#from, this.#to));
    this.#from = this.#to;
  }
}
