/**
 * Compiles a path into steps. JSONPath begins with `$`. A *legacy* path is one without it, such as `.a[0]` or `a.b`; it
 * selects the same, but commands reply with one value for it.
 *
 *   path      = segment*
 *   segment   = ("." | "..") (word | "*") | ["." | ".."] "[" selector ("," selector)* "]"
 *   selector  = string | integer | [integer] ":" [integer] [":" [integer]] | "*" | "?" any
 *   any       = all ("||" all)*
 *   all       = test ("&&" test)*
 *   test      = "!" test | "(" any ")" | operand [comparison operand]
 *   operand   = ("@" | "$") path | string | number | "true" | "false" | "null"
 */
import { Span, span, spanData, spanLength } from "../../../base/span";
import { JSON_INVALID_PATH, JSON_PATH_TOO_COMPLEX } from "../../../generated/texts";
import { JSON_NESTING_MAX, JSON_PATH_MAX, PATH_BYTE_COST } from "../../../layout/json";
import { parseJson } from "../text/parse";
import { BACKSLASH, byteAt, CLOSE_ARRAY, COLON, COMMA, isDigit, MINUS, OPEN_ARRAY, POINT, QUOTE } from "../text/scan";
import { sequenceLength, writeEscaped } from "../text/strings";
import {
  appendByte, appendSpan, endOf, fail, failure, forgetFailure, hasFailed, literals, mayContinue, push, reserve, steps,
  TAKES_LONG,
} from "../work";
import { forgetPattern } from "./regex";

// Kinds of steps.
export const NAME: u32 = 0;
export const INDEX: u32 = 1;
export const SLICE: u32 = 2;
export const WILDCARD: u32 = 3;
export const FILTER: u32 = 4;
export const DESCENT: u32 = 5;

@unmanaged
export class Step {
  /** A normalized string. */
  name: Span;
  kind: u32;
  /** The next segment; and the next selector in the same brackets, whose own `next` is unused. */
  next: Step | null;
  other: Step | null;
  test: Test | null;
  start: i32;
  end: i32;
  stride: u32;
}

// Kinds of tests. A comparison is a set of the outcomes that satisfy it.
export const LESS: u32 = 1;
export const EQUAL: u32 = 2;
export const GREATER: u32 = 4;
export const MATCHES: u32 = 8;
export const EXISTS: u32 = 9;
export const NOT: u32 = 10;
export const ALL: u32 = 11;
export const ANY: u32 = 12;
// Kinds of operands.
export const CURRENT: u32 = 13;
export const ROOT: u32 = 14;
export const CONSTANT: u32 = 15;

@unmanaged
export class Test {
  kind: u32;
  /** The first operand or inner test. Each has the following one as `next`. */
  first: Test | null;
  next: Test | null;
  path: Step | null;
  /** Normalized text. */
  constant: usize;
}

const DOLLAR: u32 = 0x24;
const STAR: u32 = 0x2a;
const APOSTROPHE: u32 = 0x27;
const BANG: u32 = 0x21;
const EQUALS: u32 = 0x3d;
/** The punctuation that a word may have, as bits by character code: #$%+-/: and ^_`~ */
const WORD_LOW: u64 = 0x0400a83800000000;
const WORD_HIGH: u64 = 0x40000001c0000000;
/** Bounds of what a byte of a path adds to `steps()` and to `literals()`. */
const STEP_BYTES: u32 = 64;
const LITERAL_BYTES: u32 = 8;

let source: usize = 0;
let at: usize = 0;
let end: usize = 0;
let nesting: u32 = 0;

export function isLegacy(path: Span): bool {
  if (spanLength(path) == 0 || byteAt(spanData(path)) != DOLLAR) return true;
  const second = byteAt(spanData(path) + 1);
  return spanLength(path) > 1 && second != POINT && second != OPEN_ARRAY;
}

@inline
export function isRootPath(path: Span): bool {
  return spanLength(path) == 1 && (byteAt(spanData(path)) == DOLLAR || byteAt(spanData(path)) == POINT);
}

