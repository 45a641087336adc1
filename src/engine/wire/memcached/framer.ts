/**
 * Parses a memcached connection's input into frames. The first byte selects the text or the binary protocol. A read may
 * end at any byte:
 *
 *   - an unfinished line, or the unfinished head of a binary request, is carried over to the next read;
 *   - a long line, which only a `get` has, is gathered in a block until it is whole;
 *   - a value that has not arrived in full waits in the request's block;
 *   - a `get` that fills the staging area resumes at its next key.
 */
import { copyBytes } from "../../base/bytes";
import { firstOf, secondOf } from "../../base/pair";
import { MC_AUTH } from "../../generated/commands";
import { MC_BAD_AUTH_END, MC_BAD_CHUNK as BAD_CHUNK_TEXT } from "../../generated/texts";
import { EXTERNAL_MIN, FRAME_HEADER, PROTOCOL_MEMCACHED, PROTOCOL_MEMCACHED_BINARY } from "../../layout/batch";
import {
  BROKEN_TOO_LARGE, CONN_ARGC, CONN_ARGS_LEFT, CONN_AUTHENTICATED, CONN_BITS, CONN_BYTES_LEFT, CONN_COMMAND, CONN_FLAGS,
  CONN_PROTOCOL, CONN_UNDECIDED, FRAMED_ALL, FRAMED_BROKEN, FRAMED_FULL,
} from "../../layout/connection";
import { MC_BAD_CHUNK, MC_META, MC_QUIET } from "../../layout/memcached";
import { BINARY_REQUEST } from "../../layout/memcached-binary";
import { SCRATCH_TEXT } from "../../layout/memory";
import { free } from "../../memory/heap";
import { keepCarry, takeCarry } from "../carry";
import { dropArguments } from "../connections";
import {
  appendExternal, beginExternal, closeExternal, forgetKept, frameAt, isExternalOpen, isInHeap, keepRequest, moveWrite,
  reserveArgument, resumeRequest, writeAt,
} from "../request";
import { beginFraming, closeBatches, framer } from "../staging";
import { BINARY_UNFINISHED, binaryHead } from "./binary";
import { answer, countArgument, leaveToAcceptor, routeMemcached } from "./frame";
import { beginLong, frameLong, isLong } from "./long-line";
import { CLOSING, DATA, FRAMED_VALUE, KEYS, LONG_KEYS, LONG_LINE, SWALLOW } from "./pending";
import { frameKeys, frameLine, nextUnframedKey, trimLine } from "./text";

const QUIT: u32 = 0x74697571;
/** Longest line that is carried over; memcached's limit for all but `get`. */
const LINE_MAX: usize = 2048;

/** Internal result, besides FRAMED_...: more input is needed. */
const UNFINISHED: u32 = 101;

let cursor: usize = 0;

/** Same contract as `frameResp`. */
export function frameMemcached(connection: usize, id: u32, start: usize, end: usize, replies: u32): u32 {
  const f = beginFraming(connection, id);
  cursor = isLong(load<u32>(connection, CONN_ARGS_LEFT)) ? start : takeCarry(connection, start);
  if ((load<u8>(connection, CONN_FLAGS) & CONN_UNDECIDED) != 0 && cursor != end) decide(connection);
  const binary = load<u8>(connection, CONN_PROTOCOL) == PROTOCOL_MEMCACHED_BINARY;
  while (true) {
    let result: u32 = FRAMED_ALL;
    const state = load<u32>(connection, CONN_ARGS_LEFT);
    if (state == DATA) {
      resumeRequest(connection);
      result = readValue(connection, end, load<u32>(connection, CONN_BYTES_LEFT), binary);
    } else if (state == CLOSING) {
      store<u32>(connection, 0, CONN_ARGS_LEFT);
      store<u32>(SCRATCH_TEXT, QUIT);
      result = leaveToAcceptor(connection, SCRATCH_TEXT, 4);
    } else {
      // Checked even after the last request, because the next connection needs space for a frame.
      if (f.full != 0) return stop(FRAMED_FULL);
      if (cursor == end) return stop(FRAMED_ALL);
      if (f.index >= replies) return stop(FRAMED_FULL);
      if (state == SWALLOW) {
        if (!discardInput(connection, end)) return stop(FRAMED_ALL);
        continue;
      }
      if (binary) result = readHead(connection, end);
      else result = isLong(state) ? readLong(connection, end) : readLine(connection, end, state);
    }
    if ((result & FRAMED_VALUE) != 0) result = beginValue(connection, end, result & ~FRAMED_VALUE, binary);
    if (result == UNFINISHED) return carry(connection, end);
    if (result != FRAMED_ALL) return stop(result);
  }
}

/** Selects the protocol from the first byte. */
function decide(connection: usize): void {
  store<u8>(connection, load<u8>(connection, CONN_FLAGS) & ~CONN_UNDECIDED, CONN_FLAGS);
  const protocol = load<u8>(cursor) == BINARY_REQUEST ? PROTOCOL_MEMCACHED_BINARY : PROTOCOL_MEMCACHED;
  store<u8>(connection, protocol, CONN_PROTOCOL);
}

function stop(result: u32): u32 {
  framer().stoppedAt = <u32>cursor;
  closeBatches();
  return result;
}

function carry(connection: usize, end: usize): u32 {
  if (!keepCarry(connection, cursor, end)) return broken();
  cursor = end;
  return stop(FRAMED_ALL);
}

