/**
 * Goes through a JSON text (RFC 8259), byte by byte and without recursion, and pauses now and then: others go on however long
 * it is and however deep. Whoever wants to know what it says is told piece by piece.
 */
import { isUtf8 } from 'node:buffer';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { Problem } from '../problem.js';
import { Nesting } from './nesting.js';

/** Is told what a text says, as offsets of its bytes. */
export interface Visitor {
  readonly open: (at: number, isObject: boolean) => void;
  readonly close: (at: number) => void;
  /** A part of a string or of a member's name, without its quotes; never a part of a character, or of what stands for one. */
  readonly piece?: (start: number, end: number, hasEscapes: boolean) => void;
  readonly name: (start: number, end: number) => void;
  readonly string: (start: number, end: number) => void;
  /** A number, true, false or null. */
  readonly scalar: (start: number, end: number) => void;
}

/** Longest piece, and what is looked at between two pauses. */
const PIECE = 16 * 1024;
const TOKENS = 256;
const UTF8_PIECE = 256 * 1024;

const [TAB, LINE_END, RETURN, SPACE, QUOTE, BACKSLASH] = [0x09, 0x0a, 0x0d, 0x20, 0x22, 0x5c];
const [COMMA, COLON, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT, U] = [0x2c, 0x3a, 0x5b, 0x5d, 0x7b, 0x7d, 0x75];
const MARK = Buffer.from('\ufeff');
const SCALAR = /^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?|true|false|null)$/;
/** What may stand behind a backslash, but for u. */
const ESCAPES: ReadonlySet<number> = new Set(Buffer.from('"\\/bfnrt'));

const HEXADECIMAL = /^[\da-f]{4}$/i;
const [ZERO, NINE] = [0x30, 0x39];

/** What may come next. */
const [VALUE, FIRST_VALUE, NAME, FIRST_NAME, BEHIND_NAME, BEHIND] = [0, 1, 2, 3, 4, 5];

/** JSON texts need no byte-order mark, and some have one (RFC 8259, 8.1). */
export function withoutMark(bytes: Buffer): Buffer {
  return bytes.subarray(0, MARK.length).equals(MARK) ? bytes.subarray(MARK.length) : bytes;
}

class Walk {
  readonly #bytes: Buffer;
  readonly #visitor: Visitor | undefined;
  #at: number;
  #next = VALUE;
  readonly #open = new Nesting();
  /** A string has half of a character (a lone surrogate) somewhere. */
  hasHalves = false;
  /** Where the second half of a character must begin; -1: nowhere. */
  #secondHalf = -1;

  constructor(bytes: Buffer, visitor: Visitor | undefined) {
    this.#bytes = bytes;
    this.#visitor = visitor;
    this.#at = bytes.length - withoutMark(bytes).length;
  }

  *all(): Steps<void> {
    for (let tokens = 1; ; tokens++) {
      if (tokens % TOKENS === 0) yield;
      let byte = this.#bytes[this.#at];
      if (byte === undefined || byte <= SPACE) byte = yield* this.#skipSpaces();
      if (this.#next === BEHIND && this.#open.depth === 0) {
        if (byte === undefined) return;
        throw this.#unexpected();
      }
      const start = this.#at;
      if (this.#take(byte)) continue;
      if (!this.#shortString()) yield* this.#string();
      this.#endString(start);
    }
  }

  /** Takes what begins with that byte; false: it is a string, or a name. */
  #take(byte: number | undefined): boolean {
    const next = this.#next;
    if (next === BEHIND) this.#goOn(byte);
    else if (next === BEHIND_NAME) {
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
    this.#next = isName ? BEHIND_NAME : BEHIND;
  }

  /** Behind a value. */
  #goOn(byte: number | undefined): void {
    const isObject = this.#open.isInObject;
    if (byte === COMMA) {
      this.#next = isObject ? NAME : VALUE;
      this.#at++;
    } else if (byte === (isObject ? CLOSE_OBJECT : CLOSE_LIST)) this.#close();
    else throw this.#unexpected();
  }

  /** Whether an object or a list has nothing in it. */
  #isEnd(byte: number | undefined): boolean {
    return byte === CLOSE_OBJECT ? this.#next === FIRST_NAME : byte === CLOSE_LIST && this.#next === FIRST_VALUE;
  }

