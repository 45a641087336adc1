/**
 * Reads a dict's entries by rank: their position in the order of its form. A cursor is a plain value that stays valid
 * as long as entries do (entry.ts).
 *
 *   for (let rank = from, cursor = seek(dict, rank); cursor != END; cursor = advance(dict, cursor, ++rank))
 */
import { firstOf, pair, Pair, secondOf } from "../base/pair";
import { branchSlot, childAt, childOfRank, countAt, isBranch } from "./branch";
import { entryName, plainEntrySize } from "./entry";
import { asTrie, Dict, hashOfName, isTrie, Trie } from "./header";
import { leafCount, leafEntry, leafHash, lowerBound, lowestEntry } from "./leaf";
import { packedStart } from "./packed";
import { keepLoads, prefetchNode } from "./prefetch";

/** Packed: (entry, 0). Trie: (leaf, position + 1). */
export type Cursor = Pair;

export const END: Cursor = 0;

@inline
export function cursorEntry(cursor: Cursor): usize {
  return secondOf(cursor) == 0 ? firstOf(cursor) : leafEntry(firstOf(cursor), secondOf(cursor) - 1);
}

/** The `hashOfName` of the cursor's entry. */
@inline
export function cursorHash(cursor: Cursor): u32 {
  if (secondOf(cursor) == 0) return hashOfName(entryName(firstOf(cursor)));
  return leafHash(firstOf(cursor), secondOf(cursor) - 1);
}

/** Moves to the next entry, whose rank is `rank`. */
@inline
export function advance(dict: Dict, cursor: Cursor, rank: u32): Cursor {
  if (secondOf(cursor) == 0) return rank < dict.count ? cursor + plainEntrySize(firstOf(cursor)) : END;
  return secondOf(cursor) < leafCount(firstOf(cursor)) ? cursor + pair(0, 1) : seek(dict, rank);
}

export function seek(dict: Dict, rank: u32): Cursor {
  if (rank >= dict.count) return END;
  if (!isTrie(dict)) {
    let entry = packedStart(dict);
    for (; rank != 0; rank--) entry += plainEntrySize(entry);
    return pair(<u32>entry, 0);
  }
  let node = asTrie(dict).root;
  while (isBranch(node)) {
    const below = childOfRank(node, rank);
    node = firstOf(below);
    rank = secondOf(below);
    prefetchNode(node);
  }
  // For a removal, which moves the lowest entry.
  keepLoads(load<u32>(lowestEntry(node)) + load<u32>(lowestEntry(node), 64));
  return pair(<u32>node, rank + 1);
}

/** The number of elements whose hash is below `nameHash`. */
export function rankOfHash(trie: Trie, nameHash: u32): u32 {
  let rank: u32 = 0;
  let node = trie.root;
  while (isBranch(node)) {
    const child = childAt(node, branchSlot(node, nameHash));
    for (let slot: u32 = 0; childAt(node, slot) != child; slot++) rank += countAt(node, slot);
    node = child;
  }
  return rank + lowerBound(node, nameHash);
}
