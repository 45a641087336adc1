/** Looks at a watched key, known by its hash, on a locked shard. It changes and counts nothing. */
import { BRANCH_SLOTS, childAt, isBranch } from "../dict/branch";
import { entryExpiry, NEVER, plainEntrySize } from "../dict/entry";
import { asTrie, Dict, isTrie } from "../dict/header";
import { leafCount, leafEntry, trieNodeAt } from "../dict/leaf";
import { packedEnd, packedStart } from "../dict/packed";
import { hasFieldTimer } from "../expiry/field-timer";
import { isKeyHeld } from "../job/filter";
import { expiryOf, flagsOf, VOLATILE } from "../keyspace/item";
import { state } from "../state";
import { dictOf, hasExpired } from "../value/value";
import { findByHash } from "../wait/describe";

/** Bounds the search in a hash that has many expired fields not yet purged. */
const NODES_MAX: i32 = 256;
let nodesLeft: i32 = 0;

/** When the key or one of its live fields expires, which may be never (Infinity). 0 if the key is missing. */
export function nextExpiryOf(logical: u32, hash: u64, nowMs: f64): f64 {
  const time = <i64>nowMs;
  const item = findByHash(logical, hash);
  if (item == 0 || hasExpired(item, time)) return 0;
  let next = (flagsOf(item) & VOLATILE) != 0 ? expiryOf(item) : NEVER;
  if (hasFieldTimer(item)) next = min(next, nextInDict(dictOf(item), time));
  return next == NEVER ? Infinity : <f64>next;
}

/** Whether another database has a live key of this name, which SWAPDB could bring here. */
export function existsElsewhere(logical: u32, hash: u64, nowMs: f64): bool {
  for (let other: u32 = 0; other < state().databases; other++) {
    const item = other == logical ? 0 : findByHash(other, hash);
    if (item != 0 && !hasExpired(item, <i64>nowMs)) return true;
  }
  return false;
}

/** Whether an unfinished command may already count as having written the key. */
export function isUnsettled(hash: u64): bool {
  return state().firstEachKeyJob != 0 || isKeyHeld(hash);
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
  // Too early a time can only make a client try again.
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
