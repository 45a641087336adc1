/**
 * A stream's groups and consumers. Each is a record with its structure as the head and its name as the tail. The first
 * field never changes, because branches keep copies of a record's first 8 bytes.
 */
import { compareBytes } from "../../../base/bytes";
import { firstOf, pair, Pair, secondOf } from "../../../base/pair";
import { EMPTY_SPAN, span, Span, spanData, spanLength } from "../../../base/span";
import { SCRATCH_ENTRY } from "../../../layout/memory";
import { nodeAt } from "../../../memory/node";
import { hasTreeFailed, insertRecord, removeRecords, setTreeFailed } from "../../../tree/change";
import { placeOfRank } from "../../../tree/cursor";
import { Tree } from "../../../tree/header";
import { descend, pathRank, renewNode } from "../../../tree/path";
import { headAt, placeIn, tailAt } from "../../../tree/record";
import { foundPlace } from "../../../tree/search";
import {
  builtKey, groupKey, insertKey, keyNumber, rangeOfKey, rankOfKey, removeKeyRange, removeKeyRecord, wasKeyFound,
} from "./codec";
import { Id } from "./id";
import { consumerTree, groupTree, metaOf, nameTree, ownedTree, pendingTree, queueTree, Stream } from "./stream";

export const UNKNOWN_COUNT: i64 = -1;
/** Lower numbers have other meanings (pending.ts). */
export const FIRST_CONSUMER: u64 = 2;

@unmanaged
export class Group {
  number: u64;
  /** May be UNKNOWN_COUNT. */
  entriesRead: i64;
  lastId: Id;
  consumersAdded: u64;
  /** All its pending entries are in the queue (pending.ts). */
  isQueued: bool;
}

@unmanaged
export class Consumer {
  number: u64;
  seenTime: i64;
  /** -1 until it gets an entry. */
  activeTime: i64;
}

/** Whether the last search has found the name, rather than the rank at which to insert it. */
export let wasNameFound: bool = false;

/** Searches a range of records that are sorted by their tails. */
export function searchName(tree: Tree, range: Pair, headLength: u32, name: Span): u32 {
  let low = firstOf(range);
  wasNameFound = true;
  for (let high = low + secondOf(range); low < high; ) {
    const middle = (low + high) >> 1;
    const other = tailAt(placeOfRank(tree, middle), headLength);
    let order = compareBytes(spanData(other), spanData(name), min(spanLength(other), spanLength(name)));
    if (order == 0) order = <i32>(spanLength(other) - spanLength(name));
    if (order == 0) return middle;
    if (order < 0) low = middle + 1;
    else high = middle;
  }
  wasNameFound = false;
  return low;
}

/** The address of a head that may be changed in place; of scratch space if out of memory. */
function editHead(tree: Tree, rank: u32): usize {
  let leaf: usize = hasTreeFailed ? 0 : descend(tree, rank, 0);
  if (leaf != 0 && nodeAt(leaf).references != 1) leaf = renewNode(tree, leaf, 0);
  if (leaf != 0) return headAt(placeIn(leaf, pathRank));
  setTreeFailed(true);
  return SCRATCH_ENTRY;
}

@inline
export function groupCount(s: Stream): u32 {
  return groupTree(s).count;
}

export function groupAt(s: Stream, rank: u32): Group {
  return changetype<Group>(headAt(placeOfRank(groupTree(s), rank)));
}

export function editGroup(s: Stream, rank: u32): Group {
  return changetype<Group>(editHead(groupTree(s), rank));
}

export function groupName(s: Stream, rank: u32): Span {
  return tailAt(placeOfRank(groupTree(s), rank), <u32>offsetof<Group>());
}

export function searchGroup(s: Stream, name: Span): u32 {
  return searchName(groupTree(s), pair(0, groupCount(s)), <u32>offsetof<Group>(), name);
}

export function insertGroup(s: Stream, rank: u32, name: Span, lastId: Id, entriesRead: i64): void {
  const group = changetype<Group>(SCRATCH_ENTRY);
  group.number = ++metaOf(s).lastNumber;
  group.entriesRead = entriesRead;
  group.lastId = lastId;
  group.consumersAdded = 0;
  group.isQueued = false;
  insertRecord(groupTree(s), rank, span(SCRATCH_ENTRY, <u32>offsetof<Group>()), name);
}

export function removeGroup(s: Stream, rank: u32): void {
  const group = groupAt(s, rank).number;
  const consumers = consumersOf(s, group);
  removeRecords(consumerTree(s), firstOf(consumers), secondOf(consumers));
  removeRecords(groupTree(s), rank, 1);
  groupKey(group);
  removeKeyRange(nameTree(s));
  removeKeyRange(pendingTree(s));
  removeKeyRange(ownedTree(s));
  removeKeyRange(queueTree(s));
}

/** First rank and count. They are the same in the trees of consumers and of names. */
export function consumersOf(s: Stream, group: u64): Pair {
  groupKey(group);
  return rangeOfKey(nameTree(s));
}

export function consumerAt(s: Stream, rank: u32): Consumer {
  return changetype<Consumer>(headAt(placeOfRank(consumerTree(s), rank)));
}

export function editConsumer(s: Stream, rank: u32): Consumer {
  return changetype<Consumer>(editHead(consumerTree(s), rank));
}

export function consumerName(s: Stream, rank: u32): Span {
  return tailAt(placeOfRank(consumerTree(s), rank), <u32>offsetof<Consumer>());
}

export function consumerKey(group: u64, consumer: u64): void {
  groupKey(group);
  keyNumber(consumer);
}

/** Empty for a number that no consumer has. */
export function nameOfOwner(s: Stream, group: u64, consumer: u64): Span {
  consumerKey(group, consumer);
  rankOfKey(nameTree(s));
  return wasKeyFound() ? tailAt(foundPlace, spanLength(builtKey())) : EMPTY_SPAN;
}

export function searchConsumer(s: Stream, group: u64, name: Span): u32 {
  return searchName(consumerTree(s), consumersOf(s, group), <u32>offsetof<Consumer>(), name);
}

export function insertConsumer(s: Stream, groupRank: u32, rank: u32, name: Span, seenTime: i64, activeTime: i64): void {
  const group = editGroup(s, groupRank);
  const consumer = changetype<Consumer>(SCRATCH_ENTRY);
  consumer.number = FIRST_CONSUMER + group.consumersAdded++;
  consumer.seenTime = seenTime;
  consumer.activeTime = activeTime;
  consumerKey(group.number, consumer.number);
  insertKey(nameTree(s), name);
  insertRecord(consumerTree(s), rank, span(SCRATCH_ENTRY, <u32>offsetof<Consumer>()), name);
}

/** The consumer must have no pending entries. */
export function removeConsumer(s: Stream, group: u64, rank: u32): void {
  consumerKey(group, consumerAt(s, rank).number);
  removeKeyRecord(nameTree(s));
  removeRecords(consumerTree(s), rank, 1);
}
