/** Reads the tokens of JSON as cjson does: numbers by C's rules, any byte in strings, and a zero byte as the end. */
import { byteAt, digitValue, scanNumber, scanned } from '../../number/parse.js';
import { raise } from '../../runtime/errors.js';
import { step } from '../../runtime/meter.js';
import type { LuaValue } from '../../runtime/table.js';
import { typeName } from '../../runtime/values.js';
import { bytesOf } from '../buffer.js';
import { beginOutput, endOutput, writeByte, writeRange } from '../output.js';
import { substring } from '../text.js';
import {
  BACKSLASH,
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COLON,
  COMMA,
  ESCAPE_LETTERS,
  ESCAPED_CHARACTERS,
  LONG_STRING,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
} from './bytes.js';
import { JSON_NULL, type Settings } from './settings.js';

const PUNCTUATION: Readonly<Record<number, string>> = {
  0: 'T_END',
  [OPEN_OBJECT]: 'T_OBJ_BEGIN',
  [CLOSE_OBJECT]: 'T_OBJ_END',
  [OPEN_ARRAY]: 'T_ARR_BEGIN',
  [CLOSE_ARRAY]: 'T_ARR_END',
  [COLON]: 'T_COLON',
  [COMMA]: 'T_COMMA',
};
const PLAIN_BYTES = /[^"\\\0]*/y;
/** How a number begins that C accepts and JSON does not. */
const INVALID_NUMBER = /\+|-?(?:0[x\d]|inf|nan)/iy;

/** The parameter `expected` names what the grammar wants, for error messages. */
export class Scanner {
  declare readonly text: string;
  declare readonly bytes: Uint8Array;
  declare readonly settings: Settings;
  declare at: number;

  constructor(text: string, settings: Settings) {
    this.text = text;
    this.bytes = bytesOf(text);
    this.settings = settings;
    this.at = 0;
  }

  /** Skips white space and returns the next byte. */
  peek(): number {
    for (; ; this.at++) {
      const byte = this.bytes[this.at] as number;
      if (byte > 32 || (byte !== 32 && byte !== 10 && byte !== 9 && byte !== 13)) return byte;
    }
  }

  /** Consumes the next token if it is this byte. */
  take(byte: number): boolean {
    if (this.peek() !== byte) return false;
    this.at++;
    return true;
  }

  /** Reads a token other than punctuation, which begins with `byte`. */
  scalar(byte: number, expected: string): LuaValue {
    if (byte === QUOTE) return this.string(expected);
    const { decodeInvalidNumbers } = this.settings;
    if ((byte >= 0x30 && byte <= 0x39) || byte === 0x2d) {
      if (!decodeInvalidNumbers && this.atInvalidNumber()) this.fail(expected, 'invalid number');
      return this.number(expected);
    }
    if (this.takeWord('true')) return true;
    if (this.takeWord('false')) return false;
    if (this.takeWord('null')) return JSON_NULL;
    if (decodeInvalidNumbers && this.atInvalidNumber()) return this.number(expected);
    return this.fail(expected, PUNCTUATION[byte] ?? 'invalid token');
  }

  /** Reads a string, from its opening quote. */
  string(expected: string): string {
    const { text, bytes } = this;
    const start = this.at + 1;
    this.at = endOfPlainBytes(text, bytes, start);
    return bytes[this.at] === QUOTE ? substring(text, start, this.at++) : this.escapedString(start, expected);
  }

  /** Reports the next token. */
  unexpected(expected: string): never {
    const byte = this.peek();
    const start = this.at;
    const value = this.scalar(byte, expected);
    this.at = start;
    this.fail(expected, value === JSON_NULL ? 'T_NULL' : `T_${typeName(value).toUpperCase()}`);
  }

  private fail(expected: string, found: string): never {
    raise(`Expected ${expected} but found ${found} at character ${this.at + 1}`);
  }

  private takeWord(word: string): boolean {
    for (let i = 0; i < word.length; i++) if (this.bytes[this.at + i] !== word.charCodeAt(i)) return false;
    this.at += word.length;
    return true;
  }

  private atInvalidNumber(): boolean {
    INVALID_NUMBER.lastIndex = this.at;
    return INVALID_NUMBER.test(this.text);
  }

  private number(expected: string): number {
    const value = scanNumber(this.text, this.at);
    if (scanned.end === this.at) this.fail(expected, 'invalid number');
    this.at = scanned.end;
    return value;
  }

  private escapedString(start: number, expected: string): string {
    const { text, bytes } = this;
    beginOutput();
    writeRange(text, start, this.at);
    for (let byte = bytes[this.at] as number; byte !== QUOTE; byte = bytes[this.at] as number) {
      if (byte === 0) this.fail(expected, 'unexpected end of string');
      if (byte === BACKSLASH) this.escape(expected);
      else {
        writeByte(byte);
        this.at++;
      }
    }
    this.at++;
    return endOutput();
  }

  private escape(expected: string): void {
    step(2);
    const letter = this.bytes[this.at + 1];
    for (let i = 0; i < ESCAPE_LETTERS.length; i++) {
      if (ESCAPE_LETTERS.charCodeAt(i) !== letter) continue;
      writeByte(ESCAPED_CHARACTERS.charCodeAt(i));
      this.at += 2;
      return;
    }
    if (this.text[this.at + 1] !== 'u') this.fail(expected, 'invalid escape code');
    const point = codePointAt(this.text, this.at);
    if (point < 0) this.fail(expected, 'invalid unicode escape code');
    writeUtf8(point);
    this.at += point > 0xffff ? 12 : 6;
  }
}

function endOfPlainBytes(text: string, bytes: Uint8Array, start: number): number {
  const stop = start + LONG_STRING;
  for (let at = start; at < stop; at++) {
    const byte = bytes[at];
    if (byte === QUOTE || byte === BACKSLASH || byte === 0) return at;
  }
  PLAIN_BYTES.lastIndex = stop;
  PLAIN_BYTES.test(text);
  return PLAIN_BYTES.lastIndex;
}

/** The value of `\uXXXX` or of a surrogate pair, or -1. */
function codePointAt(text: string, at: number): number {
  const high = codeUnitAt(text, at);
  if (high < 0xd800 || high > 0xdfff) return high;
  const low = codeUnitAt(text, at + 6);
  return high < 0xdc00 && low >= 0xdc00 && low <= 0xdfff ? 0x10000 + (high - 0xd800) * 1024 + (low - 0xdc00) : -1;
}

function codeUnitAt(text: string, at: number): number {
  if (!text.startsWith('\\u', at)) return -1;
  let unit = 0;
  for (let i = at + 2; i < at + 6; i++) {
    const digit = digitValue(byteAt(text, i));
    if (digit > 15) return -1;
    unit = unit * 16 + digit;
  }
  return unit;
}

function writeUtf8(point: number): void {
  const trailing = Number(point > 0x7f) + Number(point > 0x7ff) + Number(point > 0xffff);
  writeByte(trailing === 0 ? point : (0xff80 >> trailing) | (point >> (6 * trailing)));
  for (let place = trailing - 1; place >= 0; place--) writeByte(0x80 | ((point >> (6 * place)) & 63));
}
