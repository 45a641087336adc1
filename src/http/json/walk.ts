/**
 * A validating JSON tokenizer (RFC 8259) that reports to a visitor. It does not recurse and yields regularly, so a
 * document of any size or depth does not block other clients.
 */
import { isUtf8 } from 'node:buffer';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { Problem } from '../problem.js';
import { Nesting } from './nesting.js';

/** Receives tokens as byte offsets. */
export interface Visitor {
  readonly open: (at: number, isObject: boolean) => void;
  readonly close: (at: number) => void;
  /** Part of a string or member name, without quotes. Never splits a UTF-8 sequence or an escape. */
  readonly chunk?: (start: number, end: number, hasEscapes: boolean) => void;
  readonly name: (start: number, end: number) => void;
  readonly string: (start: number, end: number) => void;
  /** A number, true, false or null. */
  readonly scalar: (start: number, end: number) => void;
}

/** Work done between yields. */
const CHUNK = 4 * 1024;
const TOKENS = 256;
const UTF8_CHUNK = 256 * 1024;

const [TAB, LINE_END, RETURN, SPACE, QUOTE, BACKSLASH] = [0x09, 0x0a, 0x0d, 0x20, 0x22, 0x5c];
const [COMMA, COLON, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT, U] = [0x2c, 0x3a, 0x5b, 0x5d, 0x7b, 0x7d, 0x75];
const BOM = Buffer.from('\ufeff');
const SCALAR = /^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?|true|false|null)$/;
/** Valid characters after a backslash, other than u. */
const ESCAPES: ReadonlySet<number> = new Set(Buffer.from('"\\/bfnrt'));

const HEXADECIMAL = /^[\da-f]{4}$/i;
const [ZERO, NINE] = [0x30, 0x39];

/** Parser states: the token expected next. */
const [VALUE, FIRST_VALUE, NAME, FIRST_NAME, AFTER_NAME, AFTER_VALUE] = [0, 1, 2, 3, 4, 5];

/** Strips a byte-order mark, which parsers may ignore (RFC 8259, 8.1). */
export function withoutBom(bytes: Buffer): Buffer {
  return bytes.subarray(0, BOM.length).equals(BOM) ? bytes.subarray(BOM.length) : bytes;
}

/** By byte: 1 if it stands for itself in a string. */
const IS_PLAIN = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte >= SPACE && byte !== QUOTE && byte !== BACKSLASH),
);

/** The offset of the first byte from `at` on that is not plain, or else the limit or the end. */
function plainEnd(bytes: Buffer, at: number, limit: number): number {
  const end = Math.min(limit, bytes.length);
  const isPlain = IS_PLAIN;
  while (at < end && isPlain[bytes[at] as number] === 1) at++;
  return at;
}

class Walk {
  readonly #bytes: Buffer;
  readonly #visitor: Visitor | undefined;
  #at: number;
  #next = VALUE;
  readonly #open = new Nesting();
  hasLoneSurrogates = false;
  /** Offset at which a low surrogate must start, or -1. */
  #lowSurrogateAt = -1;

  constructor(bytes: Buffer, visitor: Visitor | undefined) {
    this.#bytes = bytes;
    this.#visitor = visitor;
    this.#at = bytes.length - withoutBom(bytes).length;
  }

  *all(): Steps<void> {
    for (let tokens = 1, yieldAt = CHUNK; ; tokens++) {
      if (tokens % TOKENS === 0 || this.#at >= yieldAt) {
        yieldAt = this.#at + CHUNK;
        yield;
      }
      let byte = this.#bytes[this.#at];
      if (byte === undefined || byte <= SPACE) byte = yield* this.#skipSpaces();
      if (this.#next === AFTER_VALUE && this.#open.depth === 0) {
        if (byte === undefined) return;
        throw this.#unexpected();
      }
      const start = this.#at;
      if (this.#consume(byte)) continue;
      if (!this.#shortString()) yield* this.#string();
      this.#endString(start);
    }
  }

  /** Consumes the token that starts with `byte`. Returns false for a string or name, which the caller consumes. */
  #consume(byte: number | undefined): boolean {
    const next = this.#next;
    if (next === AFTER_VALUE) this.#afterValue(byte);
    else if (next === AFTER_NAME) {
      if (byte !== COLON) throw this.#unexpected();
      this.#next = VALUE;
      this.#at++;
    } else if (byte === QUOTE) return false;
    else if (this.#isEnd(byte)) this.#close();
    else if (next === NAME || next === FIRST_NAME) throw this.#unexpected();
    else if (byte === OPEN_OBJECT || byte === OPEN_LIST) this.#begin(byte === OPEN_OBJECT);
    else this.#scalar();
    return true;
  }

  #begin(isObject: boolean): void {
    this.#visitor?.open(this.#at, isObject);
    this.#open.push(isObject);
    this.#next = isObject ? FIRST_NAME : FIRST_VALUE;
    this.#at++;
  }

  #endString(start: number): void {
    const isName = this.#next === NAME || this.#next === FIRST_NAME;
    if (isName) this.#visitor?.name(start, this.#at);
    else this.#visitor?.string(start, this.#at);
    this.#next = isName ? AFTER_NAME : AFTER_VALUE;
  }

