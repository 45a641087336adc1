/**
 * The expired elements of a dict. They stay in it until they are purged, which each replica does at its own pace, so
 * commands must treat them as missing. An element is *live* at `time` if its expiry is later.
 */
import { moveBytes } from "../base/bytes";
import { firstOf, Pair, pair } from "../base/pair";
import { Span } from "../base/span";
import { BRANCH_SLOTS, childAt, countAt, isBranch } from "./branch";
import { advance, cursorEntry, END, seek } from "./cursor";
import { findEntry } from "./dict";
import { entryExpires, entryExpiry, NEVER, plainEntrySize } from "./entry";
import { asTrie, Dict, isTrie } from "./header";
import { leafCount, leafEntry, trieNodeAt } from "./leaf";
import { packedEnd, packedStart } from "./packed";
import { purgeLeaf } from "./trie";

/** The work of reaching a leaf, in entries. */
const LEAF_COST: i32 = 16;

@inline
export function isLiveEntry(entry: usize, time: i64): bool {
  return !entryExpires(entry) || entryExpiry(entry) > time;
}

/** The live entry of that name, or 0. */
@inline
export function findLiveEntry(dict: Dict, name: Span, time: i64): usize {
  const entry = findEntry(dict, name);
  return entry != 0 && isLiveEntry(entry, time) ? entry : 0;
}

/** NEVER if no element expires. */
export function earliestExpiry(dict: Dict): i64 {
  if (isTrie(dict)) return trieNodeAt(asTrie(dict).root).earliest;
  let earliest = NEVER;
  for (let entry = packedStart(dict), left = dict.expiring; left != 0; entry += plainEntrySize(entry)) {
    earliest = min(earliest, entryExpiry(entry));
    left -= <u32>entryExpires(entry);
  }
  return earliest;
}

@inline
export function hasExpiredEntry(dict: Dict, time: i64): bool {
  return dict.expiring != 0 && earliestExpiry(dict) <= time;
}

export function hasLiveEntry(dict: Dict, time: i64): bool {
  if (dict.count > dict.expiring) return true;
  if (isTrie(dict)) return trieNodeAt(asTrie(dict).root).latest > time;
  for (let entry = packedStart(dict); entry < packedEnd(dict); entry += plainEntrySize(entry)) {
    if (entryExpiry(entry) > time) return true;
  }
  return false;
}

/** The lowest rank (cursor.ts) of an expired element from `rank` on, or `dict.count`. */
export function nextExpired(dict: Dict, rank: u32, time: i64): u32 {
  if (isTrie(dict)) return nextExpiredBelow(asTrie(dict).root, 0, dict.count, rank, time);
  let cursor = seek(dict, rank);
  while (cursor != END && isLiveEntry(cursorEntry(cursor), time)) cursor = advance(dict, cursor, ++rank);
  return rank;
}

/** The node has the ranks from `first` up to `end`. Returns `end` if it finds none. */
function nextExpiredBelow(node: usize, first: u32, end: u32, rank: u32, time: i64): u32 {
  if (rank >= end || trieNodeAt(node).earliest > time) return end;
  if (!isBranch(node)) {
    rank = max(rank, first);
    while (rank < end && isLiveEntry(leafEntry(node, rank - first), time)) rank++;
    return rank;
  }
  for (let slot: u32 = 0; slot < BRANCH_SLOTS; ) {
    const child = childAt(node, slot);
    let childEnd = first;
    while (slot < BRANCH_SLOTS && childAt(node, slot) == child) childEnd += countAt(node, slot++);
    const found = nextExpiredBelow(child, first, childEnd, rank, time);
    if (found != childEnd) return found;
    first = childEnd;
  }
  return end;
}

/**
 * Counts expired elements from `rank` on, looking at about `budget` entries. Returns (the count, the rank at which to
 * go on); that is `dict.count` at the end.
 */
export function countExpired(dict: Dict, rank: u32, time: i64, budget: i32): Pair {
  let expired: u32 = 0;
  for (; rank < dict.count && budget > 0; budget -= LEAF_COST) {
    rank = nextExpired(dict, rank, time);
    let cursor = seek(dict, rank);
    const leaf = firstOf(cursor);
    for (; cursor != END && (!isTrie(dict) || firstOf(cursor) == leaf); cursor = advance(dict, cursor, ++rank)) {
      expired += <u32>!isLiveEntry(cursorEntry(cursor), time);
      budget--;
    }
  }
  return pair(expired, rank);
}

/** Removes expired elements, looking at about `budget` entries; fewer if out of memory. Returns the budget left. */
export function purgeDict(dict: Dict, time: i64, budget: i32): i32 {
  if (!isTrie(dict)) {
    budget -= dict.count;
    purgePacked(dict, time);
    return budget;
  }
  while (budget > 0 && hasExpiredEntry(dict, time)) {
    const leaf: usize = firstOf(seek(dict, nextExpired(dict, 0, time)));
    budget -= LEAF_COST + leafCount(leaf);
    if (!purgeLeaf(asTrie(dict), leaf, time)) break;
  }
  return budget;
}

function purgePacked(dict: Dict, time: i64): void {
  let to = packedStart(dict);
  for (let entry = to, end = packedEnd(dict); entry < end; ) {
    const size = plainEntrySize(entry);
    if (isLiveEntry(entry, time)) {
      if (to != entry) moveBytes(to, entry, size);
      to += size;
    } else {
      dict.count--;
      dict.expiring--;
    }
    entry += size;
  }
  dict.bytes = <u32>(to - packedStart(dict));
}
