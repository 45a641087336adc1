/** Evicts until a string fits. A long one needs two blocks: its item and its blob. */
import { argLength, isExternal } from "../../command/context";
import { makeSpace } from "../../eviction/reclaim";
import { BLOB_HEADER } from "../../keyspace/blob";
import { INLINE_ITEM_MAX, overhead } from "../../keyspace/item";
import { allocateRun, free } from "../../memory/heap";

/** Makes space for a new string of `length` bytes. Returns false if out of memory. */
@inline
export function makeSpaceForString(keyBytes: u32, length: u32, expires: bool): bool {
  const base = overhead(keyBytes, expires);
  return base + length <= INLINE_ITEM_MAX ? makeSpace(base + length) : makeSpaceWithBlob(base, length);
}

/** The same for the argument `value`. An external argument already has its blob. */
@inline
export function makeSpaceForArgument(keyBytes: u32, value: usize, expires: bool): bool {
  if (isExternal(value)) return makeSpace(overhead(keyBytes, expires) + 4);
  return makeSpaceForString(keyBytes, argLength(value), expires);
}

/** `base` is the item's size without its value field. */
export function makeSpaceWithBlob(base: u32, length: u32): bool {
  // A blob is always a page run, so ask for more than a slab block.
  const size = max<u32>(BLOB_HEADER + length, INLINE_ITEM_MAX + 1);
  // Occupy these pages meanwhile, so that they do not count for the item too.
  const reserved = makeSpace(size) ? allocateRun(size, 0) : 0;
  if (reserved == 0) return false;
  const hasSpace = makeSpace(base + 4);
  free(reserved);
  return hasSpace;
}
