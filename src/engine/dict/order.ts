/**
 * Reaches a dict's entries by rank in constant or logarithmic time, and in an order that does not depend on its form.
 * A packed dict needs an index for that. There is one index, at SCRATCH_LIST: u32 address of the entry, u32 hash.
 */
import { firstOf, pair, Pair, secondOf } from "../base/pair";
import { compareSpans } from "../base/span";
import { SCRATCH_LIST, SCRATCH_LIST_SIZE } from "../layout/memory";
import { cursorEntry, seek } from "./cursor";
import { entryName, plainEntrySize } from "./entry";
import { Dict, hashOfName, isTrie } from "./header";
import { packedEnd, packedStart } from "./packed";

@inline
function indexed(rank: u32): Pair {
  return load<u64>(SCRATCH_LIST + (rank << 3));
}

@inline
function setIndexed(rank: u32, element: Pair): void {
  store<u64>(SCRATCH_LIST + (rank << 3), element);
}

/** Prepares `entryOfRank` for the order of the dict's form. */
export function indexAsStored(dict: Dict): void {
  if (isTrie(dict)) return;
  let rank: u32 = 0;
  for (let entry = packedStart(dict); rank < dict.count; entry += plainEntrySize(entry)) setIndexed(rank++, entry);
}

/** Prepares `entryOfRank` for the order of a trie: by hash, then by name. It is the same on all replicas. */
export function indexByHash(dict: Dict): void {
  if (isTrie(dict)) return;
  // Sorts in linear time, in a half-empty table with ordered linear probing. The last third takes the overflow.
  assert(dict.count * 24 <= SCRATCH_LIST_SIZE);
  memory.fill(SCRATCH_LIST, 0, dict.count * 24);
  for (let entry = packedStart(dict); entry < packedEnd(dict); entry += plainEntrySize(entry)) {
    let moving = pair(<u32>entry, hashOfName(entryName(entry)));
    for (let slot = <u32>((<u64>secondOf(moving) * dict.count) >> 31); moving != 0; slot++) {
      const other = indexed(slot);
      if (other != 0 && precedes(other, moving)) continue;
      setIndexed(slot, moving);
      moving = other;
    }
  }
  for (let slot: u32 = 0, rank: u32 = 0; rank < dict.count; slot++) {
    if (indexed(slot) != 0) setIndexed(rank++, indexed(slot));
  }
}

@inline
function precedes(a: Pair, b: Pair): bool {
  if (secondOf(a) != secondOf(b)) return secondOf(a) < secondOf(b);
  return compareSpans(entryName(firstOf(a)), entryName(firstOf(b))) < 0;
}

/** The dict must be the one that was indexed last, and unchanged since. */
@inline
export function entryOfRank(dict: Dict, rank: u32): usize {
  return isTrie(dict) ? cursorEntry(seek(dict, rank)) : firstOf(indexed(rank));
}