function broken(): u32 {
  framer().brokenReason = BROKEN_TOO_LARGE;
  return stop(FRAMED_BROKEN);
}

/** Discards the body of a refused request. Returns false if more of it is to come. */
function discardInput(connection: usize, end: usize): bool {
  const left = load<u32>(connection, CONN_BYTES_LEFT);
  const take = min<u32>(left, <u32>(end - cursor));
  cursor += take;
  store<u32>(connection, left - take, CONN_BYTES_LEFT);
  if (take == left) store<u32>(connection, 0, CONN_ARGS_LEFT);
  return take == left;
}

function readLine(connection: usize, end: usize, state: u32): u32 {
  const at = cursor;
  let newline = at;
  while (newline < end && load<u8>(newline) != 0x0a) newline++;
  if (newline == end) {
    if (end - at <= LINE_MAX) return UNFINISHED;
    if (state != KEYS && !mayBeLong(connection, at)) return FRAMED_BROKEN;
    beginLong(connection, state == KEYS ? LONG_KEYS : LONG_LINE);
    return FRAMED_ALL;
  }
  const lineEnd = trimLine(at, newline);
  cursor = newline + 1;
  const result = state == KEYS ? frameKeys(connection, at, lineEnd) : frameLine(connection, at, lineEnd);
  if (load<u32>(connection, CONN_ARGS_LEFT) == KEYS) {
    cursor = nextUnframedKey();
    return result == FRAMED_ALL ? FRAMED_FULL : result;
  }
  return result;
}

/** Only a `get` may be long. */
function mayBeLong(connection: usize, at: usize): bool {
  if ((load<u8>(connection, CONN_FLAGS) & CONN_AUTHENTICATED) == 0) return false;
  let first = at;
  while (load<u8>(first) == 0x20) first++;
  if (first - at > 100) return false;
  return load<u32>(first) == 0x20746567 || (load<u32>(first) == 0x73746567 && load<u8>(first, 4) == 0x20);
}

function readLong(connection: usize, end: usize): u32 {
  const framed = frameLong(connection, cursor, end);
  const result = firstOf(framed);
  cursor = secondOf(framed);
  return result == FRAMED_BROKEN ? tooLarge() : result;
}

function readHead(connection: usize, end: usize): u32 {
  const framed = binaryHead(connection, cursor, end);
  const result = firstOf(framed);
  if (result == BINARY_UNFINISHED) return UNFINISHED;
  cursor = secondOf(framed);
  return result;
}

/** Starts reading the value that completes the frame. In the text protocol, CR LF follows it. */
function beginValue(connection: usize, end: usize, length: u32, binary: bool): u32 {
  const left = binary ? length : length + 2;
  if (length > EXTERNAL_MIN) {
    if (!beginExternal(connection, length, <u32>(end - cursor))) return tooLarge();
  } else {
    if (!reserveArgument(connection, length)) return tooLarge();
    store<u32>(writeAt, length);
    moveWrite(writeAt + 4);
  }
  countArgument(connection);
  store<u32>(connection, DATA, CONN_ARGS_LEFT);
  return readValue(connection, end, left, binary);
}

function tooLarge(): u32 {
  framer().brokenReason = BROKEN_TOO_LARGE;
  return FRAMED_BROKEN;
}

/** Consumes the available bytes of the value. `left` is the number outstanding, including CR LF. */
function readValue(connection: usize, end: usize, left: u32, binary: bool): u32 {
  const tail: u32 = binary ? 0 : 2;
  if (left > tail) {
    const data = min<u32>(left - tail, <u32>(end - cursor));
    if (isExternalOpen(connection)) {
      if (!appendExternal(connection, cursor, data, left - tail)) return tooLarge();
    } else {
      if (!reserveArgument(connection, left)) return tooLarge();
      copyBytes(writeAt, cursor, data);
      moveWrite(writeAt + data);
    }
    cursor += data;
    left -= data;
  }
  while (left != 0 && left <= tail && cursor != end) {
    if (load<u8>(cursor++) != (left == 2 ? 0x0d : 0x0a)) {
      store<u32>(connection, load<u32>(connection, CONN_BITS) | MC_BAD_CHUNK, CONN_BITS);
    }
    left--;
  }
  if (left != 0) {
    store<u32>(connection, left, CONN_BYTES_LEFT);
    return keepRequest(connection) ? UNFINISHED : tooLarge();
  }
  if (isExternalOpen(connection)) closeExternal(connection);
  else moveWrite((writeAt + 3) & ~3);
  store<u32>(connection, 0, CONN_ARGS_LEFT);
  return (load<u32>(connection, CONN_BITS) & MC_BAD_CHUNK) != 0 ? refuseChunk(connection) : routeMemcached(connection);
}

/** Refuses a value that is not followed by CR LF. */
function refuseChunk(connection: usize): u32 {
  const bits = load<u32>(connection, CONN_BITS);
  const login = load<u16>(connection, CONN_COMMAND) == MC_AUTH;
  dropArguments(frameAt + FRAME_HEADER, load<u32>(connection, CONN_ARGC));
  if (isInHeap()) free(frameAt);
  forgetKept(connection);
  if ((bits & MC_QUIET) != 0 && (bits & MC_META) == 0) return FRAMED_ALL;
  return answer(connection, login ? MC_BAD_AUTH_END : BAD_CHUNK_TEXT);
}
