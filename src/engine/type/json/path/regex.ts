/**
 * The regular expressions of `=~`. A pattern becomes a program, whose threads run in lockstep (Thompson, 1968), so the
 * time is at most the product of the two lengths. As in Redis, an invalid pattern matches nothing. Classes such as `\w`
 * and the flag `i` know only ASCII; `\p` and the flags `x`, `u` and `U` are refused.
 */
import { Span, spanData, spanLength } from "../../../base/span";
import { JSON_UNSUPPORTED_PATTERN } from "../../../generated/texts";
import {
  PATTERN_CLASS_COST, PATTERN_DEPTH_MAX, PATTERN_INSTRUCTION_COST, PATTERN_SET_BYTES_PER_UNIT, PATTERN_SIZE_MAX,
  PATTERN_STATE_COST, PATTERN_STEP_COST,
} from "../../../layout/json";
import {
  BACKSLASH, byteAt, CLOSE_ARRAY, CLOSE_OBJECT, COLON, COMMA, isDigit, MINUS, OPEN_ARRAY, OPEN_OBJECT, POINT,
} from "../text/scan";
import { codePointAt, decodeString, escapedByte, hexValue, NOT_ESCAPED, sequenceLength } from "../text/strings";
import {
  countOf, fail, hasFailed, mayContinue, names, program, push, recordAt, reserve, setCount, temporary,
} from "../work";

/** Takes a character that is in one of the `a` RANGEs after it. `b` has its flags. */
const CLASS: u32 = 0;
/** The characters from `a` to `b`. */
const RANGE: u32 = 1;
/** Goes on `a` instructions further. FORK also goes on with the next. */
const JUMP: u32 = 2;
const FORK: u32 = 3;
/** Goes on if the place has one of the properties `a`. */
const ASSERT: u32 = 4;

const IGNORES_CASE: u32 = 1;
const IS_MULTILINE: u32 = 2;
const POINT_TAKES_ALL: u32 = 4;
const IS_NEGATED: u32 = 8;

const AT_START: u32 = 1;
const AT_END: u32 = 2;
const AFTER_NEWLINE: u32 = 4;
const BEFORE_NEWLINE: u32 = 8;
const AT_BOUNDARY: u32 = 16;
const AT_NO_BOUNDARY: u32 = 32;

@unmanaged
class Instruction {
  kind: u32;
  a: u32;
  b: u32;
}

const NEWLINE: u32 = 10;
const CARET: u32 = 0x5e;
const BAR: u32 = 0x7c;
const QUESTION: u32 = 0x3f;
const CLOSE_GROUP: u32 = 0x29;
const CODE_MAX: u32 = 0x10ffff;
const NONE: u32 = u32.MAX_VALUE;

/** The string whose program is in `program()`. */
let compiled: usize = 0;
let isValid: bool = false;
let at: usize = 0;
let end: usize = 0;
let flags: u32 = 0;

/** Call when the address of the last pattern may mean another. */
export function forgetPattern(): void {
  compiled = 0;
}

/** Both are normalized strings. */
export function matchesPattern(subject: usize, pattern: usize): bool {
  if (pattern != compiled) {
    compiled = pattern;
    beginText(decodeString(pattern, temporary()));
    program().length = 0;
    flags = 0;
    isValid = true;
    parseAlternatives(0);
    isValid = isValid && at == end;
  }
  if (!isValid || hasFailed()) return false;
  beginText(decodeString(subject, temporary()));
  return run();
}

function beginText(text: Span): void {
  at = spanData(text);
  end = at + spanLength(text);
}

/** NONE at the end. */
function nextCharacter(): u32 {
  if (at >= end) return NONE;
  const length = max<u32>(sequenceLength(at, end), 1);
  at += length;
  return codePointAt(at - length, length);
}

function peek(): u32 {
  return at < end && isValid && mayContinue(PATTERN_STEP_COST) ? byteAt(at) : NONE;
}

function take(byte: u32): bool {
  const isThere = peek() == byte;
  at += <usize>isThere;
  return isThere;
}

@inline
function size(): u32 {
  return countOf<Instruction>(program());
}

@inline
function instructionAt(index: u32): Instruction {
  return recordAt<Instruction>(program(), index);
}

/** Jumps are relative, so the instructions from `index` on can move. */
function insert(index: u32, kind: u32, a: u32, b: u32 = 0): void {
  if (size() == PATTERN_SIZE_MAX) fail(JSON_UNSUPPORTED_PATTERN);
  if (!mayContinue(PATTERN_INSTRUCTION_COST + size() - index)) return;
  push<Instruction>(program());
  if (hasFailed()) return;
  const place = changetype<usize>(instructionAt(index));
  const moved = (size() - 1 - index) * offsetof<Instruction>();
  if (moved != 0) memory.copy(place + offsetof<Instruction>(), place, moved);
  instructionAt(index).kind = kind;
  instructionAt(index).a = a;
  instructionAt(index).b = b;
}

@inline
function add(kind: u32, a: u32, b: u32 = 0): void {
  insert(size(), kind, a, b);
}