  #close(): void {
    this.#visitor?.close(this.#at);
    this.#open.pop();
    this.#next = BEHIND;
    this.#at++;
  }

  /** The next byte that says something. */
  *#skipSpaces(): Steps<number | undefined> {
    const bytes = this.#bytes;
    for (let most = this.#at + PIECE; ; most += PIECE) {
      for (; this.#at < most; this.#at++) {
        const byte = bytes[this.#at];
        if (byte !== SPACE && byte !== LINE_END && byte !== RETURN && byte !== TAB) return byte;
      }
      yield;
    }
  }

  /** Goes behind the string that begins here, if that is short and has no escapes; false: it has not moved. */
  #shortString(): boolean {
    const bytes = this.#bytes;
    const start = this.#at + 1;
    const most = Math.min(start + PIECE, bytes.length);
    let at = start;
    for (; at < most; at++) {
      const byte = bytes[at] as number;
      if (byte === QUOTE) break;
      if (byte === BACKSLASH || byte < SPACE) return false;
    }
    if (at === most) return false;
    if (at !== start) this.#visitor?.piece?.(start, at, false);
    this.#at = at + 1;
    return true;
  }

  /** Goes behind the string that begins here. */
  *#string(): Steps<void> {
    const bytes = this.#bytes;
    let at = this.#at + 1;
    for (;;) {
      const start = at;
      const hasEscapes = this.#piece(start);
      at = this.#at;
      const isEnd = bytes[at] === QUOTE;
      // No piece ends within a character.
      if (!isEnd) while (((bytes[at] as number) & 0xc0) === 0x80) at--;
      if (at !== start) this.#visitor?.piece?.(start, at, hasEscapes);
      if (isEnd) break;
      yield;
    }
    this.#endHalf(-1);
    this.#at = at + 1;
  }

  /** Goes on to the end of a string, or as far as a piece may go; whether it has escapes. */
  #piece(start: number): boolean {
    const bytes = this.#bytes;
    const most = start + PIECE;
    let hasEscapes = false;
    for (this.#at = start; this.#at < most; ) {
      const byte = bytes[this.#at];
      if (byte === QUOTE) break;
      if (byte === undefined || byte < SPACE) throw this.#unexpected();
      if (byte === BACKSLASH) {
        this.#escape();
        hasEscapes = true;
      } else this.#at++;
    }
    return hasEscapes;
  }

  /** Goes behind what begins with a backslash. */
  #escape(): void {
    const at = this.#at;
    const kind = this.#bytes[at + 1] as number;
    if (kind !== U) {
      if (!ESCAPES.has(kind)) throw this.#unexpected();
      this.#endHalf(-1);
      this.#at = at + 2;
      return;
    }
    const digits = this.#bytes.toString('latin1', at + 2, at + 6);
    if (!HEXADECIMAL.test(digits)) throw this.#unexpected();
    const code = Number.parseInt(digits, 16);
    const isSecond = code >= 0xdc00 && code < 0xe000;
    if (isSecond && this.#secondHalf !== at) this.hasHalves = true;
    this.#endHalf(isSecond ? at : -1);
    this.#at = at + 6;
    if (code >= 0xd800 && code < 0xdc00) this.#secondHalf = this.#at;
  }

  /** The second half of a character is at `at`, or nowhere: one that was expected must be there. */
  #endHalf(at: number): void {
    if (this.#secondHalf !== -1 && this.#secondHalf !== at) this.hasHalves = true;
    this.#secondHalf = -1;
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
    this.#next = BEHIND;
    this.#at = at;
  }

  #unexpected(): Problem {
    const [first] = this.#bytes.toString('utf8', this.#at, this.#at + 4);
    const what = first === undefined ? 'it ends too early' : `unexpected ${JSON.stringify(first)} at byte ${this.#at}`;
    return new Problem(400, `the body is no JSON: ${what}`);
  }
}

/** Throws a Problem for what is no JSON text. Returns whether strings have halves of characters (`\ud800`), which have no bytes. */
export function* walkJson(bytes: Buffer, visitor?: Visitor): Steps<{ readonly hasHalves: boolean }> {
  yield* assertUtf8(bytes);
  const walk = new Walk(bytes, visitor);
  yield* walk.all();
  return walk;
}

function* assertUtf8(bytes: Buffer): Steps<void> {
  for (let at = 0; at < bytes.length; ) {
    let end = Math.min(at + UTF8_PIECE, bytes.length);
    if (end !== bytes.length) for (let i = 0; i < 3 && ((bytes[end] as number) & 0xc0) === 0x80; i++) end--;
    if (!isUtf8(bytes.subarray(at, end))) throw new Problem(400, 'the body is no JSON: it is no UTF-8');
    at = end;
    yield;
  }
}
