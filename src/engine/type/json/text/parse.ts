/**
 * Checks JSON (RFC 8259) and normalizes it (scan.ts). Nothing is copied until something has to be rewritten, so the
 * result for most clients' texts is the input itself. Each function takes the start of what it reads and returns the
 * end, or 0 after a failure.
 */
import { equalBytes } from "../../../base/bytes";
import { EMPTY_SPAN, Span, span, spanData, spanLength } from "../../../base/span";
import { JSON_INVALID, JSON_NUMBER_RANGE, JSON_TOO_LARGE } from "../../../generated/texts";
import { hashOf } from "../../../index/hash";
import { JSON_REPLY_MAX, JSON_SIZE_MAX, NUMBER_COST, TEXT_BYTE_COST } from "../../../layout/json";
import { hasLevel, LEVEL_9 } from "../../../level";
import { pieceBytes } from "../budgets";
import { IS_STEPPED } from "../mode";
import {
  append, appendByte, appendSpan, clearBytes, contentOf, countOf, fail, hasFailed, isWithinDepth, mayContinue, names,
  paceJob, parsed, push, recordAt, release, reserve, setWorkDone, temporary, WORK_TOKEN, workDone,
} from "../work";
import { doubleBetween, EXPONENT, LEADING_ZEROS_MAX, WHOLE_DIGITS_MAX, writeFloat } from "./numbers";
import {
  ARRAY_REFERENCE, BACKSLASH, byteAt, CLOSE_ARRAY, CLOSE_OBJECT, COLON, COMMA, equalTo, FALSE, FALSE_WORD, FIRST_LETTER,
  isDigit, MINUS, NULL, NULL_WORD, OBJECT_REFERENCE, OPEN_ARRAY, OPEN_OBJECT, POINT, QUOTE, REFERENCE_BYTES, TRUE,
  TRUE_WORD, ZERO,
} from "./scan";
import { escapedByte, hexValue, NOT_ESCAPED, sequenceLength, UNICODE_ESCAPE, writeCodePoint } from "./strings";

const SLASH: u32 = 0x2f;
const PLUS: u32 = 0x2b;
/** A decimal fraction with no more significant digits is kept as it is. Every double can be written with so many. */
const KEPT_DIGITS_MAX: i32 = 17;
/** The names of a larger object are compared by a keyed hash, so that no input makes them collide. */
const SMALL_OBJECT: u32 = 32;
const BYTE_EFFORT: u32 = 3;
const NAME_EFFORT: u32 = 40;

/** A member of an open object. */
@unmanaged
class Name {
  /** In the output, with the quotes. */
  offset: u32;
  length: u32;
  /** The last member with this name, if this is the first; else REPEATED. */
  last: u32;
}
const REPEATED: u32 = u32.MAX_VALUE;

let input: usize = 0;
let end: usize = 0;
/** The output is `parsed()`, followed by the input from here on. */
let pending: usize = 0;
let isStored: bool = false;
/** Where a job next counts its effort. */
let pieceEnd: usize = 0;
/** The nesting of the last text parsed: 0 for a scalar. */
export let parsedDepth: u32 = 0;

/** Returns the normalized text, which is valid until the next call. It is empty after a failure. */
export function parseJson(text: Span): Span {
  if (spanLength(text) > JSON_REPLY_MAX) fail(JSON_TOO_LARGE);
  if (!mayContinue(spanLength(text) * TEXT_BYTE_COST) || !parseWhole(text, false)) return EMPTY_SPAN;
  // The names of a wide object take more memory than its text, and its records will need that.
  if (names().blob != 0) {
    release(names());
    release(temporary());
  }
  if (pending != input) copyUpTo(end);
  const result = pending == input ? span(input, spanLength(text)) : contentOf(parsed());
  if (spanLength(result) > JSON_SIZE_MAX) fail(JSON_TOO_LARGE);
  return hasFailed() ? EMPTY_SPAN : result;
}

/** Whether the functions of scan.ts can read the text of a chunk. */
export function isStoredText(text: Span): bool {
  return parseWhole(text, true) && pending == input;
}

function parseWhole(text: Span, stored: bool): bool {
  input = pending = spanData(text);
  end = input + spanLength(text);
  isStored = stored;
  if (IS_STEPPED) pieceEnd = input + pieceBytes();
  parsedDepth = 0;
  parsed().length = 0;
  names().length = 0;
  const valueEnd = parseValue(skipSpace(input), 0);
  const at = valueEnd == 0 ? end : skipSpace(valueEnd);
  if (at != end) invalid(at);
  return !hasFailed();
}

