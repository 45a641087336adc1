/**
 * Splits values into *terms*, which are words or tags, and compares those. A sequence of terms has, for each, a byte
 * with its length, or LONG_TERM and the length as a u32, and then its bytes.
 */
import { casemap } from "util/casemap";
import { copyBytes, equalBytes, moveBytes } from "../base/bytes";
import { isSpace } from "../base/c-number";
import { equalSpans, Span, span, spanData, spanLength } from "../base/span";
import { SCRATCH_TEXT } from "../layout/memory";
import { FIELD_INDEXES_EMPTY, FIELD_KEEPS_CASE, FUZZY_BYTES_MAX } from "../layout/search";
import { BACKSLASH } from "../type/json/text/scan";
import { codePointAt, sequenceLength, writeCodePoint } from "../type/json/text/strings";
import { addEffort } from "./effort";
import { Field, hasFieldFlag, isStopWord, Schema } from "./schema";
import { stemInPlace } from "./stem";

const LONG_TERM: u32 = 255;
/** A longer word is its own stem. */
const STEMMED_MAX: u32 = 128;
/** The characters of words below 64, and from 64 to 127, as bits: digits; letters and `_`. */
const WORD_LOW: u64 = 0x03ff000000000000;
const WORD_HIGH: u64 = 0x07fffffe87fffffe;

/** Within SCRATCH_TEXT: a stem, and the two words and the row of an edit distance. */
const STEM: usize = SCRATCH_TEXT;
const FIRST_POINTS: usize = STEM + STEMMED_MAX;
const SECOND_POINTS: usize = FIRST_POINTS + 4 * FUZZY_BYTES_MAX;
const DISTANCES: usize = SECOND_POINTS + 4 * FUZZY_BYTES_MAX;
/** The rest of SCRATCH_TEXT, from here on, is free for the callers. */
export const TEXT_SCRATCH_END: usize = DISTANCES + FUZZY_BYTES_MAX + 8;

@inline
export function termAt(at: usize): Span {
  const length: u32 = load<u8>(at);
  return length != LONG_TERM ? span(at + 1, length) : span(at + 5, load<u32>(at, 1));
}

@inline
export function endOfSpan(bytes: Span): usize {
  return spanData(bytes) + spanLength(bytes);
}

/** The most bytes that the terms of a value take. */
@inline
export function termBytesFor(valueBytes: u32): u32 {
  return valueBytes + valueBytes / 2 + valueBytes / 32 + 8;
}

/** Completes a term whose bytes are at `start` + 1. Returns its end. */
function closeTerm(start: usize, length: u32): usize {
  store<u8>(start, min(length, LONG_TERM));
  if (length < LONG_TERM) return start + 1 + length;
  moveBytes(start + 5, start + 1, length);
  store<u32>(start, length, 1);
  return start + 5 + length;
}

/** Greek has two small sigmas for one capital, so the final one is folded to the other. */
const FINAL_SIGMA: u32 = 0x3c2;
const SIGMA: u32 = 0x3c3;
/** Its lower case is an i and a combining dot, as in Redis and JavaScript. */
const DOTTED_CAPITAL_I: u32 = 0x130;
const COMBINING_DOT: u32 = 0x307;

/** Lower case, in place. It may grow by half, for which there must be space. Bytes that are not UTF-8 stay. */
export function foldCase(bytes: Span): Span {
  let to = spanData(bytes);
  let end = endOfSpan(bytes);
  for (let at = to; at < end; ) {
    const byte: u32 = load<u8>(at);
    const length = byte < 128 ? 0 : sequenceLength(at, end);
    if (length == 0) {
      store<u8>(to++, byte - 0x41 < 26 ? byte | 0x20 : byte);
      at++;
      continue;
    }
    const folded = <u32>(writeLower(STEM, codePointAt(at, length)) - STEM);
    if (to + folded > at + length) {
      // This makes room for all later letters too.
      const room = <u32>(end - at) >> 1;
      moveBytes(at + room, at, <u32>(end - at));
      at += room;
      end += room;
    }
    copyBytes(to, STEM, folded);
    to += folded;
    at += length;
  }
  return span(spanData(bytes), <u32>(to - spanData(bytes)));
}

/** Returns the end. */
function writeLower(to: usize, code: u32): usize {
  if (code == DOTTED_CAPITAL_I) return writeCodePoint(writeCodePoint(to, 0x69), COMBINING_DOT);
  // The table ends there, as do the letters with a case.
  return writeCodePoint(to, code == FINAL_SIGMA ? SIGMA : code < 0x20000 ? <u32>casemap(code, 0) : code);
}

@inline
function isWordByte(byte: u32): bool {
  return byte > 127 || (((byte < 64 ? WORD_LOW : WORD_HIGH) >> <u64>byte) & 1) != 0;
}

/** Writes a value's words, without stop words. Returns the end. */
export function writeWords(to: usize, value: Span, schema: Schema, field: Field): usize {
  if (spanLength(value) == 0 && hasFieldFlag(field, FIELD_INDEXES_EMPTY)) return closeTerm(to, 0);
  for (let at = spanData(value), end = endOfSpan(value); at < end; at++) {
    let length: u32 = 0;
    for (; at < end; at++) {
      const isEscaped = <u32>load<u8>(at) == BACKSLASH && at + 1 < end;
      if (isEscaped) at++;
      else if (!isWordByte(load<u8>(at))) break;
      store<u8>(to + ++length, load<u8>(at));
    }
    if (length == 0) continue;
    const word = foldCase(span(to + 1, length));
    if (!isStopWord(schema, word)) to = closeTerm(to, spanLength(word));
  }
  return to;
}

