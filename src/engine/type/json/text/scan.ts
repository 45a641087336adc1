/**
 * Reads normalized text, which parse.ts has checked: JSON without white space, in which equal strings have equal bytes.
 * A number or constant is always followed by a comma or bracket. In a stored text, a *reference* may stand for a
 * container (document/records.ts): a control character, which occurs nowhere else, and its number in eight letters.
 */
import { VALUE_COST } from "../../../layout/json";
import { pieceBytes } from "../budgets";
import { IS_STEPPED } from "../mode";
import { charge, paceJob, sliceLeft } from "../work";

export const QUOTE: u32 = 0x22;
export const COMMA: u32 = 0x2c;
export const MINUS: u32 = 0x2d;
export const POINT: u32 = 0x2e;
export const ZERO: u32 = 0x30;
export const COLON: u32 = 0x3a;
export const BACKSLASH: u32 = 0x5c;
export const OPEN_ARRAY: u32 = 0x5b;
export const CLOSE_ARRAY: u32 = 0x5d;
export const OPEN_OBJECT: u32 = 0x7b;
export const CLOSE_OBJECT: u32 = 0x7d;
/** The first letters of the constants, and the last four of each as a word. */
export const NULL: u32 = 0x6e;
export const TRUE: u32 = 0x74;
export const FALSE: u32 = 0x66;
export const NULL_WORD: u32 = 0x6c6c756e;
export const TRUE_WORD: u32 = 0x65757274;
export const FALSE_WORD: u32 = 0x65736c61;

export const ARRAY_REFERENCE: u32 = 1;
export const OBJECT_REFERENCE: u32 = 2;
export const REFERENCE_BYTES: u32 = 9;
export const FIRST_LETTER: u32 = 0x61;
const EVEN_BITS: u32 = 0x5555;

@inline
export function byteAt(at: usize): u32 {
  return load<u8>(at);
}

@inline
export function isDigit(byte: u32): bool {
  return byte - ZERO < 10;
}

@inline
export function isOpener(byte: u32): bool {
  return (byte | 0x20) == OPEN_OBJECT;
}

@inline
export function isCloser(byte: u32): bool {
  return (byte | 0x20) == CLOSE_OBJECT;
}

@inline
export function closerOf(opener: u32): u32 {
  return opener + 2;
}

@inline
export function isReference(value: usize): bool {
  return byteAt(value) <= OBJECT_REFERENCE;
}

@inline
export function isArray(value: usize): bool {
  return byteAt(value) == OPEN_ARRAY || byteAt(value) == ARRAY_REFERENCE;
}

@inline
export function isObject(value: usize): bool {
  return byteAt(value) == OPEN_OBJECT || byteAt(value) == OBJECT_REFERENCE;
}

@inline
export function isContainer(value: usize): bool {
  return isOpener(byteAt(value)) || isReference(value);
}

@inline
export function isString(value: usize): bool {
  return byteAt(value) == QUOTE;
}

@inline
export function isNumber(value: usize): bool {
  return isDigit(byteAt(value)) || byteAt(value) == MINUS;
}

@inline
export function isBoolean(value: usize): bool {
  return byteAt(value) == TRUE || byteAt(value) == FALSE;
}

@inline
export function isNull(value: usize): bool {
  return byteAt(value) == NULL;
}

@inline
export function equalTo(bytes: v128, byte: u32): v128 {
  return i8x16.eq(bytes, i8x16.splat(<i8>byte));
}

/** Like all functions that skip, it returns the end. It may stop anywhere after `limit`. */
@inline
export function skipString(at: usize, limit: usize = usize.MAX_VALUE): usize {
  at++;
  while (at < limit) {
    const bytes = v128.load(at);
    const found = i8x16.bitmask(v128.or(equalTo(bytes, QUOTE), equalTo(bytes, BACKSLASH)));
    if (found == 0) {
      at += 16;
    } else {
      at += ctz(found);
      if (byteAt(at) != QUOTE) at = findClosingQuote(at, limit);
      break;
    }
  }
  return at + 1;
}

/**
 * Takes the same time for any number of escapes, so that even the longest string needs no pause. An addition carries
 * through each run of backslashes, and so shows whether its length is odd, as in simdjson.
 */
@inline
function findClosingQuote(at: usize, limit: usize): usize {
  for (let carry: u32 = 0; at < limit; at += 16) {
    const bytes = v128.load(at);
    const backslashes = <u32>i8x16.bitmask(equalTo(bytes, BACKSLASH)) & ~carry;
    const following = (backslashes << 1) | carry;
    const sum = (backslashes & ~EVEN_BITS & ~following) + backslashes;
    const quotes = <u32>i8x16.bitmask(equalTo(bytes, QUOTE)) & ~((EVEN_BITS ^ (sum << 1)) & following);
    if (quotes != 0) return at + ctz(quotes);
    carry = sum >> 16;
  }
  return at;
}

/** Returns 0 if the container ends after `limit`. */
export function skipContainer(at: usize, limit: usize): usize {
  let depth: u32 = 0;
  while (at < limit) {
    const bytes = v128.load(at);
    const folded = v128.or(bytes, i8x16.splat(0x20));
    const brackets = v128.or(equalTo(folded, OPEN_OBJECT), equalTo(folded, CLOSE_OBJECT));
    const found = i8x16.bitmask(v128.or(brackets, equalTo(bytes, QUOTE)));
    if (found == 0) {
      at += 16;
      continue;
    }
    at += ctz(found);
    if (isString(at)) at = skipString(at, limit);
    else if (isOpener(byteAt(at++))) depth++;
    else if (--depth == 0) return at <= limit ? at : 0;
  }
  return 0;
}

export function skipValue(value: usize): usize {
  let at = value;
  if (isString(at)) at = skipString(at);
  else if (isOpener(byteAt(at))) at = skipContainer(at, IS_STEPPED ? at + pieceBytes() : usize.MAX_VALUE);
  else do at++; while (byteAt(at) != COMMA && !isCloser(byteAt(at)));
  if (IS_STEPPED) if (at == 0 || sliceLeft() < 0) at = skipInPieces(value, at);
  return skipTo(value, at);
}

/** Pauses if that is due. Unless the `end` is known, the value is a long container, such as an argument has. */
function skipInPieces(at: usize, end: usize): usize {
  paceJob(0);
  for (let depth: u32 = 0; end == 0; paceJob(pieceBytes())) {
    for (const stop = at + pieceBytes(); at < stop && end == 0; ) {
      const byte = byteAt(at);
      at = byte == QUOTE ? skipString(at) : at + 1;
      depth += <u32>isOpener(byte) - <u32>isCloser(byte);
      if (depth == 0) end = at;
    }
  }
  return end;
}

/** `skipValue` for a value whose end is known. */
@inline
export function skipTo(value: usize, end: usize): usize {
  charge(<u32>(end - value) + VALUE_COST);
  return end;
}

/** The value of the member that begins with this name. */
export function skipName(name: usize): usize {
  const value = skipString(name) + 1;
  charge(<u32>(value - name));
  return value;
}

/** The first reference from `at` on, or else `end`. */
export function findReference(at: usize, end: usize): usize {
  for (; at < end; at += 16) {
    const found = i8x16.bitmask(i8x16.le_u(v128.load(at), i8x16.splat(<i8>OBJECT_REFERENCE)));
    if (found != 0) return min<usize>(at + ctz(found), end);
  }
  return end;
}