@inline
function isInPiece(at: usize): bool {
  return !IS_STEPPED || at < pieceEnd;
}

/** Returns whether a piece has ended. */
@inline
function pacePiece(at: usize): bool {
  if (!IS_STEPPED) return false;
  if (at < pieceEnd) return false;
  pieceEnd = at + pieceBytes();
  paceJob(pieceBytes() * BYTE_EFFORT);
  return true;
}

function invalid(at: usize): usize {
  fail(JSON_INVALID, <u32>(min(at, end) - input));
  return 0;
}

@inline
function peek(at: usize): u32 {
  return at < end ? byteAt(at) : 0;
}

function copyUpTo(at: usize): void {
  append(parsed(), pending, at);
  pending = at;
}

/** Puts what has been written at WORK_TOKEN in place of some input, unless they are equal. */
function rewrite(from: usize, to: usize, tokenEnd: usize): void {
  if (to - from == tokenEnd - WORK_TOKEN && equalBytes(from, WORK_TOKEN, <u32>(to - from))) return;
  copyUpTo(from);
  append(parsed(), WORK_TOKEN, tokenEnd);
  pending = to;
}

@inline
function offsetOf(at: usize): u32 {
  return parsed().length + <u32>(at - pending);
}

@inline
function outputAt(offset: u32): usize {
  return offset < parsed().length ? parsed().data + offset : pending + (offset - parsed().length);
}

@inline
function skipSpace(at: usize): usize {
  return byteAt(at) > 0x20 ? at : dropSpace(at);
}

function dropSpace(start: usize): usize {
  let at = start;
  do {
    for (let c = peek(at); (c == 0x20 || c == 0x0a || c == 0x0d || c == 0x09) && isInPiece(at); c = peek(at)) at++;
  } while (pacePiece(at));
  if (at != start) rewrite(start, at, WORK_TOKEN);
  return at;
}

/** `depth` containers are open. */
function parseValue(at: usize, depth: u32): usize {
  pacePiece(at);
  const first = peek(at);
  if (first == QUOTE) return parseString(at);
  if (isDigit(first) || first == MINUS) return parseNumber(at);
  if (first == OPEN_OBJECT || first == OPEN_ARRAY) {
    // A stored text has the brackets of its chunk.
    if (!isWithinDepth(depth + <u32>!isStored)) return 0;
    parsedDepth = max(parsedDepth, depth + 1);
    return first == OPEN_OBJECT ? parseObject(at, depth + 1) : parseArray(at, depth + 1);
  }
  if (first == TRUE) return parseWord(at, TRUE_WORD);
  if (first == FALSE) return parseWord(at + 1, FALSE_WORD);
  if (first == NULL) return parseWord(at, NULL_WORD);
  if (!isStored || (first != ARRAY_REFERENCE && first != OBJECT_REFERENCE)) return invalid(at);
  for (let i: u32 = 1; i < REFERENCE_BYTES; i++) if (peek(at + i) - FIRST_LETTER > 15) return invalid(at);
  return at + REFERENCE_BYTES;
}

@inline
function parseWord(at: usize, word: u32): usize {
  return at + 4 <= end && load<u32>(at) == word ? at + 4 : invalid(at);
}

function parseArray(at: usize, depth: u32): usize {
  at = skipSpace(at + 1);
  if (peek(at) == CLOSE_ARRAY) return at + 1;
  for (at = parseValue(at, depth); at != 0; at = parseValue(at, depth)) {
    at = skipSpace(at);
    if (peek(at) != COMMA) return peek(at) == CLOSE_ARRAY ? at + 1 : invalid(at);
    at = skipSpace(at + 1);
  }
  return 0;
}

