/**
 * Long lines: a `get` may name any number of keys. The line is collected in the carry block and framed once complete.
 * Its newline stays unconsumed until the last key is framed, so that the host calls the framer again.
 *
 *   CONN_CARRY         the block
 *   CONN_CARRY_LENGTH  bytes of the line in it
 *   CONN_BYTES_LEFT    of a whole line: where the next key is
 */
import { Pair, pair } from "../../base/pair";
import {
  CONN_ARGS_LEFT, CONN_BYTES_LEFT, CONN_CARRY, CONN_CARRY_LENGTH, FRAMED_ALL, FRAMED_BROKEN, FRAMED_FULL,
} from "../../layout/connection";
import { allocateWork, extend, free, sizeOf } from "../../memory/heap";
import { framer } from "../staging";
import { KEYS, LONG_LINE, LONG_WHOLE } from "./pending";
import { frameKeys, frameLine, nextUnframedKey, trimLine } from "./text";

/** Large enough to be a page run, which can grow in place. */
const FIRST_BYTES: u32 = 65536;

@inline
export function isLong(state: u32): bool {
  return state >= LONG_LINE;
}

/** Starts a long line. `state` is LONG_LINE, or LONG_KEYS if its first keys are already framed. */
export function beginLong(connection: usize, state: u32): void {
  store<u32>(connection, state, CONN_ARGS_LEFT);
  store<u32>(connection, 0, CONN_CARRY_LENGTH);
}

/** Collects input, and frames the line once it is complete. Returns (FRAMED_..., end of the input consumed). */
export function frameLong(connection: usize, at: usize, end: usize): Pair {
  const state = load<u32>(connection, CONN_ARGS_LEFT);
  let newline = at;
  if (state != LONG_WHOLE) {
    while (newline < end && load<u8>(newline) != 0x0a) newline++;
    if (!gather(connection, at, <u32>(newline - at))) return pair(FRAMED_BROKEN, <u32>newline);
    if (newline == end) return pair(FRAMED_ALL, <u32>newline);
  }
  const line: usize = load<u32>(connection, CONN_CARRY);
  const lineEnd = trimLine(line, line + load<u32>(connection, CONN_CARRY_LENGTH));
  const from = state == LONG_WHOLE ? line + load<u32>(connection, CONN_BYTES_LEFT) : line;
  store<u32>(connection, 0, CONN_ARGS_LEFT);
  const result = state == LONG_LINE ? frameLine(connection, line, lineEnd) : frameKeys(connection, from, lineEnd);
  if (load<u32>(connection, CONN_ARGS_LEFT) == KEYS) {
    store<u32>(connection, LONG_WHOLE, CONN_ARGS_LEFT);
    store<u32>(connection, <u32>(nextUnframedKey() - line), CONN_BYTES_LEFT);
    return pair(result == FRAMED_ALL ? FRAMED_FULL : result, <u32>newline);
  }
  store<u32>(connection, 0, CONN_CARRY);
  free(line);
  return pair(result, <u32>newline + 1);
}

/** Appends to the block. Returns false if over the limit or out of memory. */
function gather(connection: usize, from: usize, bytes: u32): bool {
  const length = load<u32>(connection, CONN_CARRY_LENGTH);
  if (<u64>length + bytes > <u64>framer().maxHeld || !makeSpace(connection, length, bytes)) return false;
  memory.copy(load<u32>(connection, CONN_CARRY) + length, from, bytes);
  store<u32>(connection, length + bytes, CONN_CARRY_LENGTH);
  return true;
}

function makeSpace(connection: usize, length: u32, bytes: u32): bool {
  const block: usize = load<u32>(connection, CONN_CARRY);
  const capacity: u32 = block == 0 ? 0 : sizeOf(block);
  if (length + bytes <= capacity) return true;
  const size = max<u32>(max<u32>(FIRST_BYTES, capacity * 2), length + bytes);
  if (block != 0 && extend(block, size)) return true;
  const larger = allocateWork(size);
  if (larger == 0) return false;
  if (block != 0) {
    memory.copy(larger, block, length);
    free(block);
  }
  store<u32>(connection, <u32>larger, CONN_CARRY);
  return true;
}