function parseAlternatives(depth: u32): void {
  const start = size();
  parseSequence(depth);
  while (take(BAR)) {
    insert(start, FORK, size() + 2 - start);
    const jump = size();
    parseSequence(depth);
    insert(jump, JUMP, size() + 1 - jump);
  }
}

function parseSequence(depth: u32): void {
  for (let c = peek(); c != NONE && c != BAR && c != CLOSE_GROUP; c = peek()) {
    const start = size();
    parseAtom(depth);
    while (parseRepetition(start)) take(QUESTION);
  }
}

function parseAtom(depth: u32): void {
  const c = nextCharacter();
  const start = size();
  if (c == 0x28) {
    parseGroup(depth);
  } else if (c == CARET) {
    add(ASSERT, (flags & IS_MULTILINE) != 0 ? AT_START | AFTER_NEWLINE : AT_START);
  } else if (c == 0x24) {
    add(ASSERT, (flags & IS_MULTILINE) != 0 ? AT_END | BEFORE_NEWLINE : AT_END);
  } else if (c == 0x2a || c == 0x2b || c == QUESTION || c == OPEN_OBJECT) {
    isValid = false;
  } else if (c != BACKSLASH || !parseAssertion()) {
    const isNegated = c == POINT || (c == OPEN_ARRAY && take(CARET));
    if (c == OPEN_ARRAY) parseRanges();
    else if (c != POINT) addSingle(c == BACKSLASH ? parseEscape() : c);
    else if ((flags & POINT_TAKES_ALL) == 0) addSingle(NEWLINE);
    insert(start, CLASS, size() - start, flags | (isNegated ? IS_NEGATED : 0));
  }
}

/** `\A`, `\z`, `\b` or `\B`. */
function parseAssertion(): bool {
  const edge = take(0x41) ? AT_START : take(0x7a) ? AT_END : 0;
  const place = edge != 0 ? edge : take(0x62) ? AT_BOUNDARY : take(0x42) ? AT_NO_BOUNDARY : 0;
  if (place != 0) add(ASSERT, place);
  return place != 0;
}

function parseGroup(depth: u32): void {
  const outer = flags;
  if (depth == PATTERN_DEPTH_MAX) fail(JSON_UNSUPPORTED_PATTERN);
  if (take(QUESTION)) {
    take(0x50);
    if (take(0x3c)) {
      // The group's name does not matter.
      while (isWordCharacter(peek())) at++;
      isValid = take(0x3e);
    } else {
      parseFlags();
      // Flags alone last until the end of the enclosing group.
      if (take(CLOSE_GROUP)) return;
      isValid = take(COLON);
    }
  }
  if (!hasFailed()) parseAlternatives(depth + 1);
  isValid = take(CLOSE_GROUP);
  flags = outer;
}

function parseFlags(): void {
  for (let isOn = true; ; ) {
    if (take(MINUS)) isOn = false;
    const flag = take(0x69) ? IGNORES_CASE : take(0x6d) ? IS_MULTILINE : take(0x73) ? POINT_TAKES_ALL : 0;
    if (flag == 0) break;
    flags = isOn ? flags | flag : flags & ~flag;
  }
  if (isWordCharacter(peek())) fail(JSON_UNSUPPORTED_PATTERN);
}

function parseRanges(): void {
  do {
    // Classes in a class, such as [:alpha:].
    if (peek() == OPEN_ARRAY) fail(JSON_UNSUPPORTED_PATTERN);
    const low = parseRangeEnd();
    if (low != NONE && at + 1 < end && byteAt(at + 1) != CLOSE_ARRAY && take(MINUS)) {
      const high = parseRangeEnd();
      isValid = isValid && high != NONE && low <= high;
      add(RANGE, low, high);
    } else {
      addSingle(low);
    }
  } while (peek() != NONE && peek() != CLOSE_ARRAY);
  isValid = take(CLOSE_ARRAY);
}

@inline
function parseRangeEnd(): u32 {
  return take(BACKSLASH) ? parseEscape() : nextCharacter();
}

function addSingle(c: u32): void {
  if (c != NONE) add(RANGE, c, c);
}

/** Returns the character. For a class such as `\d`, it adds the ranges and returns NONE. */
function parseEscape(): u32 {
  const letter = nextCharacter();
  const lower = letter | 0x20;
  if (lower == 0x64 || lower == 0x73 || lower == 0x77) {
    // A range begins where the class changes.
    let low = NONE;
    for (let c: u32 = 0; c <= 128; c++) {
      const isIn = lower == 0x64 ? isDigit(c) : lower == 0x73 ? c == 0x20 || c - 9 < 5 : isWordCharacter(c);
      if (isIn == (letter == lower)) {
        low = min(low, c);
      } else if (low != NONE) {
        add(RANGE, low, c - 1);
        low = NONE;
      }
    }
    if (low != NONE) add(RANGE, low, CODE_MAX);
    mayContinue(PATTERN_CLASS_COST);
    return NONE;
  }
  if (letter == 0x78 && at + 2 <= end && (hexValue(byteAt(at)) | hexValue(byteAt(at + 1))) < 16) {
    at += 2;
    return (hexValue(byteAt(at - 2)) << 4) | hexValue(byteAt(at - 1));
  }
  if (escapedByte(letter) != NOT_ESCAPED) return escapedByte(letter);
  if (letter == NONE || isDigit(letter)) isValid = false;
  else if (lower - 0x61 < 26) fail(JSON_UNSUPPORTED_PATTERN);
  return letter;
}

