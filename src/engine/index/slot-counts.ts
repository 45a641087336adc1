/**
 * The number of keys in each of a shard's slots, as an array of u32. Each index has its own, so FLUSHDB and SWAPDB need
 * no extra work. Only cluster nodes count, because only they answer CLUSTER COUNTKEYSINSLOT.
 */
import { keyLength, keyOf } from "../keyspace/item";
import { BIN_SLOTS, SLOTS } from "../layout/placement";
import { allocateRun } from "../memory/heap";
import { state } from "../state";
import { hashSlotOf } from "./placement";

/** Turns counting on. The shard must never have had a key. */
export function countSlots(): void {
  state().countsSlots = 1;
}

/** Returns 0 if out of memory. */
export function newSlotCounts(): usize {
  const s = state();
  const bins = (SLOTS / BIN_SLOTS + s.shards - 1) / s.shards;
  const bytes = bins * BIN_SLOTS * 4;
  const counts = allocateRun(bytes, s.reservePages);
  if (counts != 0) memory.fill(counts, 0, bytes);
  return counts;
}

@inline
function counterOf(counts: usize, slot: u32): usize {
  return counts + (((slot / BIN_SLOTS / state().shards) * BIN_SLOTS + slot % BIN_SLOTS) << 2);
}

export function countInSlot(counts: usize, item: usize, change: i32): void {
  const counter = counterOf(counts, hashSlotOf(keyOf(item), keyLength(item)));
  store<i32>(counter, load<i32>(counter) + change);
}

/** The slots must be in one of this shard's bins. `counts` is 0 for an index that never had a key. */
export function keysInSlots(counts: usize, first: u32, slots: u32): u32 {
  if (counts == 0) return 0;
  const counters = counterOf(counts, first);
  let keys: u32 = 0;
  for (let i: u32 = 0; i < slots; i++) keys += load<u32>(counters + (i << 2));
  return keys;
}
