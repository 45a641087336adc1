/**
 * The entries that a group has delivered and not had acknowledged. Each is owned by a consumer, or released by XNACK.
 *
 *   pending   group | ID | consumer | stamp | deliveries
 *   owned     group | consumer | ID
 *   queue     group | 0 if released, else 1 | stamp | ID
 *
 * The stamp is the time of delivery, or the number of the release. The queue is the order in which XREADGROUP CLAIM
 * takes entries. Owned entries are in it only once their group has used CLAIM, so other groups don't pay for it.
 */
import { Pair } from "../../../base/pair";
import { EMPTY_SPAN } from "../../../base/span";
import { insertRecord, removeRecords, replaceRecord } from "../../../tree/change";
import {
  baseFor, builtKey, decodeId, decodeNumber, decodeRecordAt, decodeRelative, groupKey, insertKey, keyId, keyNumber,
  keyRelative, rangeOfKey, rankOfKey, removeKeyRecord, wasKeyFound,
} from "./codec";
import { consumerKey, FIRST_CONSUMER, Group } from "./groups";
import { Id } from "./id";
import { metaOf, ownedTree, pendingTree, queueTree, Stream } from "./stream";

export const RELEASED: u64 = 0;
/** Only while a stream is being built: the owner comes later. */
export const UNASSIGNED: u64 = 1;

/** The record that was read last. A released entry's time is 0. */
export let pendingOwner: u64 = 0;
export let pendingTime: i64 = 0;
export let pendingDeliveries: i64 = 0;
let pendingStamp: u64 = 0;
/** Where `findPending` has found the record, or would insert it. */
let searchedRank: u32 = 0;

function stampBase(s: Stream, isOwned: bool): u64 {
  return isOwned ? metaOf(s).timeBase : 0;
}

function decodePending(s: Stream): void {
  pendingOwner = decodeNumber();
  pendingStamp = decodeRelative(stampBase(s, pendingOwner != RELEASED));
  pendingTime = pendingOwner == RELEASED ? 0 : <i64>pendingStamp;
  pendingDeliveries = <i64>decodeNumber();
}

export function readPending(s: Stream, rank: u32): Id {
  decodeRecordAt(pendingTree(s), rank, 1);
  const id = decodeId(s);
  decodePending(s);
  return id;
}

/** Reads the record if there is one. */
export function findPending(s: Stream, group: u64, id: Id): bool {
  searchedRank = pendingRank(s, group, id, false);
  if (!wasKeyFound()) return false;
  decodePending(s);
  return true;
}

export function pendingRank(s: Stream, group: u64, id: Id, isAfter: bool): u32 {
  groupKey(group);
  keyId(s, id);
  return rankOfKey(pendingTree(s), isAfter);
}

/** First rank and count, like the other ranges here. */
export function pendingOf(s: Stream, group: u64): Pair {
  groupKey(group);
  return rangeOfKey(pendingTree(s));
}

function ownedKey(s: Stream, group: u64, consumer: u64, id: Id): void {
  consumerKey(group, consumer);
  keyId(s, id);
}

export function ownedRank(s: Stream, group: u64, consumer: u64, id: Id, isAfter: bool): u32 {
  ownedKey(s, group, consumer, id);
  return rankOfKey(ownedTree(s), isAfter);
}

export function ownedBy(s: Stream, group: u64, consumer: u64): Pair {
  consumerKey(group, consumer);
  return rangeOfKey(ownedTree(s));
}

export function ownedId(s: Stream, rank: u32): Id {
  decodeRecordAt(ownedTree(s), rank, 2);
  return decodeId(s);
}

/** `readPending` for a rank of the owned tree. */
export function readOwned(s: Stream, group: u64, rank: u32): Id {
  const id = ownedId(s, rank);
  findPending(s, group, id);
  return id;
}

function queueKey(s: Stream, group: u64, owner: u64, stamp: u64, id: Id): void {
  groupKey(group);
  keyNumber(<u64>(owner != RELEASED));
  keyRelative(stamp, stampBase(s, owner != RELEASED));
  keyId(s, id);
}

export function queueOf(s: Stream, group: u64): Pair {
  groupKey(group);
  return rangeOfKey(queueTree(s));
}

/** A range of the queue. */
export function releasedOf(s: Stream, group: u64): Pair {
  consumerKey(group, RELEASED);
  return rangeOfKey(queueTree(s));
}

export function queuedId(s: Stream, rank: u32): Id {
  decodeRecordAt(queueTree(s), rank, 2);
  decodeRelative(0);
  return decodeId(s);
}

/** Call for each of a group's pending records when it becomes `isQueued`. */
export function enqueuePending(s: Stream, group: u64, rank: u32): void {
  const id = readPending(s, rank);
  if (pendingOwner == RELEASED) return;
  queueKey(s, group, pendingOwner, pendingStamp, id);
  insertKey(queueTree(s));
}

/** Adds or removes the `owned` and `queue` records of a pending entry. */
function updateIndexes(s: Stream, group: Group, id: Id, owner: u64, stamp: u64, adds: bool): void {
  if (owner >= FIRST_CONSUMER) {
    ownedKey(s, group.number, owner, id);
    if (adds) insertKey(ownedTree(s));
    else removeKeyRecord(ownedTree(s));
  }
  if (owner == RELEASED || group.isQueued) {
    queueKey(s, group.number, owner, stamp, id);
    if (adds) insertKey(queueTree(s));
    else removeKeyRecord(queueTree(s));
  }
}

/** Adds or replaces a pending entry. `time` must not be negative. */
export function putPending(s: Stream, group: Group, id: Id, owner: u64, time: i64, deliveries: i64): void {
  const tree = pendingTree(s);
  if (tree.count == 0) metaOf(s).timeBase = baseFor(time);
  const stamp = owner == RELEASED ? ++metaOf(s).lastRelease : <u64>time;
  const existed = findPending(s, group.number, id);
  // The search has left the key.
  keyNumber(owner);
  keyRelative(stamp, stampBase(s, owner != RELEASED));
  keyNumber(deliveries);
  if (existed) {
    replaceRecord(tree, searchedRank, builtKey(), EMPTY_SPAN);
    updateIndexes(s, group, id, pendingOwner, pendingStamp, false);
  } else {
    insertRecord(tree, searchedRank, builtKey(), EMPTY_SPAN);
  }
  updateIndexes(s, group, id, owner, stamp, true);
}

/** Returns whether the entry was pending. */
export function removePending(s: Stream, group: Group, id: Id): bool {
  if (!findPending(s, group.number, id)) return false;
  removeRecords(pendingTree(s), searchedRank, 1);
  updateIndexes(s, group, id, pendingOwner, pendingStamp, false);
  return true;
}
