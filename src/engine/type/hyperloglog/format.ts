/**
 * A HyperLogLog is a string in Redis's format: a header, then 16384 registers (dense.ts or sparse.ts).
 *
 *   "HYLL" | u8 encoding | 3 unused | i64 cached count, negative if it is stale
 */
import { error, wrongType } from "../../command/errors";
import { isCompressed } from "../../compression/value";
import { HLL_CORRUPT, HLL_INVALID } from "../../generated/texts";
import { isShared } from "../../keyspace/blob";
import { renewCas } from "../../keyspace/extension";
import { blobOfItem, flagsOf, SEPARATE } from "../../keyspace/item";
import { stringData, stringLength } from "../../keyspace/string-bytes";
import { HLL_MAGIC } from "../../layout/hyperloglog";
import { preserve } from "../../snapshot/copy-on-write";
import { isString } from "../string/value";

export const REGISTER_BITS: u32 = 14;
export const REGISTERS: u32 = 1 << REGISTER_BITS;
/** The highest value that an element can give a register. */
export const REGISTER_MAX: u32 = 64 - REGISTER_BITS + 1;

export const HLL_HEADER: u32 = 16;
export const DENSE_SIZE: u32 = HLL_HEADER + REGISTERS * 6 / 8;
/** A longer sparse string is corrupt, because a run has at least one register and at most two bytes. */
export const SPARSE_SIZE_MAX: u32 = HLL_HEADER + 2 * REGISTERS;

export const HLL_DENSE: u8 = 0;
export const HLL_SPARSE: u8 = 1;

@unmanaged
export class Hll {
  magic: u32;
  encoding: u8;
  cachedCount: i64;
}

@inline
export function hllBody(hll: Hll): usize {
  return changetype<usize>(hll) + HLL_HEADER;
}

@inline
export function markStale(hll: Hll): void {
  hll.cachedCount |= i64.MIN_VALUE;
}

/** Checks a string's header and length, but not its registers. Returns null after an error reply. */
export function checkHll(data: usize, length: u32): Hll | null {
  const hll = changetype<Hll>(data);
  if (length < HLL_HEADER || hll.magic != HLL_MAGIC) error(HLL_INVALID);
  else if (hll.encoding == HLL_DENSE ? length != DENSE_SIZE : hll.encoding != HLL_SPARSE) error(HLL_INVALID);
  else if (length > SPARSE_SIZE_MAX) error(HLL_CORRUPT);
  else return hll;
  return null;
}

/** `checkHll` for an item of any type. */
export function hllOf(item: usize): Hll | null {
  if (isString(item)) return checkHll(stringData(item), stringLength(item));
  wrongType();
  return null;
}

/**
 * Prepares a string for a change in place. Returns false if its bytes are shared or compressed, and so must not change.
 */
export function beginInPlace(item: usize): bool {
  preserve(item);
  if (isCompressed(item) || ((flagsOf(item) & SEPARATE) != 0 && isShared(blobOfItem(item)))) return false;
  renewCas(item);
  return true;
}
