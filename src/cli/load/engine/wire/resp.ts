/**
 * Parses RESP2 and RESP3 replies (redis.io/docs/reference/protocol-spec). It skips element by element and inspects only
 * what determines the request's outcome.
 */
import { parseDecimal, parsedTo } from "../base";
import { Connection } from "../connection";
import { isReplaying } from "../given";
import { isVerified } from "../run";
import { DONE, ERROR, MISS } from "../settle";
import { bufferLine, lineAt, lineLength, takeLine } from "./line";
import { protocolError, endReply } from "./reply";
import { beginValue, feedValue } from "./value";

/** Parser modes: a line, or the bytes of a bulk string with its CR LF. */
const LINE: u32 = 0;
const BYTES: u32 = 1;

const BULK_ERROR: u32 = 0x21;
const ATTRIBUTES: u32 = 0x7c;
const PUSH: u32 = 0x3e;
const MAP: u32 = 0x25;
/** A larger length or element count is a protocol error. */
const COUNT_MAX: i64 = 0xffffffff;

export function readResp(c: Connection, at: usize, end: usize): void {
  while (at < end && c.events == 0) {
    if (c.mode == BYTES) {
      at = consumeBytes(c, at, end);
      continue;
    }
    if (c.elements == 0 && c.lineLength == 0 && !isVerified) {
      const next = endOfSimpleReply(c, at, end);
      if (next != 0) {
        endReply(c, DONE, 0, 0, next);
        at = next;
        continue;
      }
    }
    at = takeLine(c, at, end);
    if (at == 0) return;
    onLine(c, lineAt, lineLength, at);
  }
}

/** "+OK" and CR LF. */
const OK_LINE: u64 = 0x0a0d4b4f2b;
const OK_MASK: u64 = 0xffffffffff;

/**
 * Fast path: returns the end address of a complete `+OK` or bulk string. Returns 0 for anything else, which is then
 * parsed line by line. It may read past `end` (into SLACK), but those bytes never affect the result.
 */
@inline
function endOfSimpleReply(c: Connection, at: usize, end: usize): usize {
  if ((load<u64>(at) & OK_MASK) == OK_LINE) return at + 5 <= end ? at + 5 : 0;
  if (load<u8>(at) != 0x24) return 0;
  let digit: u32 = <u32>load<u8>(at, 1) - 0x30;
  if (digit > 9) return 0;
  let bytes = digit;
  at += 2;
  // At most seven digits.
  for (const last = at + 6; at < last; at++) {
    digit = <u32>load<u8>(at) - 0x30;
    if (digit > 9) break;
    bytes = bytes * 10 + digit;
  }
  if (load<u16>(at) != 0x0a0d) return 0;
  const next = at + bytes + 4;
  if (next > end || load<u16>(next - 2) != 0x0a0d) return 0;
  c.foundBytes = bytes;
  return next;
}

function consumeBytes(c: Connection, at: usize, end: usize): usize {
  const bytes = min<u64>(c.left, <u64>(end - at));
  if (c.left > 2) {
    const content = <u32>min<u64>(bytes, c.left - 2);
    if (c.isChecked) feedValue(c, at, content);
    // Keep the text of a bulk error.
    else if (c.first == BULK_ERROR) bufferLine(c, at, at + content);
  }
  c.left -= bytes;
  at += <usize>bytes;
  if (c.left != 0) return at;
  if (load<u8>(at - 1) != 0x0a) {
    protocolError(c, 0, 0);
    return at;
  }
  c.mode = LINE;
  const kept = c.lineLength;
  c.lineLength = 0;
  endElement(c, DONE, c.line, kept, at);
  return at;
}

function onLine(c: Connection, line: usize, length: u32, at: usize): void {
  const type: u32 = length == 0 ? 0 : load<u8>(line);
  const isTop = c.elements == 0;
  if (isTop) {
    c.elements = 1;
    c.first = type;
  }
  switch (type) {
    case 0x3a: // : integer
      // A missing key gives 0, or as its TTL -2.
      if (isReplaying && load<u8>(line, 1) != 0x30 && load<u16>(line, 1) != 0x322d) c.foundBytes += length;
      endElement(c, DONE, 0, 0, at);
      break;
    case 0x2b: // + simple string
    case 0x2c: // , double
    case 0x23: // # boolean
    case 0x28: // ( big number
      endElement(c, DONE, 0, 0, at);
      break;
    case 0x2d: // - error
      endElement(c, isTop ? ERROR : DONE, line + 1, length - 1, at);
      break;
    case 0x5f: // _ null
      endElement(c, isTop ? MISS : DONE, 0, 0, at);
      break;
    case 0x24: // $ string
    case 0x3d: // = verbatim string
    case 0x21: // ! bulk error
      beginString(c, line, length, at, isTop);
      break;
    case 0x2a: // * array
    case 0x7e: // ~ set
    case 0x3e: // > push
    case 0x25: // % map
    case 0x7c: // | attributes, which precede the element that they describe
      beginElements(c, type, line, length, at, isTop);
      break;
    default:
      protocolError(c, line, min<u32>(length, 64));
  }
}

const INVALID_COUNT: i64 = -2;

/** The length or element count after the type byte; -1 for null. Returns INVALID_COUNT after a protocol error. */
function readCount(c: Connection, line: usize, length: u32): i64 {
  const count = parseDecimal(line + 1, line + length);
  if (parsedTo != line + 1 && parsedTo == line + length && count >= -1 && count <= COUNT_MAX) return count;
  protocolError(c, line, min<u32>(length, 64));
  return INVALID_COUNT;
}

function beginString(c: Connection, line: usize, length: u32, at: usize, isTop: bool): void {
  const count = readCount(c, line, length);
  if (count == INVALID_COUNT) return;
  if (count < 0) {
    endElement(c, isTop ? MISS : DONE, 0, 0, at);
    return;
  }
  if (isTop && c.first != BULK_ERROR) beginValue(c, count);
  else if (isReplaying) c.foundBytes += <u32>count;
  c.left = count + 2;
  c.mode = BYTES;
}

function beginElements(c: Connection, type: u32, line: usize, length: u32, at: usize, isTop: bool): void {
  const count = readCount(c, line, length);
  if (count == INVALID_COUNT) return;
  if (count < 0) {
    endElement(c, isTop ? MISS : DONE, 0, 0, at);
    return;
  }
  c.elements += type == MAP || type == ATTRIBUTES ? count * 2 : count;
  // Nested attributes do not count as an element. The element that they describe follows.
  if (type == ATTRIBUTES && !isTop) return;
  endElement(c, DONE, 0, 0, at);
}

/** Ends an element; the last one ends the reply. Pushes and top-level attributes are not replies. */
function endElement(c: Connection, outcome: u32, text: usize, length: u32, at: usize): void {
  if (--c.elements != 0) return;
  if (c.first == PUSH || c.first == ATTRIBUTES) return;
  if (c.first == BULK_ERROR) outcome = ERROR;
  endReply(c, outcome, text, length, at);
}
