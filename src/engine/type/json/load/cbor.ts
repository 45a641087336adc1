/**
 * Turns the CBOR that Redis writes (RFC 8949, with definite lengths only) into JSON in `output()`. An array of numbers
 * of one kind is a tag and their bytes, little-endian (RFC 8746).
 */
import { writeSigned, writeUnsigned } from "../../../base/decimal";
import { Span, span, spanData, spanLength } from "../../../base/span";
import { JSON_INVALID, JSON_TOO_DEEP } from "../../../generated/texts";
import { JSON_SIZE_MAX, STEP_COST } from "../../../layout/json";
import { writeFloat } from "../text/numbers";
import {
  closerOf, CLOSE_ARRAY, COLON, COMMA, FALSE, FALSE_WORD, NULL_WORD, OPEN_ARRAY, OPEN_OBJECT, TRUE_WORD,
} from "../text/scan";
import { appendQuoted } from "../text/strings";
import {
  append, appendByte, fail, failure, forgetFailure, hasFailed, isWithinDepth, output, paceJob, WORK_TOKEN,
} from "../work";

// Major types.
const UNSIGNED: u32 = 0;
const NEGATIVE: u32 = 1;
const BYTES: u32 = 2;
const TEXT: u32 = 3;
const ARRAY: u32 = 4;
const MAP: u32 = 5;
const TAG: u32 = 6;
/** The values of the last major type. */
const SIMPLE_FALSE: u64 = 20;
const SIMPLE_TRUE: u64 = 21;
const SIMPLE_NULL: u64 = 22;

/** The tags of typed arrays are 0b010fsell: float, signed, little-endian, and the logarithm of the size. */
const TYPED_FIRST: u64 = 64;
const TYPED_LAST: u64 = 86;
const IS_FLOAT: u32 = 16;
const IS_SIGNED: u32 = 8;
const IS_LITTLE_ENDIAN: u32 = 4;
/** Redis's own tag for the upper halves of 32-bit floats. */
const TYPED_BFLOAT: u64 = 0x10000;

let at: usize = 0;
let end: usize = 0;
/** Of the last head: its argument, and the bytes that this took after the first. */
let argument: u64 = 0;
let argumentBytes: u32 = 0;
/** The output is only counted, in `measured`. */
let isMeasuring: bool = false;
let measured: u64 = 0;

/** Allocates nothing. Strings count without their escapes. */
export function isCborBeyondLimits(bytes: Span): bool {
  forgetFailure();
  measured = 0;
  isMeasuring = true;
  renderCbor(bytes);
  isMeasuring = false;
  return hasFailed() ? failure == JSON_TOO_DEEP : measured > JSON_SIZE_MAX;
}

export function renderCbor(bytes: Span): void {
  at = spanData(bytes);
  end = at + spanLength(bytes);
  renderItem(0);
  if (at != end) fail(JSON_INVALID);
}

/** Returns the start of the next `bytes` bytes, and skips them. */
function take(bytes: u64): usize {
  if (bytes > <u64>(end - at)) fail(JSON_INVALID);
  const start = at;
  if (!hasFailed()) at += <usize>bytes;
  return start;
}

/** Returns the major type. */
function readHead(): u32 {
  const first: u32 = load<u8>(take(1));
  const info = first & 31;
  if (info > 27) fail(JSON_INVALID);
  argumentBytes = info < 24 ? 0 : 1 << (info & 3);
  argument = info < 24 ? <u64>info : bswap(load<u64>(take(argumentBytes))) >> <u64>(64 - argumentBytes * 8);
  return first >> 5;
}

