/** The next moment at which time alone changes an item. */
import { BRANCH_SLOTS, childAt, isBranch } from "../dict/branch";
import { entryExpiry, NEVER, plainEntrySize } from "../dict/entry";
import { asTrie, Dict, isTrie } from "../dict/header";
import { leafCount, leafEntry, trieNodeAt } from "../dict/leaf";
import { packedEnd, packedStart } from "../dict/packed";
import { expiryOf, flagsOf, VOLATILE } from "../keyspace/item";
import { dictOf, hasExpired } from "../value/value";
import { hasFieldTimer } from "./field-timer";

/** Bounds the search in a hash that has many expired fields not yet purged. */
const NODES_MAX: i32 = 256;
let nodesLeft: i32 = 0;

/** When the item or one of its live fields expires, which may be NEVER. 0 if it has expired at `time`. */
export function nextExpiryAfter(item: usize, time: i64): i64 {
  if (hasExpired(item, time)) return 0;
  const next = (flagsOf(item) & VOLATILE) != 0 ? expiryOf(item) : NEVER;
  return hasFieldTimer(item) ? min(next, nextInDict(dictOf(item), time)) : next;
}

function nextInDict(dict: Dict, time: i64): i64 {
  nodesLeft = NODES_MAX;
  if (isTrie(dict)) return nextBelow(asTrie(dict).root, time);
  let next = NEVER;
  for (let entry = packedStart(dict); entry < packedEnd(dict); entry += plainEntrySize(entry)) {
    next = min(next, liveExpiry(entry, time));
  }
  return next;
}

function nextBelow(node: usize, time: i64): i64 {
  if (trieNodeAt(node).earliest > time) return trieNodeAt(node).earliest;
  if (trieNodeAt(node).latest <= time) return NEVER;
  // Too early a time can only make a client wait, or try again.
  if (--nodesLeft < 0) return time + 1;
  let next = NEVER;
  if (!isBranch(node)) {
    for (let i: u32 = 0; i < leafCount(node); i++) next = min(next, liveExpiry(leafEntry(node, i), time));
    return next;
  }
  for (let slot: u32 = 0, previous: usize = 0; slot < BRANCH_SLOTS; slot++) {
    const child = childAt(node, slot);
    if (child != 0 && child != previous) next = min(next, nextBelow(child, time));
    previous = child;
  }
  return next;
}

function liveExpiry(entry: usize, time: i64): i64 {
  return entryExpiry(entry) > time ? entryExpiry(entry) : NEVER;
}