/** Null for the root, and after a failure. The steps are valid until the next call. */
export function compilePath(path: Span): Step | null {
  if (isRootPath(path)) return null;
  const length = spanLength(path);
  if (length > JSON_PATH_MAX) fail(JSON_PATH_TOO_COMPLEX);
  steps().length = 0;
  literals().length = 0;
  forgetPattern();
  // The buffers never move, so steps can have addresses.
  if (!mayContinue(length * PATH_BYTE_COST)) return null;
  if (!reserve(steps(), (length + 2) * STEP_BYTES) || !reserve(literals(), (length + 4) * LITERAL_BYTES)) return null;
  source = at = spanData(path);
  end = source + length;
  nesting = 0;
  if (!isLegacy(path)) at++;
  const first = parsePath(at == source);
  if (first == null || peek() != 0 || at != end) invalid();
  return hasFailed() ? null : first;
}

function invalid(): void {
  fail(JSON_INVALID_PATH, <u32>(at - source));
}

/** Skips spaces. 0 at the end, and after a failure. */
function peek(): u32 {
  while (at < end && byteAt(at) == 0x20) at++;
  return at < end && !hasFailed() ? byteAt(at) : 0;
}

function take(byte: u32): bool {
  if (peek() != byte) return false;
  at++;
  return true;
}

function takePair(first: u32, second: u32): bool {
  if (peek() != first || at + 1 == end || byteAt(at + 1) != second) return false;
  at += 2;
  return true;
}

function expect(byte: u32): void {
  if (!take(byte)) invalid();
}

function newStep(kind: u32): Step {
  const step = push<Step>(steps());
  step.kind = kind;
  step.next = step.other = null;
  return step;
}

function newTest(kind: u32, first: Test | null): Test {
  const test = push<Test>(steps());
  test.kind = kind;
  test.first = first;
  test.next = null;
  return test;
}

/** With `mayOmitPoint`, the first segment may be a bare word. */
function parsePath(mayOmitPoint: bool): Step | null {
  let first: Step | null = null;
  let last: Step | null = null;
  while (true) {
    const followsDescent = last != null && last.kind == DESCENT;
    const isDescent = !followsDescent && takePair(POINT, POINT);
    if (!(followsDescent || isDescent || take(POINT) || peek() == OPEN_ARRAY || (last == null && mayOmitPoint))) break;
    const step = isDescent ? newStep(DESCENT) : parseSegment();
    if (last == null) first = step;
    else last.next = step;
    last = step;
  }
  return first;
}

function parseSegment(): Step {
  if (take(STAR)) return newStep(WILDCARD);
  if (!take(OPEN_ARRAY)) return parseWord();
  const first = parseSelector();
  for (let last = first; take(COMMA); last = changetype<Step>(last.other)) last.other = parseSelector();
  expect(CLOSE_ARRAY);
  return first;
}

function isWordByte(byte: u32): bool {
  if (isDigit(byte) || (byte | 0x20) - 0x61 < 26 || byte > 127) return true;
  return (((byte < 64 ? WORD_LOW : WORD_HIGH) >> <u64>byte) & 1) != 0;
}

function parseWord(): Step {
  const step = newStep(NAME);
  const start = endOf(literals());
  let to = start;
  store<u8>(to++, QUOTE);
  while (at < end && isWordByte(byteAt(at)) && !hasFailed()) to = copyCharacter(to);
  if (to == start + 1) invalid();
  step.name = endString(start, to);
  return step;
}

/** A backslash escapes the quote and itself. Before anything else it stays, as regular expressions need. */
function parseString(): Span {
  const quote = byteAt(at++);
  const start = endOf(literals());
  let to = start;
  store<u8>(to++, QUOTE);
  while (at < end && byteAt(at) != quote && !hasFailed()) {
    if (byteAt(at) == BACKSLASH && at + 1 < end && (byteAt(at + 1) == quote || byteAt(at + 1) == BACKSLASH)) at++;
    to = copyCharacter(to);
  }
  expect(quote);
  return endString(start, to);
}