function parseObject(at: usize, depth: u32): usize {
  at = skipSpace(at + 1);
  if (peek(at) == CLOSE_OBJECT) return at + 1;
  const namesBefore = names().length;
  // A bit for each name's hash, and those that two names have. A rewritten name counts as all.
  let hashes: u64 = 0;
  let collisions: u64 = 0;
  while (true) {
    if (peek(at) != QUOTE) return invalid(at);
    const name = at;
    at = parseName(name);
    if (at == 0) return 0;
    const bit = pending > name ? u64.MAX_VALUE : <u64>1 << quickHash(name, <u32>(at - name));
    collisions |= hashes & bit;
    hashes |= bit;
    at = skipSpace(at);
    if (peek(at) != COLON) return invalid(at);
    at = parseValue(skipSpace(at + 1), depth);
    if (at == 0) return 0;
    at = skipSpace(at);
    if (peek(at) != COMMA) break;
    at = skipSpace(at + 1);
  }
  if (peek(at) != CLOSE_OBJECT) return invalid(at);
  const first = namesBefore / <u32>offsetof<Name>();
  if (collisions != 0 && !isStored && !hasFailed() && markRepeated(first)) dropRepeated(first, at);
  names().length = namesBefore;
  return at + 1;
}

@inline
function parseName(start: usize): usize {
  const offset = offsetOf(start);
  const at = parseString(start);
  if (at == 0) return 0;
  // A name must be in one piece for `outputAt`.
  if (pending > start) copyUpTo(at);
  const name = push<Name>(names());
  name.offset = offset;
  name.length = offsetOf(at) - offset;
  return at;
}

/** Sets `last` in the names from `first` on. Returns whether any is repeated. */
function markRepeated(first: u32): bool {
  const count = countOf<Name>(names()) - first;
  // An open-addressed table of indexes, plus one.
  const mask = u32.MAX_VALUE >> clz(count * 2 - 1);
  temporary().length = 0;
  if (!reserve(temporary(), (mask + 1) << 2)) return false;
  const table = temporary().data;
  clearBytes(table, (mask + 1) << 2);
  let isAnyRepeated = false;
  for (let i = first; i < first + count; i++) {
    const name = recordAt<Name>(names(), i);
    const text = outputAt(name.offset);
    paceJob(NAME_EFFORT + name.length / 4);
    name.last = i;
    let slot = (count > SMALL_OBJECT ? <u32>hashOf(text, name.length) : quickHash(text, name.length)) & mask;
    for (; load<u32>(table + (slot << 2)) != 0; slot = (slot + 1) & mask) {
      const other = recordAt<Name>(names(), load<u32>(table + (slot << 2)) - 1);
      if (other.length != name.length || !equalBytes(outputAt(other.offset), text, name.length)) continue;
      other.last = i;
      name.last = REPEATED;
      isAnyRepeated = true;
      break;
    }
    if (name.last == i) store<u32>(table + (slot << 2), i + 1);
  }
  return isAnyRepeated;
}

/** Six bits, from the length and the first and last two bytes in the quotes. */
@inline
function quickHash(text: usize, length: u32): u32 {
  const ends = length < 4 ? 0 : <u32>load<u16>(text + 1) | (<u32>load<u16>(text + length - 3) << 16);
  return ((ends + length) * 0x9e3779b1) >> 26;
}

/** As in Redis and JavaScript, a repeated name keeps its first place and its last value. */
function dropRepeated(first: u32, closer: usize): void {
  copyUpTo(closer);
  appendByte(parsed(), COMMA);
  const start = recordAt<Name>(names(), first).offset;
  const count = countOf<Name>(names());
  if (!mayContinue(parsed().length - start)) return;
  temporary().length = 0;
  for (let i = first; i < count; i++) {
    const last = recordAt<Name>(names(), i).last;
    paceJob(NAME_EFFORT);
    if (last == REPEATED) continue;
    const next = last + 1 == count ? parsed().length : recordAt<Name>(names(), last + 1).offset;
    append(temporary(), parsed().data + recordAt<Name>(names(), last).offset, parsed().data + next);
  }
  if (hasFailed()) return;
  temporary().length--;
  parsed().length = start;
  appendSpan(parsed(), contentOf(temporary()));
}

function parseString(at: usize): usize {
  for (at++; at < end; ) {
    const bytes = v128.load(at);
    // With a sign, the bytes above 127 are also less than a space.
    const unusual = v128.or(equalTo(bytes, BACKSLASH), i8x16.lt_s(bytes, i8x16.splat(0x20)));
    const found = i8x16.bitmask(v128.or(unusual, equalTo(bytes, QUOTE)));
    if (found == 0) {
      at += 16;
      pacePiece(at);
      continue;
    }
    at += ctz(found);
    const byte = peek(at);
    if (byte == QUOTE) return at + 1;
    if (byte < 0x20) break;
    at = byte == BACKSLASH ? parseEscape(at) : parseNonAscii(at);
    if (at == 0) return 0;
    pacePiece(at);
  }
  return invalid(at);
}