function renderItem(depth: u32): void {
  paceJob(STEP_COST);
  const major = readHead();
  const count = argument;
  if (!isWithinDepth(depth + <u32>(isMeasuring && major >= ARRAY && major <= TAG))) return;
  if (major == UNSIGNED) {
    appendToken(writeUnsigned(WORK_TOKEN, count));
  } else if (major == NEGATIVE && <i64>count >= 0) {
    appendToken(writeSigned(WORK_TOKEN, ~count));
  } else if (major == TEXT) {
    const text = take(count);
    if (isMeasuring) measured += count + 2;
    else if (!hasFailed()) appendQuoted(output(), span(text, <u32>count));
  } else if (major == ARRAY || major == MAP) {
    const opener = major == MAP ? OPEN_OBJECT : OPEN_ARRAY;
    appendMark(opener);
    for (let i: u64 = 0; i < count && !hasFailed(); i++) {
      if (i != 0) appendMark(COMMA);
      renderItem(depth + 1);
      if (major == ARRAY) continue;
      appendMark(COLON);
      renderItem(depth + 1);
    }
    appendMark(closerOf(opener));
  } else if (major == TAG) {
    renderTypedArray(count);
  } else if (major > TAG && argumentBytes >= 2) {
    appendFloat(floatOf(count, argumentBytes));
  } else if (major > TAG && count >= SIMPLE_FALSE && count <= SIMPLE_NULL) {
    if (count == SIMPLE_FALSE) appendMark(FALSE);
    appendWord(count == SIMPLE_FALSE ? FALSE_WORD : count == SIMPLE_TRUE ? TRUE_WORD : NULL_WORD);
  } else {
    fail(JSON_INVALID);
  }
}

function renderTypedArray(tag: u64): void {
  const kind = <u32>tag;
  const size: u32 = tag == TYPED_BFLOAT ? 2 : ((kind & IS_FLOAT) != 0 ? 2 : 1) << (kind & 3);
  const isKnown = tag >= TYPED_FIRST && tag <= TYPED_LAST && size <= 8 && (size == 1 || (kind & IS_LITTLE_ENDIAN) != 0);
  if (!(isKnown || tag == TYPED_BFLOAT) || readHead() != BYTES || argument % size != 0) fail(JSON_INVALID);
  const first = take(argument);
  const unused = <u64>(64 - size * 8);
  appendMark(OPEN_ARRAY);
  for (let element = first; element < at && !hasFailed(); element += size) {
    paceJob(STEP_COST);
    const bits = load<u64>(element) << unused;
    if (element != first) appendMark(COMMA);
    if (tag == TYPED_BFLOAT) appendFloat(floatOf(bits >> 32, 4));
    else if ((kind & IS_FLOAT) != 0) appendFloat(floatOf(bits >> unused, size));
    else if ((kind & IS_SIGNED) != 0) appendToken(writeSigned(WORK_TOKEN, <i64>bits >> <i64>unused));
    else appendToken(writeUnsigned(WORK_TOKEN, bits >> unused));
  }
  appendMark(CLOSE_ARRAY);
}

/** A float of 2, 4 or 8 bytes. */
function floatOf(bits: u64, size: u32): f64 {
  if (size == 8) return reinterpret<f64>(bits);
  if (size == 4) return reinterpret<f32>(<u32>bits);
  if ((bits & 0x7c00) == 0x7c00) return NaN;
  // With its exponent and fraction in place, it is too small by the difference of the biases, 2^(1023 - 15).
  const widened = reinterpret<f64>(((bits & 0x8000) << 48) | ((bits & 0x7fff) << 42));
  return widened * reinterpret<f64>(<u64>(1023 + 1008) << 52);
}

function appendFloat(x: f64): void {
  if (isFinite(x)) appendToken(writeFloat(WORK_TOKEN, x));
  else appendWord(NULL_WORD);
}

function appendWord(word: u32): void {
  store<u32>(WORK_TOKEN, word);
  appendToken(WORK_TOKEN + 4);
}

@inline
function appendToken(tokenEnd: usize): void {
  if (isMeasuring) measured += tokenEnd - WORK_TOKEN;
  else append(output(), WORK_TOKEN, tokenEnd);
}

function appendMark(byte: u32): void {
  if (isMeasuring) measured++;
  else appendByte(output(), byte);
}
