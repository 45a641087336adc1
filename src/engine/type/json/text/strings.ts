/** Converts between bytes and normalized strings. These escape only the quote, the backslash and control characters. */
import { Span, span, spanData, spanLength } from "../../../base/span";
import { DECODED_BYTE_COST, ESCAPE_COST } from "../../../layout/json";
import {
  append, appendByte, Buffer, charge, contentOf, fitsSlice, paceJob, setWorkDone, spend, WORK_TOKEN, workDone,
} from "../work";
import { BACKSLASH, byteAt, equalTo, isDigit, QUOTE, skipString, ZERO } from "./scan";

export const UNICODE_ESCAPE: u32 = 0x75;
export const NOT_ESCAPED: u32 = u32.MAX_VALUE;
/** The letters of the control characters 8 to 13, "btn fr". Character 11 has none. */
const CONTROL_LETTERS: u64 = 0x7266006e7462;

/** The letter that follows the backslash in a byte's escape. */
function escapeLetter(byte: u32): u32 {
  if (byte >= 0x20) return byte;
  const letter = byte - 8 < 6 ? <u32>(CONTROL_LETTERS >> <u64>((byte - 8) << 3)) & 0xff : 0;
  return letter != 0 ? letter : UNICODE_ESCAPE;
}

/** The byte that a backslash and this letter stand for in a normalized string, or NOT_ESCAPED. */
export function escapedByte(letter: u32): u32 {
  if (letter == QUOTE || letter == BACKSLASH) return letter;
  for (let byte: u32 = 8; byte < 14; byte++) if (byte != 11 && escapeLetter(byte) == letter) return byte;
  return NOT_ESCAPED;
}

/** 16 or more if it is no hexadecimal digit. */
export function hexValue(digit: u32): u32 {
  if (isDigit(digit)) return digit - ZERO;
  return (digit | 0x20) - 0x61 < 6 ? (digit | 0x20) - 0x57 : 16;
}

@inline
function needsEscape(byte: u32): bool {
  return byte < 0x20 || byte == QUOTE || byte == BACKSLASH;
}

/** Writes up to 6 bytes. Returns the end. */
export function writeEscaped(to: usize, byte: u32): usize {
  if (!needsEscape(byte)) {
    store<u8>(to, byte);
    return to + 1;
  }
  const letter = escapeLetter(byte);
  store<u16>(to, BACKSLASH | (letter << 8));
  if (letter != UNICODE_ESCAPE) return to + 2;
  const low = byte & 15;
  store<u32>(to, 0x00303030 | ((byte >> 4) << 16) | ((low + (low < 10 ? ZERO : 0x57)) << 24), 2);
  return to + 6;
}

export function appendQuoted(buffer: Buffer, bytes: Span): void {
  const end = spanData(bytes) + spanLength(bytes);
  let plain = spanData(bytes);
  appendByte(buffer, QUOTE);
  for (let at = plain; at < end; at++) {
    paceJob(1);
    if (!needsEscape(byteAt(at))) continue;
    spend(ESCAPE_COST);
    append(buffer, plain, at);
    append(buffer, WORK_TOKEN, writeEscaped(WORK_TOKEN, byteAt(at)));
    plain = at + 1;
  }
  append(buffer, plain, end);
  appendByte(buffer, QUOTE);
}

/** The first backslash from `at` on. If there is none before `end`, an address from `end` on. */
@inline
function findEscape(at: usize, end: usize): usize {
  for (; at < end; at += 16) {
    const found = i8x16.bitmask(equalTo(v128.load(at), BACKSLASH));
    if (found != 0) return at + ctz(found);
  }
  return at;
}

/** The bytes of a string. If it has escapes, they are put into `buffer`, in place of its content. */
export function decodeString(value: usize, buffer: Buffer): Span {
  const end = skipString(value) - 1;
  let plain = value + 1;
  buffer.length = 0;
  charge(<u32>(end - value) * DECODED_BYTE_COST);
  if (!fitsSlice(0)) return span(plain, 0);
  for (let at = findEscape(plain, end); at < end; at = findEscape(plain, end)) {
    append(buffer, plain, at);
    const isLong = byteAt(at + 1) == UNICODE_ESCAPE;
    if (isLong) appendByte(buffer, (hexValue(byteAt(at + 4)) << 4) | hexValue(byteAt(at + 5)));
    else appendByte(buffer, escapedByte(byteAt(at + 1)));
    plain = at + (isLong ? 6 : 2);
    charge(ESCAPE_COST);
    paceJob(0);
  }
  if (plain == value + 1) return span(plain, <u32>(end - plain));
  append(buffer, plain, end);
  return contentOf(buffer);
}

/** The number of escapes in bits 0-31, and how many bytes longer they are than what they stand for. They add up. */
export type Escapes = u64;

/** `inside` is a normalized string without its quotes. The result means nothing after a failure. */
export function countEscapes(inside: Span): Escapes {
  const end = spanData(inside) + spanLength(inside);
  let escapes: Escapes = 0;
  if (!fitsSlice(spanLength(inside))) return 0;
  spend(spanLength(inside) / 4);
  for (let at = findEscape(spanData(inside), end); at < end; at = findEscape(at, end)) {
    paceJob(4);
    const extra: u32 = byteAt(at + 1) == UNICODE_ESCAPE ? 5 : 1;
    escapes += (<u64>extra << 32) + 1;
    at += extra + 1;
  }
  return escapes;
}

/** The length of what `decodeString` returns, for the same charge. */
export function decodedLength(inside: Span, escapes: Escapes): u32 {
  setWorkDone(workDone + (spanLength(inside) + 1) * DECODED_BYTE_COST + <u32>escapes * ESCAPE_COST);
  return spanLength(inside) - <u32>(escapes >> 32);
}

/** In bytes, as in Redis. */
export function stringLength(value: usize): u32 {
  const inside = span(value + 1, <u32>(skipString(value) - value) - 2);
  return decodedLength(inside, countEscapes(inside));
}

/** The length of the UTF-8 sequence that begins with a byte above 127; 0 if it is invalid or passes `end`. */
export function sequenceLength(at: usize, end: usize): u32 {
  const lead = byteAt(at);
  const length = leadingOnes(lead);
  if (length - 2 > 2 || length > <u32>(end - at)) return 0;
  for (let i: u32 = 1; i < length; i++) if ((byteAt(at + i) & 0xc0) != 0x80) return 0;
  const code = codePointAt(at, length);
  return code >> 11 != 0x1b && code <= 0x10ffff && encodedLength(code) == length ? length : 0;
}

@inline
function leadingOnes(byte: u32): u32 {
  return clz(~(byte << 24));
}

export function codePointAt(at: usize, length: u32): u32 {
  let code = byteAt(at) & (0xff >> leadingOnes(byteAt(at)));
  for (let i: u32 = 1; i < length; i++) code = (code << 6) | (byteAt(at + i) & 0x3f);
  return code;
}

@inline
function encodedLength(code: u32): u32 {
  return code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
}

/** Writes up to 6 bytes of a normalized string. Returns the end. */
export function writeCodePoint(to: usize, code: u32): usize {
  const length = encodedLength(code);
  if (length == 1) return writeEscaped(to, code);
  for (let i = length; --i != 0; code >>= 6) store<u8>(to + i, 0x80 | (code & 0x3f));
  store<u8>(to, (0xff00 >> length) | code);
  return to + length;
}