function parseNonAscii(at: usize): usize {
  do {
    const length = sequenceLength(at, end);
    if (length == 0) return invalid(at);
    at += length;
  } while (peek(at) > 127 && isInPiece(at));
  return at;
}

function parseEscape(start: usize): usize {
  const letter = peek(start + 1);
  if (escapedByte(letter) != NOT_ESCAPED) return start + 2;
  let code = letter == SLASH ? SLASH : codeUnitAt(start);
  let at = start + (letter == SLASH ? 2 : 6);
  if (code >> 10 == 0x36 && codeUnitAt(at) >> 10 == 0x37) {
    code = 0x10000 + ((code & 0x3ff) << 10) + (codeUnitAt(at) & 0x3ff);
    at += 6;
  }
  // UTF-8 has no form for half of a surrogate pair.
  if (code == NOT_ESCAPED || code >> 11 == 0x1b) return invalid(start);
  rewrite(start, at, writeCodePoint(WORK_TOKEN, code));
  return at;
}

/** The value of an escape with four hexadecimal digits, or NOT_ESCAPED. */
function codeUnitAt(at: usize): u32 {
  if (peek(at) != BACKSLASH || peek(at + 1) != UNICODE_ESCAPE) return NOT_ESCAPED;
  let code: u32 = 0;
  for (let i: u32 = 2; i < 6; i++) {
    const digit = hexValue(peek(at + i));
    if (digit > 15) return NOT_ESCAPED;
    code = (code << 4) | digit;
  }
  return code;
}

/** There must be at least one. */
@inline
function parseDigits(start: usize): usize {
  let at = start;
  do {
    while (isDigit(peek(at)) && isInPiece(at)) at++;
  } while (pacePiece(at));
  return at == start ? invalid(at) : at;
}

function parseNumber(start: usize): usize {
  const whole = start + <usize>(byteAt(start) == MINUS);
  const point = peek(whole) == ZERO ? whole + 1 : parseDigits(whole);
  let at = point;
  if (at != 0 && peek(at) == POINT) at = parseDigits(at + 1);
  if (at == 0) return 0;
  if ((peek(at) | 0x20) == EXPONENT) {
    at = parseDigits(at + 1 + <usize>(peek(at + 1) == MINUS || peek(at + 1) == PLUS));
    if (at == 0) return 0;
  } else if (at == point ? isKeptInteger(start, whole, at) : isKeptFraction(whole, point, at)) {
    return at;
  }
  if (isStored) return at;
  const flatWork = workDone + NUMBER_COST;
  const x = doubleBetween(start, at);
  if (!isFinite(x)) fail(JSON_NUMBER_RANGE, <u32>(start - input));
  if (hasLevel(LEVEL_9)) setWorkDone(flatWork);
  if (!mayContinue(0)) return 0;
  rewrite(start, at, writeFloat(WORK_TOKEN, x));
  if (hasLevel(LEVEL_9)) setWorkDone(flatWork);
  return at;
}

/** Minus zero is a double, and so is what exceeds 64 bits. */
@inline
function isKeptInteger(start: usize, digits: usize, at: usize): bool {
  return at - digits < 19 ? start == digits || byteAt(digits) != ZERO : fitsLong(digits, at, start != digits);
}

function fitsLong(at: usize, stop: usize, isNegative: bool): bool {
  const most = isNegative ? <u64>1 << 63 : u64.MAX_VALUE;
  for (let n: u64 = 0; at < stop; at++) {
    const digit = <u64>(byteAt(at) - ZERO);
    if (n > (most - digit) / 10) return false;
    n = n * 10 + digit;
  }
  return true;
}

/** Whether `writeFloat` would lay the digits out in the same way. */
function isKeptFraction(whole: usize, point: usize, at: usize): bool {
  if (byteAt(at - 1) == ZERO && at != point + 2) return false;
  if (byteAt(whole) != ZERO) return <i32>(point - whole) < WHOLE_DIGITS_MAX && <i32>(at - whole) <= KEPT_DIGITS_MAX + 1;
  let first = point + 1;
  while (first < at && byteAt(first) == ZERO && <i32>(first - point) <= LEADING_ZEROS_MAX + 1) first++;
  return <i32>(first - point) <= LEADING_ZEROS_MAX + 1 && <i32>(at - first) <= KEPT_DIGITS_MAX;
}
