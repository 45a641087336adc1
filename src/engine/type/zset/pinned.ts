/** A sorted set that a command has pinned, on whichever shard it is. */
import { copyBytes } from "../../base/bytes";
import { firstOf, pair, secondOf } from "../../base/pair";
import { span, Span, spanData, spanLength } from "../../base/span";
import { NOT_ALLOCATED } from "../../dict/header";
import { blobData, dropBlob } from "../../keyspace/blob";
import { SCRATCH_LIST, SCRATCH_LIST_SIZE } from "../../layout/memory";
import { copyFrom, onShard, thisShard } from "../../cross-shard/remote";
import { setTreeFailed } from "../../tree/change";
import { TreeValue } from "../../tree/header";
import { NO_PLACE, Place } from "../../tree/record";
import { freeTrees, pinTrees } from "../../tree/version";
import { Located } from "../../value/located";
import { FETCH_DONE, FETCH_FAILED, newBlobForCopy } from "../../value/remote-text";
import {
  fetchRecord, freeTreeReader, newTreeReader, pinRemoteTrees, seekRecord, TreeReader,
} from "../../value/remote-tree";
import { zsetSize } from "./record";
import { findScore, rankOfScore } from "./search";

@unmanaged
export class PinnedSet {
  /** The version, in the memory of `shard`; 0 if there is none. */
  shard: u32;
  value: usize;
  size: u32;
  reader: TreeReader | null;
}

/** Fills in a zeroed `set`. Returns false if out of memory. */
export function pinSet(set: PinnedSet, located: Located): bool {
  const value = located.data;
  set.shard = located.shard;
  set.size = <u32>onShard(set.shard, sizeThere, value);
  set.value = isLocal(set) ? changetype<usize>(pinTrees(asZset(value))) : pinRemoteTrees(set.shard, value);
  return set.value != 0;
}

export function unpinSet(set: PinnedSet): void {
  endReading(set);
  if (isLocal(set)) freeTrees(changetype<TreeValue | null>(set.value));
}

@inline
export function isLocal(set: PinnedSet): bool {
  return set.shard == thisShard();
}

/** The record of a rank, until the next call. NO_PLACE ends the step: call again in the next, unless it has failed. */
export function fetchRank(set: PinnedSet, rank: u32): Place {
  if (set.reader == null) set.reader = newTreeReader(set.shard, set.value, 0);
  const reader = set.reader;
  if (reader != null) {
    if (reader.rank != rank) seekRecord(reader, rank);
    const fetched = fetchRecord(reader);
    if (fetched != FETCH_FAILED) return fetched == FETCH_DONE ? reader.place : NO_PLACE;
  }
  setTreeFailed(true);
  return NO_PLACE;
}

export function endReading(set: PinnedSet): void {
  freeTreeReader(set.reader);
  set.reader = null;
}

/** The number of members whose score is below this one. */
export function countBelow(set: PinnedSet, score: f64): u32 {
  const bits = reinterpret<u64>(score);
  return <u32>onShard(set.shard, countBelowThere, set.value, firstOf(bits), secondOf(bits));
}

/** NaN if the member is missing. Sets `hasTreeFailed` if the other shard has no memory for a long member. */
export function pinnedScore(set: PinnedSet, member: Span): f64 {
  if (isLocal(set)) return findScore(asZset(set.value), member);
  const query = changetype<Query>(SCRATCH_LIST);
  const length = spanLength(member);
  query.member = member;
  if (length <= QUERY_MEMBER_MAX) copyBytes(QUERY_MEMBER, spanData(member), length);
  const found = onShard(set.shard, findThere, set.value, thisShard(), length);
  if (found < 0) setTreeFailed(true);
  if (found <= 0) return NaN;
  copyFrom(SCRATCH_LIST, set.shard, SCRATCH_LIST, <u32>offsetof<Query>());
  return query.score;
}

/** A lookup on another shard, at SCRATCH_LIST of both. A copy of a short member follows. */
@unmanaged
class Query {
  member: Span;
  score: f64;
}

const QUERY_MEMBER: usize = SCRATCH_LIST + offsetof<Query>();
const QUERY_MEMBER_MAX: u32 = SCRATCH_LIST_SIZE - <u32>offsetof<Query>();

/** Returns 1 if the member exists, 0 if not, or NOT_ALLOCATED. */
function findThere(value: usize, home: usize, bytes: usize): i64 {
  const query = changetype<Query>(SCRATCH_LIST);
  const length = <u32>bytes;
  if (length <= QUERY_MEMBER_MAX) {
    copyFrom(QUERY_MEMBER, <u32>home, QUERY_MEMBER, length);
    query.score = findScore(asZset(value), span(QUERY_MEMBER, length));
  } else {
    const blob = newBlobForCopy(length);
    if (blob == 0) return NOT_ALLOCATED;
    copyFrom(SCRATCH_LIST, <u32>home, SCRATCH_LIST, <u32>offsetof<Query>());
    copyFrom(blobData(blob), <u32>home, spanData(query.member), length);
    query.score = findScore(asZset(value), span(blobData(blob), length));
    dropBlob(blob);
  }
  return <i64>!isNaN(query.score);
}

function sizeThere(value: usize, _: usize, __: usize): i64 {
  return zsetSize(asZset(value));
}

function countBelowThere(value: usize, low: usize, high: usize): i64 {
  return rankOfScore(asZset(value), reinterpret<f64>(pair(<u32>low, <u32>high)), false);
}

@inline
function asZset(value: usize): TreeValue {
  return changetype<TreeValue>(value);
}