function copyCharacter(to: usize): usize {
  if (byteAt(at) < 128) return writeEscaped(to, byteAt(at++));
  let length = sequenceLength(at, end);
  if (length == 0) invalid();
  for (; length != 0; length--) store<u8>(to++, byteAt(at++));
  return to;
}

function endString(start: usize, to: usize): Span {
  store<u8>(to++, QUOTE);
  literals().length += <u32>(to - start);
  return span(start, <u32>(to - start));
}

@inline
function isAtString(): bool {
  return peek() == QUOTE || peek() == APOSTROPHE;
}

@inline
function isAtNumber(): bool {
  return isDigit(peek()) || peek() == MINUS;
}

function parseSelector(): Step {
  if (take(STAR)) return newStep(WILDCARD);
  const step = newStep(INDEX);
  if (isAtString()) {
    step.kind = NAME;
    step.name = parseString();
  } else if (take(0x3f)) {
    step.kind = FILTER;
    step.test = parseList(ANY);
  } else {
    step.start = peek() == COLON ? 0 : parseInteger();
    if (!take(COLON)) return step;
    step.kind = SLICE;
    step.end = isAtNumber() ? parseInteger() : i32.MAX_VALUE;
    step.stride = take(COLON) && isAtNumber() ? parseInteger() : 1;
    if (<i32>step.stride <= 0) invalid();
  }
  return step;
}

/** No array is as long as the number at which it saturates. */
function parseInteger(): i32 {
  const isNegative = take(MINUS);
  const start = at;
  let n: i64 = 0;
  while (at < end && isDigit(byteAt(at))) n = min<i64>(n * 10 + (byteAt(at++) & 15), i32.MAX_VALUE);
  if (at == start) invalid();
  return <i32>(isNegative ? -n : n);
}

/** `kind` is ANY or ALL. */
function parseList(kind: u32): Test {
  const operator: u32 = kind == ANY ? 0x7c : 0x26;
  const first = kind == ANY ? parseList(ALL) : parseTest();
  let last = first;
  while (takePair(operator, operator)) {
    last.next = kind == ANY ? parseList(ALL) : parseTest();
    last = changetype<Test>(last.next);
  }
  return last == first ? first : newTest(kind, first);
}

function parseTest(): Test {
  if (++nesting > JSON_NESTING_MAX) fail(JSON_PATH_TOO_COMPLEX);
  let test: Test;
  if (take(BANG)) {
    test = newTest(NOT, parseTest());
  } else if (take(0x28)) {
    test = parseList(ANY);
    expect(0x29);
  } else {
    test = parseComparison();
  }
  nesting--;
  return test;
}

function parseComparison(): Test {
  const left = parseOperand();
  const isNegated = takePair(BANG, EQUALS);
  let kind = EXISTS;
  if (isNegated || takePair(EQUALS, EQUALS)) kind = EQUAL;
  else if (takePair(EQUALS, 0x7e)) kind = MATCHES;
  else if (take(0x3c)) kind = take(EQUALS) ? LESS | EQUAL : LESS;
  else if (take(0x3e)) kind = take(EQUALS) ? GREATER | EQUAL : GREATER;
  if (kind != EXISTS) left.next = parseOperand();
  return isNegated ? newTest(NOT, newTest(kind, left)) : newTest(kind, left);
}

function parseOperand(): Test {
  const operand = newTest(take(0x40) ? CURRENT : take(DOLLAR) ? ROOT : CONSTANT, null);
  if (operand.kind != CONSTANT) operand.path = parsePath(false);
  else operand.constant = isAtString() ? spanData(parseString()) : parseScalar();
  return operand;
}

/** A number, `true`, `false` or `null`. */
function parseScalar(): usize {
  const start = at;
  const constant = endOf(literals());
  if (hasFailed()) return constant;
  while (at < end && (isWordByte(byteAt(at)) || byteAt(at) == POINT)) at++;
  appendSpan(literals(), parseJson(span(start, <u32>(at - start))));
  appendByte(literals(), COMMA);
  if (hasFailed() && failure != TAKES_LONG) {
    forgetFailure();
    at = start;
    invalid();
  }
  return constant;
}
