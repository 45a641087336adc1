/** Sets a key's expiry. */
import { moveBytes } from "../base/bytes";
import { now, root } from "../command/context";
import { noteLeaving, noteReplacement } from "../eviction/queues";
import { allocateItem, free } from "../memory/heap";
import { preserve } from "../snapshot/copy-on-write";
import { valueMoved } from "../value/value";
import { EXPIRY_FIELDS, flagsOf, HAS_EXPIRY_FIELDS, HEADER, itemBytes, setFlags } from "./item";
import { removeItem, setExpiry } from "./keys";

/** Results of `expire`. */
export const EXPIRED_NOW: u32 = 1;
export const EXPIRES: u32 = 2;
export const NO_MEMORY: u32 = 3;

/**
 * Sets the expiry of the item in `slot`; a time in the past removes the key. The item may move, so the caller must not
 * use it afterwards.
 */
export function expire(item: usize, slot: usize, hash: u64, at: i64): u32 {
  if (at <= now) {
    removeItem(root, slot, hash, item);
    return EXPIRED_NOW;
  }
  if ((flagsOf(item) & HAS_EXPIRY_FIELDS) == 0) {
    item = widen(item, slot);
    if (item == 0) return NO_MEMORY;
  }
  setExpiry(root, item, hash, at);
  return EXPIRES;
}

/** Moves an item to a block with space for the expiry fields. */
function widen(item: usize, slot: usize): usize {
  const size = itemBytes(item);
  const fresh = allocateItem(size + EXPIRY_FIELDS);
  if (fresh == 0) return 0;
  preserve(item);
  noteLeaving(item);
  moveBytes(fresh, item, HEADER);
  moveBytes(fresh + HEADER + EXPIRY_FIELDS, item + HEADER, size - HEADER);
  const flags = flagsOf(item);
  setFlags(fresh, flags | HAS_EXPIRY_FIELDS);
  store<u32>(slot, <u32>fresh);
  valueMoved(fresh);
  free(item);
  noteReplacement(fresh, flags);
  return fresh;
}
