/**
 * Checks that a lookup finds each item that the walk visits. It fails only if memory is corrupt or keys were inserted
 * under another hash key. Clients then miss the key, and may have created a duplicate.
 */
import { matches, slotAt } from "../index/bucket";
import { hashOf } from "../index/hash";
import { shardAmong } from "../index/placement";
import { fingerprintOf, homeIndex } from "../index/segment";
import { findSlot, highOf, isInSegment, Root } from "../index/table";
import { keyLength, keyOf } from "../keyspace/item";
import { state } from "../state";

export const FOUND: u32 = 0;
/** A lookup finds nothing. */
export const LOST: u32 = 1;
/** A lookup finds another item with the same key. */
export const HIDDEN: u32 = 2;

/**
 * Checks the item in slot `i` of `bucket`, which is number `index` in the segment given by `prefix` and `depth`. The
 * hash almost always decides, without reading more memory than the walk already has.
 */
export function lookUp(root: Root, prefix: u32, depth: u32, index: u32, bucket: usize, i: u32): u32 {
  const slot = slotAt(bucket, i);
  const item: usize = load<u32>(slot);
  const hash = hashOf(keyOf(item), keyLength(item));
  const high = highOf(hash);
  const s = state();
  if (shardAmong(keyOf(item), keyLength(item), s.shards) != s.shard) return LOST;
  const isAtHome = isInSegment(<u32>hash, prefix, depth) && homeIndex(high) == index;
  // A lookup tries the first matching fingerprint first.
  if (isAtHome && ctz<u32>(matches(bucket, fingerprintOf(high))) == i) return FOUND;
  const found = findSlot(root, keyOf(item), keyLength(item), hash);
  return found == slot ? FOUND : found == 0 ? LOST : HIDDEN;
}