/** Repeats the instructions from `start` on, if an operator follows. */
function parseRepetition(start: u32): bool {
  let least: u32 = 0;
  let most = NONE;
  if (take(0x2b)) {
    least = 1;
  } else if (take(QUESTION)) {
    most = 1;
  } else if (take(OPEN_OBJECT)) {
    least = most = parseCount();
    if (take(COMMA)) most = parseCount();
    isValid = take(CLOSE_OBJECT) && least != NONE && least <= most;
  } else if (!take(0x2a)) {
    return false;
  }
  if (!isValid) return false;
  const length = size() - start;
  const copies = most == NONE ? max<u32>(least, 1) : most;
  // The original is the first copy, and gets its fork last.
  for (let i: u32 = 1; i < copies && mayContinue(PATTERN_STEP_COST); i++) {
    if (i >= least) add(FORK, length + 1);
    for (let j = start; j < start + length; j++) add(instructionAt(j).kind, instructionAt(j).a, instructionAt(j).b);
  }
  if (most == NONE) add(FORK, -length);
  if (copies == 0) setCount<Instruction>(program(), start);
  else if (least == 0) insert(start, FORK, size() + 1 - start);
  return true;
}

/** NONE if there are no digits. */
function parseCount(): u32 {
  if (!isDigit(peek())) return NONE;
  let count: u32 = 0;
  while (isDigit(peek())) count = min(count * 10 + (byteAt(at++) & 15), PATTERN_SIZE_MAX + 1);
  return count;
}

function isWordCharacter(c: u32): bool {
  return isDigit(c) || (c | 0x20) - 0x61 < 26 || c == 0x5f;
}

function isInClass(index: u32, c: u32): bool {
  const own = instructionAt(index);
  const otherCase = (own.b & IGNORES_CASE) != 0 && (c | 0x20) - 0x61 < 26 ? c ^ 0x20 : c;
  let isIn = false;
  for (let i = index + own.a; i != index && !isIn; i--) {
    const range = instructionAt(i);
    isIn = c - range.a <= range.b - range.a || otherCase - range.a <= range.b - range.a;
  }
  return isIn != ((own.b & IS_NEGATED) != 0);
}

function propertiesBetween(before: u32, after: u32): u32 {
  return (before == NONE ? AT_START : before == NEWLINE ? AFTER_NEWLINE : 0)
    | (after == NONE ? AT_END : after == NEWLINE ? BEFORE_NEWLINE : 0)
    | (isWordCharacter(before) != isWordCharacter(after) ? AT_BOUNDARY : AT_NO_BOUNDARY);
}

/** A set of threads: their number, each one's instruction, and for each instruction the round in which it was added. */
function addThread(threads: usize, index: u32, round: u32): void {
  const mark = threads + ((size() + 2 + index) << 2);
  if (load<u32>(mark) == round) return;
  store<u32>(mark, round);
  store<u32>(threads, load<u32>(threads) + 1);
  store<u32>(threads + (load<u32>(threads) << 2), index);
}

/** Whether the program reaches its end from any place in the text. */
function run(): bool {
  const setBytes = (size() * 2 + 3) << 2;
  // No text is being parsed while a path runs.
  names().length = 0;
  if (!mayContinue(setBytes / PATTERN_SET_BYTES_PER_UNIT) || !reserve(names(), setBytes * 2)) return false;
  memory.fill(names().data, 0, setBytes * 2);
  let before = NONE;
  for (let round: u32 = 1; ; round++) {
    const threads = names().data + (round & 1) * setBytes;
    const following = names().data + (~round & 1) * setBytes;
    const c = nextCharacter();
    store<u32>(following, 0);
    addThread(threads, 0, round);
    for (let i: u32 = 1; i <= load<u32>(threads); i++) {
      const index = load<u32>(threads + (i << 2));
      if (index == size()) return true;
      const own = instructionAt(index);
      if (!mayContinue(PATTERN_STATE_COST + (own.kind == CLASS ? own.a : 0))) return false;
      if (own.kind == CLASS) {
        if (c != NONE && isInClass(index, c)) addThread(following, index + 1 + own.a, round + 1);
      } else if (own.kind != ASSERT) {
        addThread(threads, index + own.a, round);
        if (own.kind == FORK) addThread(threads, index + 1, round);
      } else if ((propertiesBetween(before, c) & own.a) != 0) {
        addThread(threads, index + 1, round);
      }
    }
    if (c == NONE) break;
    before = c;
  }
  return false;
}