  /** Consumes the comma or closing bracket after a value. */
  #afterValue(byte: number | undefined): void {
    const isObject = this.#open.isInObject;
    if (byte === COMMA) {
      this.#next = isObject ? NAME : VALUE;
      this.#at++;
    } else if (byte === (isObject ? CLOSE_OBJECT : CLOSE_LIST)) this.#close();
    else throw this.#unexpected();
  }

  /** Whether `byte` closes an empty object or array. */
  #isEnd(byte: number | undefined): boolean {
    return byte === CLOSE_OBJECT ? this.#next === FIRST_NAME : byte === CLOSE_LIST && this.#next === FIRST_VALUE;
  }

  #close(): void {
    this.#visitor?.close(this.#at);
    this.#open.pop();
    this.#next = AFTER_VALUE;
    this.#at++;
  }

  /** Returns the next non-whitespace byte. */
  *#skipSpaces(): Steps<number | undefined> {
    const bytes = this.#bytes;
    for (let limit = this.#at + CHUNK; ; limit += CHUNK) {
      for (; this.#at < limit; this.#at++) {
        const byte = bytes[this.#at];
        if (byte !== SPACE && byte !== LINE_END && byte !== RETURN && byte !== TAB) return byte;
      }
      yield;
    }
  }

  /** Fast path: consumes a short string without escapes. Otherwise returns false and does not advance. */
  #shortString(): boolean {
    const bytes = this.#bytes;
    const start = this.#at + 1;
    const at = plainEnd(bytes, start, start + CHUNK);
    if (bytes[at] !== QUOTE) return false;
    if (at !== start) this.#visitor?.chunk?.(start, at, false);
    this.#at = at + 1;
    return true;
  }

  /** Consumes any string, chunk by chunk. */
  *#string(): Steps<void> {
    const bytes = this.#bytes;
    let at = this.#at + 1;
    for (;;) {
      const start = at;
      const hasEscapes = this.#chunk(start);
      at = this.#at;
      const isEnd = bytes[at] === QUOTE;
      // Do not split a UTF-8 sequence.
      if (!isEnd) while (((bytes[at] as number) & 0xc0) === 0x80) at--;
      if (at !== start) this.#visitor?.chunk?.(start, at, hasEscapes);
      if (isEnd) break;
      yield;
    }
    this.#endSurrogatePair(-1);
    this.#at = at + 1;
  }

  /** Advances to the closing quote, or by one chunk. Returns whether it passed an escape. */
  #chunk(start: number): boolean {
    const bytes = this.#bytes;
    const limit = start + CHUNK;
    let hasEscapes = false;
    for (this.#at = plainEnd(bytes, start, limit); this.#at < limit; this.#at = plainEnd(bytes, this.#at, limit)) {
      const byte = bytes[this.#at];
      if (byte === QUOTE) break;
      if (byte !== BACKSLASH) throw this.#unexpected();
      this.#escape();
      hasEscapes = true;
    }
    return hasEscapes;
  }

  /** Consumes an escape sequence. */
  #escape(): void {
    const at = this.#at;
    const kind = this.#bytes[at + 1] as number;
    if (kind !== U) {
      if (!ESCAPES.has(kind)) throw this.#unexpected();
      this.#endSurrogatePair(-1);
      this.#at = at + 2;
      return;
    }
    const digits = this.#bytes.toString('latin1', at + 2, at + 6);
    if (!HEXADECIMAL.test(digits)) throw this.#unexpected();
    const code = Number.parseInt(digits, 16);
    const isSecond = code >= 0xdc00 && code < 0xe000;
    if (isSecond && this.#lowSurrogateAt !== at) this.hasLoneSurrogates = true;
    this.#endSurrogatePair(isSecond ? at : -1);
    this.#at = at + 6;
    if (code >= 0xd800 && code < 0xdc00) this.#lowSurrogateAt = this.#at;
  }

  /** Checks that an expected low surrogate was found. `at` is its offset, or -1 if there is none. */
  #endSurrogatePair(at: number): void {
    if (this.#lowSurrogateAt !== -1 && this.#lowSurrogateAt !== at) this.hasLoneSurrogates = true;
    this.#lowSurrogateAt = -1;
  }

  #scalar(): void {
    const bytes = this.#bytes;
    const start = this.#at;
    let at = start;
    let isDigits = bytes[at] !== ZERO;
    for (let byte = bytes[at]; byte !== undefined && byte > SPACE; byte = bytes[++at]) {
      if (byte === COMMA || byte === CLOSE_LIST || byte === CLOSE_OBJECT) break;
      if (byte < ZERO || byte > NINE) isDigits = false;
    }
    if ((at === start || !isDigits) && !SCALAR.test(bytes.toString('latin1', start, at))) throw this.#unexpected();
    this.#visitor?.scalar(start, at);
    this.#next = AFTER_VALUE;
    this.#at = at;
  }

  #unexpected(): Problem {
    const [first] = this.#bytes.toString('utf8', this.#at, this.#at + 4);
    const what = first === undefined ? 'it ends too early' : `unexpected ${JSON.stringify(first)} at byte ${this.#at}`;
    return new Problem(400, `the body is no JSON: ${what}`);
  }
}

/** Throws a Problem on invalid JSON. Reports lone surrogates (`\ud800`), which have no UTF-8 encoding. */
export function* walkJson(bytes: Buffer, visitor?: Visitor): Steps<{ readonly hasLoneSurrogates: boolean }> {
  if (!(yield* isText(bytes))) throw new Problem(400, 'the body is no JSON: it is no UTF-8');
  const walk = new Walk(bytes, visitor);
  yield* walk.all();
  return walk;
}

/** Whether the bytes are valid UTF-8. */
export function* isText(bytes: Buffer): Steps<boolean> {
  for (let at = 0; at < bytes.length;) {
    let end = Math.min(at + UTF8_CHUNK, bytes.length);
    if (end !== bytes.length) for (let i = 0; i < 3 && ((bytes[end] as number) & 0xc0) === 0x80; i++) end--;
    if (!isUtf8(bytes.subarray(at, end))) return false;
    at = end;
    yield;
  }
  return true;
}