/** Writes a term that ends a value, so that no phrase continues into the next. Returns the end. */
export function writeBoundary(to: usize): usize {
  store<u8>(to, LONG_TERM);
  store<u32>(to, 0, 1);
  return to + 5;
}

/** Only a boundary is empty and has the long form. */
@inline
export function isBoundary(at: usize): bool {
  return <u32>load<u8>(at) == LONG_TERM && load<u32>(at, 1) == 0;
}

export function countTerms(terms: Span): u32 {
  let count: u32 = 0;
  for (let at = spanData(terms); at < endOfSpan(terms); at = endOfSpan(termAt(at))) count += <u32>!isBoundary(at);
  return count;
}

export function trimSpaces(start: usize, end: usize): Span {
  while (start < end && isSpace(load<u8>(start))) start++;
  while (start < end && isSpace(load<u8>(end - 1))) end--;
  return span(start, <u32>(end - start));
}

/** Writes a value's tags. Returns the end. */
export function writeTags(to: usize, value: Span, field: Field): usize {
  for (let at = spanData(value), end = endOfSpan(value); at <= end; at++) {
    const start = at;
    while (at < end && <u32>load<u8>(at) != field.separator) at++;
    const tag = trimSpaces(start, at);
    if (spanLength(tag) == 0 && !hasFieldFlag(field, FIELD_INDEXES_EMPTY)) continue;
    copyBytes(to + 1, spanData(tag), spanLength(tag));
    const copy = span(to + 1, spanLength(tag));
    to = closeTerm(to, spanLength(hasFieldFlag(field, FIELD_KEEPS_CASE) ? copy : foldCase(copy)));
  }
  return to;
}

/** Valid until the next call of this or `foldCase`. */
export function stemOf(word: Span): Span {
  if (spanLength(word) > STEMMED_MAX) return word;
  addEffort(100);
  copyBytes(STEM, spanData(word), spanLength(word));
  return span(STEM, stemInPlace(STEM, spanLength(word)));
}

/** Whether a word is this stem, or has it. A word begins with all but the last two letters of its stem. */
export function hasStem(word: Span, stem: Span): bool {
  const shared = spanLength(stem) - min<u32>(spanLength(stem) >> 1, 2);
  if (!beginsWith(word, span(spanData(stem), spanLength(stem) == 3 ? 1 : shared))) return false;
  return equalSpans(word, stem) || equalSpans(stemOf(word), stem);
}

@inline
export function beginsWith(term: Span, part: Span): bool {
  return spanLength(part) <= spanLength(term) && equalBytes(spanData(term), spanData(part), spanLength(part));
}

@inline
export function endsWith(term: Span, part: Span): bool {
  const length = spanLength(part);
  return length <= spanLength(term) && equalBytes(endOfSpan(term) - length, spanData(part), length);
}

export function contains(term: Span, part: Span): bool {
  const length = spanLength(part);
  for (let at = spanData(term); at + length <= endOfSpan(term); at++) {
    if (equalBytes(at, spanData(part), length)) return true;
  }
  return false;
}

/** Writes a u32 for each code point, and for each byte that is not UTF-8. Returns their number. */
function writePoints(to: usize, bytes: Span): u32 {
  let count: u32 = 0;
  for (let at = spanData(bytes), end = endOfSpan(bytes); at < end; count++) {
    const length = load<u8>(at) < 128 ? 0 : sequenceLength(at, end);
    store<u32>(to + (count << 2), length == 0 ? <u32>load<u8>(at) : codePointAt(at, length) | (1 << 31));
    at += max<u32>(length, 1);
  }
  return count;
}

/** Whether the Levenshtein distance of two words is at most `edits`. */
export function isWithinEdits(first: Span, second: Span, edits: u32): bool {
  if (max(spanLength(first), spanLength(second)) > FUZZY_BYTES_MAX) return equalSpans(first, second);
  const rows = writePoints(FIRST_POINTS, first);
  const columns = writePoints(SECOND_POINTS, second);
  addEffort(4 * (rows + columns));
  if (<u32>abs(<i32>(rows - columns)) > edits) return false;
  for (let j: u32 = 0; j <= columns; j++) store<u8>(DISTANCES + j, j);
  for (let i: u32 = 0; i < rows; i++) {
    const point = load<u32>(FIRST_POINTS + (i << 2));
    let diagonal = i;
    let left = i + 1;
    let least = left;
    for (let j: u32 = 0; j < columns; j++) {
      const above: u32 = load<u8>(DISTANCES + j, 1);
      left = min(min(left, above) + 1, diagonal + <u32>(point != load<u32>(SECOND_POINTS + (j << 2))));
      store<u8>(DISTANCES + j, left, 1);
      diagonal = above;
      least = min(least, left);
    }
    store<u8>(DISTANCES, i + 1);
    addEffort(4 * columns);
    if (least > edits) return false;
  }
  return <u32>load<u8>(DISTANCES + columns) <= edits;
}
