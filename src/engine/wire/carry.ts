/** The carry: the incomplete tail of a read, saved and prepended to the next read. */
import { moveBytes } from "../base/bytes";
import { CONN_CARRY, CONN_CARRY_LENGTH } from "../layout/connection";
import { allocateWork, free } from "../memory/heap";

/** Saves the bytes from `at` to `end`. Returns false if out of memory. */
export function keepCarry(connection: usize, at: usize, end: usize): bool {
  const length = <u32>(end - at);
  if (length == 0) return true;
  const block = allocateWork(length);
  if (block == 0) return false;
  moveBytes(block, at, length);
  store<u32>(connection, <u32>block, CONN_CARRY);
  store<u32>(connection, length, CONN_CARRY_LENGTH);
  return true;
}

/** Copies the carry into the space that the read buffer reserves before `start`. Returns the new start. */
export function takeCarry(connection: usize, start: usize): usize {
  const block: usize = load<u32>(connection, CONN_CARRY);
  if (block == 0) return start;
  const at = start - load<u32>(connection, CONN_CARRY_LENGTH);
  moveBytes(at, block, load<u32>(connection, CONN_CARRY_LENGTH));
  free(block);
  store<u32>(connection, 0, CONN_CARRY);
  return at;
}
