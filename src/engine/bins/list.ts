/** Lists the keys of some bins, a segment of the index at a time, in the order of databases and then of hashes. */
import { slotAt, usedSlots } from "../index/bucket";
import { hashOf } from "../index/hash";
import { touchItems } from "../index/prefetch";
import { bucketAt, SEGMENT_BUCKETS } from "../index/segment";
import { entryOfPrefix, localDepth, nextPrefix, Root, segmentOf } from "../index/table";
import { physicalOf, rootOf } from "../keyspace/databases";
import { keyLength, keyOf } from "../keyspace/item";
import { SCRATCH_LIST } from "../layout/memory";
import { DATABASES_MAX } from "../layout/placement";
import { binOfItem, firstBinOf, keysInBin } from "./table";

/** Bits 0-31: a hash prefix. Above: a database. The keys before that place have been listed. */
export type BinCursor = u64;
export const LISTED_ALL: BinCursor = <u64>DATABASES_MAX << 32;

/** The number of items that the last call has put at SCRATCH_LIST. */
export let listed: u32 = 0;

@inline
export function listedItem(i: u32): usize {
  return load<u32>(SCRATCH_LIST + (i << 2));
}

@inline
export function cursorDatabase(cursor: BinCursor): u32 {
  return <u32>(cursor >> 32);
}

/** The first place from `cursor` on whose database has keys in `bins`, which has a byte for each bin. */
export function skipEmpty(bins: usize, cursor: BinCursor): BinCursor {
  for (let logical = cursorDatabase(cursor); logical < DATABASES_MAX; cursor = <u64>++logical << 32) {
    for (let bin = firstBinOf(logical); bin < firstBinOf(logical + 1); bin++) {
      if (load<u8>(bins + bin) != 0 && keysInBin(bin) != 0) return cursor;
    }
  }
  return LISTED_ALL;
}

/** Lists the items of `bins` in the cursor's segment, expired ones too. Returns the next cursor. */
export function listBins(bins: usize, cursor: BinCursor): BinCursor {
  const logical = cursorDatabase(cursor);
  const next = listSegment(rootOf(physicalOf(logical)), <u32>cursor);
  let kept: u32 = 0;
  for (let i: u32 = 0; i < listed; i++) {
    const item = listedItem(i);
    if (load<u8>(bins + binOfItem(logical, item)) != 0) store<u32>(SCRATCH_LIST + (kept++ << 2), <u32>item);
  }
  listed = kept;
  return skipEmpty(bins, next == 0 ? <u64>(logical + 1) << 32 : (<u64>logical << 32) | next);
}

/** Lists a segment's items from the hash `prefix` on. Returns the next segment's prefix, or 0 after the last. */
export function listSegment(root: Root, prefix: u32): u32 {
  listed = 0;
  const entry = entryOfPrefix(root, prefix);
  if (entry == 0) return 0;
  const depth = localDepth(entry);
  // The segment has merged with its predecessor.
  const isBegun = prefix << depth != 0;
  for (let i: u32 = 0; i < SEGMENT_BUCKETS; i++) {
    const bucket = bucketAt(segmentOf(entry), i);
    touchItems(bucket);
    for (let bits = usedSlots(bucket); bits != 0; bits &= bits - 1) {
      const item = load<u32>(slotAt(bucket, ctz<u32>(bits)));
      if (isBegun && <u32>hashOf(keyOf(item), keyLength(item)) < prefix) continue;
      store<u32>(SCRATCH_LIST + (listed++ << 2), item);
    }
  }
  return nextPrefix(prefix, depth);
}
