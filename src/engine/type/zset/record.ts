/**
 * A sorted set has two trees: its members, and an index of their scores (hash-index.ts). A member's record is
 *
 *   big-endian u64 `encodeScore` | member
 *
 * so the byte order of the records is the order of the set. Nothing here writes memory.
 */
import { Span } from "../../base/span";
import { TYPE_ZSET } from "../../keyspace/item";
import { Tree, TreeFormat, treeFormat, treeOf, TreeValue } from "../../tree/header";
import { headAt, Place, tailAt } from "../../tree/record";

export const SCORE_BYTES: u32 = 8;
const SIGN: u64 = 0x8000000000000000;

@inline
export function zsetFormat(): TreeFormat {
  return treeFormat(TYPE_ZSET, 2, 0);
}

@inline
export function membersOf(zset: TreeValue): Tree {
  return treeOf(zset, 0);
}

/** It is empty, or has an entry for every member. It may also have stale entries of removed members (cut.ts). */
@inline
export function hashIndexOf(zset: TreeValue): Tree {
  return treeOf(zset, 1);
}

@inline
export function zsetSize(zset: TreeValue): u32 {
  return membersOf(zset).count;
}

@inline
export function hasStaleEntries(zset: TreeValue): bool {
  return hashIndexOf(zset).count > zsetSize(zset);
}

/** A number that sorts like the score. -0 becomes 0, since they must sort as equal. */
@inline
export function encodeScore(score: f64): u64 {
  const bits = reinterpret<u64>(score);
  return score < 0 ? ~bits : bits | SIGN;
}

@inline
export function decodeScore(code: u64): f64 {
  return reinterpret<f64>(code >= SIGN ? code ^ SIGN : ~code);
}

@inline
export function recordCode(place: Place): u64 {
  return bswap<u64>(load<u64>(headAt(place)));
}

@inline
export function recordScore(place: Place): f64 {
  return decodeScore(recordCode(place));
}

@inline
export function recordMember(place: Place): Span {
  return tailAt(place, SCORE_BYTES);
}
