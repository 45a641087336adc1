/** Text as a number, by the rules of C's strtod and strtoul, which Lua 5.1 uses. The time is linear in the length. */
import { POWERS_OF_TEN, scaleByTwo } from './powers.js';

const DECIMAL = /(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?/iy;
const HEXADECIMAL = /0x(?=\.?[\da-f])([\da-f]*)\.?([\da-f]*)(?:p([+-]?\d+))?/iy;
const INFINITY = /inf(?:inity)?/iy;
const NOT_A_NUMBER = /nan(?:\(\w*\))?/iy;
const MAX_UNSIGNED = 0xffff_ffff_ffff_ffffn;
const [PLUS, MINUS, POINT, ZERO, NINE, LOWER_E, LOWER_X] = [43, 45, 46, 48, 57, 101, 120];

/** The second result of scanNumber: the index after the number, or its start if there is no number. */
export const scanned = { end: 0 };

/** `tonumber(text)`: also the rule for numerals and for strings in arithmetic. */
export function stringToNumber(text: string): number | undefined {
  const start = skipSpace(text, 0);
  const value = scanNumber(text, start);
  return scanned.end > start && endsAt(text, scanned.end) ? value : undefined;
}

/** `tonumber(text, base)` for a base other than 10. The result is an unsigned 64-bit integer: negative ones wrap. */
export function stringToNumberInBase(text: string, base: number): number | undefined {
  let at = skipSpace(text, 0);
  const sign = byteAt(text, at);
  if (sign === MINUS || sign === PLUS) at++;
  if (base === 16 && byteAt(text, at) === ZERO && (byteAt(text, at + 1) | 32) === LOWER_X) at += 2;
  const start = at;
  let value = 0;
  for (; digitValue(byteAt(text, at)) < base; at++) value = value * base + digitValue(byteAt(text, at));
  if (at === start || !endsAt(text, at)) return undefined;
  if (value <= Number.MAX_SAFE_INTEGER && sign !== MINUS) return value;
  if (value > 1e20) return Number(MAX_UNSIGNED);
  let exact = 0n;
  for (let i = Math.max(start, at - 70); i < at; i++)
    exact = exact * BigInt(base) + BigInt(digitValue(byteAt(text, i)));
  return Number(exact > MAX_UNSIGNED ? MAX_UNSIGNED : BigInt.asUintN(64, sign === MINUS ? -exact : exact));
}

/** The value of a digit or a letter; 36 for any other byte. */
export function digitValue(byte: number): number {
  if (byte >= ZERO && byte <= NINE) return byte - ZERO;
  const letter = (byte | 32) - 97;
  return letter >= 0 && letter < 26 ? letter + 10 : 36;
}

/** 0 past the end, as in a C string. */
export function byteAt(text: string, at: number): number {
  return at < text.length ? text.charCodeAt(at) : 0;
}

/** Reads the longest number that begins at `start`, and sets `scanned.end`. */
export function scanNumber(text: string, start: number): number {
  const sign = byteAt(text, start);
  const first = sign === MINUS || sign === PLUS ? start + 1 : start;
  let at = first;
  let point = -1;
  let value = 0;
  let byte = byteAt(text, at);
  for (; ; byte = byteAt(text, ++at)) {
    if (byte >= ZERO && byte <= NINE) value = value * 10 + (byte - ZERO);
    else if (byte === POINT && point < 0) point = at;
    else break;
  }
  const digits = at - first - (point < 0 ? 0 : 1);
  if (digits > 0 && digits <= 15 && (byte | 32) !== LOWER_E && (byte | 32) !== LOWER_X) {
    // Both operands are exact, so the quotient is correctly rounded.
    if (point >= 0) value /= POWERS_OF_TEN[at - point - 1] as number;
    scanned.end = at;
  } else {
    scanned.end = start;
    value = scanUnsigned(text, first);
  }
  return sign === MINUS ? -value : value;
}

function scanUnsigned(text: string, at: number): number {
  const hex = take(HEXADECIMAL, text, at);
  if (hex) return hexadecimalValue(hex[1] as string, hex[2] as string, Number(hex[3] ?? 0));
  const decimal = take(DECIMAL, text, at);
  if (decimal) return Number(decimal[0]);
  if (take(INFINITY, text, at)) return Infinity;
  return take(NOT_A_NUMBER, text, at) ? NaN : 0;
}

function take(form: RegExp, text: string, at: number): RegExpExecArray | null {
  form.lastIndex = at;
  const found = form.exec(text);
  if (found) scanned.end = form.lastIndex;
  return found;
}

function hexadecimalValue(whole: string, fraction: string, exponent: number): number {
  const digits = (whole + fraction).replace(/^0+/, '');
  // Of the digits beyond the 16th, rounding only needs to know whether all are zero.
  const kept = digits.slice(0, 16) + (/[^0]/.test(digits.slice(16)) ? '1' : '0');
  const scale = exponent + 4 * (digits.length - kept.length - fraction.length);
  const mantissa = BigInt(`0x${kept}`);
  const value = scaleByTwo(Number(mantissa), scale);
  if (value > 2.2250738585072014e-308 || scale >= -1074 || scale < -1200) return value;
  // A subnormal has fewer than 53 bits: round to those directly, not twice.
  const lost = BigInt(-1074 - scale);
  return Number((mantissa + (1n << (lost - 1n)) - 1n + ((mantissa >> lost) & 1n)) >> lost) * Number.MIN_VALUE;
}

function skipSpace(text: string, start: number): number {
  let at = start;
  for (let byte = byteAt(text, at); byte === 32 || (byte >= 9 && byte <= 13);) byte = byteAt(text, ++at);
  return at;
}

function endsAt(text: string, at: number): boolean {
  return at === text.length || byteAt(text, skipSpace(text, at)) === 0;
}
