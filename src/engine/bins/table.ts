/** A shard's copy of its group's bin states (layout/bins.ts), and the keys that it has in each bin. */
import { hashSlotOf } from "../index/placement";
import { keysInSlots } from "../index/slot-counts";
import { physicalOf, rootOf } from "../keyspace/databases";
import { keyLength, keyOf } from "../keyspace/item";
import { hasLevel, LEVEL_8 } from "../level";
import { BIN_ABSENT, BIN_IMPORTING, BIN_OWNED, BINS, SLOT_BINS } from "../layout/bins";
import { BIN_SLOTS } from "../layout/placement";
import { BIN_REQUESTS, BIN_STATES, state } from "../state";

@inline
export function binOf(logical: u32, key: usize, keyBytes: u32): u32 {
  return logical == 0 ? hashSlotOf(key, keyBytes) / BIN_SLOTS : firstBinOf(logical);
}

export function binOfItem(logical: u32, item: usize): u32 {
  return binOf(logical, keyOf(item), keyLength(item));
}

@inline
export function firstBinOf(logical: u32): u32 {
  return logical == 0 ? 0 : SLOT_BINS - 1 + logical;
}

/** BIN_... Every bin is owned unless the cluster is partitioned. */
@inline
export function stateOfBin(bin: u32): u32 {
  assert(bin < BINS);
  return load<u8>(BIN_STATES + bin);
}

export function isPartitioned(): bool {
  return state().isPartitioned;
}

/** Whether a command must not use keys that it does not name, or another database: they may be in another group. */
export function confinesToBins(): bool {
  return state().isPartitioned && !(state().hasAllBins && hasLevel(LEVEL_8));
}

export function ownsBin(bin: u32): bool {
  return stateOfBin(bin) == BIN_OWNED;
}

/** Whether clients must not learn of keys in a bin of this state. */
@inline
export function isHiddenState(binState: u32): bool {
  return binState == BIN_IMPORTING || binState == BIN_ABSENT;
}

@inline
export function isHidden(logical: u32, item: usize): bool {
  return state().isPartitioned && isHiddenState(stateOfBin(binOfItem(logical, item)));
}

/** Whether `table`, which has a byte for each bin, has `value` for one of a database's bins. */
export function hasBinWith(table: usize, logical: u32, value: u32): bool {
  assert(firstBinOf(logical) < BINS);
  for (let bin = firstBinOf(logical); bin < firstBinOf(logical + 1); bin++) {
    if (<u32>load<u8>(table + bin) == value) return true;
  }
  return false;
}

/** Like DBSIZE, it includes expired keys that have not been freed. */
export function keysInBin(bin: u32): u32 {
  assert(bin < BINS);
  if (bin >= SLOT_BINS) return rootOf(physicalOf(bin - SLOT_BINS + 1)).keys;
  const s = state();
  return bin % s.shards == s.shard ? keysInSlots(rootOf(physicalOf(0)).slotCounts, bin * BIN_SLOTS, BIN_SLOTS) : 0;
}

/** The keys of a database that clients can see. */
export function keysIn(logical: u32): u32 {
  let keys = rootOf(physicalOf(logical)).keys;
  if (!state().isPartitioned) return keys;
  for (let bin = firstBinOf(logical); bin < firstBinOf(logical + 1); bin++) {
    if (isHiddenState(stateOfBin(bin))) keys -= min(keys, keysInBin(bin));
  }
  return keys;
}

/** Estimates how many of `count` keys of a database are visible. Exact if none of its keys or all are hidden. */
export function visibleShare(logical: u32, count: u32): u32 {
  const keys = rootOf(physicalOf(logical)).keys;
  return keys == 0 || count == 0 ? count : <u32>(<u64>count * keysIn(logical) / keys);
}

@inline
export function countRequest(bin: u32): void {
  assert(bin < BINS);
  store<u64>(BIN_REQUESTS + (bin << 3), load<u64>(BIN_REQUESTS + (bin << 3)) + 1);
}

export function requestsInBin(bin: u32): f64 {
  return <f64>load<u64>(BIN_REQUESTS + (bin << 3));
}
