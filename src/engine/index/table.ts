/**
 * The index of one database: a directory of segments, selected by the leading bits of the hash's low word.
 *
 *   low word  1011...        directory (depth 3)         segments (local depth)
 *             ^^^             000 ─┬───────────────────►  00.  (2)
 *                             001 ─┘
 *                             010 ────────────────────►  010  (3)
 *                             011 ────────────────────►  011  (3)
 *                             1xx ────────────────────►  1..  (1)
 *
 * A directory entry is the address of a page with the local depth in its low bits. Directories double when a segment
 * of full depth splits, and halve when none is left; segments merge with their buddy when both have become small.
 */
import { equalBytes } from "../base/bytes";
import { keyLength, keyOf } from "../keyspace/item";
import { PAGE, SCRATCH } from "../layout/memory";
import { evenPages } from "../memory/grant";
import { allocateRun, free } from "../memory/heap";
import { FOR_WORK } from "../memory/margin";
import { state, TAG_INDEX } from "../state";
import { matches, slotAt, stashed, usedSlots } from "./bucket";
import { hashOf } from "./hash";
import {
  bucketAt, clearSlot, dropSegment, emptySegment, fingerprintOf, HOME_BUCKETS, homeIndex, itemCount, newSegment,
  putInSegment, SEGMENT_BUCKETS, slotOfItem,
} from "./segment";
import { countInSlot, newSlotCounts } from "./slot-counts";

const DEPTH_MASK: u32 = 31;
/** At this depth a full segment refuses the key. Only crafted collisions get this far. */
const MAX_DEPTH: u32 = 26;
const MERGE_BELOW: u32 = 96;
const MERGED_MAX: u32 = 320;

@unmanaged
export class Root {
  directory: u32;
  depth: u32;
  keys: u32;
  volatileKeys: u32;
  /** Hashes with fields that expire. */
  expiringHashes: u32;
  /** Segments whose local depth is the directory's. */
  deepest: u32;
  segments: u32;
  /** Counts the flushes of this physical database. */
  flushes: u32;
  /** See keyspace/databases.ts. */
  use: u32;
  /** See slot-counts.ts; 0 if slots are not counted. */
  slotCounts: u32;
  /** The weight of its items (eviction/queues.ts). */
  bytes: i64;
  /** See eviction/pools.ts. */
  pool: u32;
  /** The weight of its tags (tags/tag.ts). Their links are part of the items' weights. */
  tagBytes: u32;
}

@inline
export function highOf(hash: u64): u32 {
  return <u32>(hash >> 32);
}

@inline
function entryIndex(root: Root, low: u32): u32 {
  return <u32>((<u64>low << root.depth) >> 32);
}

/** Directory entry for a hash. The directory must exist. */
@inline
function entryFor(root: Root, low: u32): u32 {
  return load<u32>(root.directory + (entryIndex(root, low) << 2));
}

@inline
export function segmentOf(entry: u32): usize {
  return entry & ~(PAGE - 1);
}

@inline
export function localDepth(entry: u32): u32 {
  return entry & DEPTH_MASK;
}

/** Segment entry that holds the hash prefix `low`, 0 in an empty table. */
export function entryOfPrefix(root: Root, low: u32): u32 {
  return root.directory == 0 ? 0 : entryFor(root, low);
}

/**
 * The first prefix after the segment of this depth that contains `prefix`; 0 after the last segment. After a merge,
 * `prefix` may be in the middle of its segment.
 */
@inline
export function nextPrefix(prefix: u32, depth: u32): u32 {
  if (depth == 0) return 0;
  const span: u32 = 1 << (32 - depth);
  return (prefix & ~(span - 1)) + span;
}

/** Whether a hash belongs to the segment of this depth that contains `prefix`. */
@inline
export function isInSegment(low: u32, prefix: u32, depth: u32): bool {
  return depth == 0 || (low ^ prefix) >> (32 - depth) == 0;
}

/** The key's slot, or 0 if it is missing. */
export function findSlot(root: Root, key: usize, keyBytes: u32, hash: u64): usize {
  if (root.directory == 0) return 0;
  const segment = segmentOf(entryFor(root, <u32>hash));
  const high = highOf(hash);
  const fingerprint = fingerprintOf(high);
  const home = bucketAt(segment, homeIndex(high));
  let bits = matches(home, fingerprint);
  while (bits != 0) {
    const slot = slotAt(home, ctz<u32>(bits));
    if (hasKey(load<u32>(slot), key, keyBytes)) return slot;
    bits &= bits - 1;
  }
  if (stashed(home) != 0) return findStashed(segment, fingerprint, key, keyBytes);
  return 0;
}

@inline
function hasKey(item: usize, key: usize, keyBytes: u32): bool {
  return keyLength(item) == keyBytes && equalBytes(keyOf(item), key, keyBytes);
}

function findStashed(segment: usize, fingerprint: u32, key: usize, keyBytes: u32): usize {
  for (let i = HOME_BUCKETS; i < SEGMENT_BUCKETS; i++) {
    const bucket = bucketAt(segment, i);
    let bits = matches(bucket, fingerprint);
    while (bits != 0) {
      const slot = slotAt(bucket, ctz<u32>(bits));
      if (hasKey(load<u32>(slot), key, keyBytes)) return slot;
      bits &= bits - 1;
    }
  }
  return 0;
}

/** An item whose key has this hash, or 0. */
export function findByHash(root: Root, hash: u64): usize {
  if (root.directory == 0) return 0;
  const segment = segmentOf(entryFor(root, <u32>hash));
  const home = bucketAt(segment, homeIndex(highOf(hash)));
  let item = itemWithHash(home, hash);
  for (let i = HOME_BUCKETS; item == 0 && stashed(home) != 0 && i < SEGMENT_BUCKETS; i++) {
    item = itemWithHash(bucketAt(segment, i), hash);
  }
  return item;
}

function itemWithHash(bucket: usize, hash: u64): usize {
  for (let bits = matches(bucket, fingerprintOf(highOf(hash))); bits != 0; bits &= bits - 1) {
    const item: usize = load<u32>(slotAt(bucket, ctz<u32>(bits)));
    if (hashOf(keyOf(item), keyLength(item)) == hash) return item;
  }
  return 0;
}

/** The slot of an item that is in the table. */
export function slotOf(root: Root, item: usize, hash: u64): usize {
  return slotOfItem(segmentOf(entryFor(root, <u32>hash)), highOf(hash), item);
}

/** Inserts a new key. Returns its slot, or 0 if the index cannot grow. */
export function insert(root: Root, item: usize, hash: u64): usize {
  if (root.directory == 0 && !create(root)) return 0;
  while (true) {
    const entry = entryFor(root, <u32>hash);
    const slot = putInSegment(segmentOf(entry), highOf(hash), item);
    if (slot != 0) {
      root.keys++;
      if (root.slotCounts != 0) countInSlot(root.slotCounts, item, 1);
      return slot;
    }
    if (!split(root, entry, <u32>hash)) return 0;
  }
}

/** Removes a key. The caller frees the item. */
export function remove(root: Root, slot: usize, hash: u64): void {
  if (root.slotCounts != 0) countInSlot(root.slotCounts, load<u32>(slot), -1);
  clearSlot(slot, highOf(hash));
  root.keys--;
  const entry = entryFor(root, <u32>hash);
  if (localDepth(entry) != 0 && itemCount(segmentOf(entry)) < MERGE_BELOW) merge(root, entry, <u32>hash);
}

/** Returns false if out of memory. The tables of tags and of rows, which lie after the databases, need no counts. */
function prepareSlotCounts(root: Root): bool {
  if (state().countsSlots == 0 || changetype<usize>(root) >= TAG_INDEX) return true;
  if (root.slotCounts == 0) root.slotCounts = <u32>newSlotCounts();
  return root.slotCounts != 0;
}

function create(root: Root): bool {
  if (!prepareSlotCounts(root)) return false;
  const directory = allocateRun(PAGE, FOR_WORK);
  if (directory == 0) return false;
  const segment = newSegment();
  if (segment == 0) {
    free(directory);
    return false;
  }
  store<u32>(directory, segment);
  root.directory = directory;
  root.depth = 0;
  root.deepest = 1;
  root.segments = 1;
  return true;
}

/** Keys per segment when presizing: few enough to make splits unlikely. */
const RESERVED_KEYS: u32 = 560;
/** Presizing uses at most 1/RESERVED_SHARE of the memory. */
const RESERVED_SHARE: u32 = 16;

/** Presizes an empty table for `keys` keys, if memory allows. */
export function reserve(root: Root, keys: u32): void {
  let depth: u32 = 0;
  while (<u64>RESERVED_KEYS << depth < keys) depth++;
  const count: u32 = 1 << depth;
  const s = state();
  if (root.directory != 0 || count > evenPages() / RESERVED_SHARE || !prepareSlotCounts(root)) return;
  const directory = allocateRun(max<u32>(count << 2, PAGE), FOR_WORK);
  if (directory == 0) return;
  for (let i: u32 = 0; i < count; i++) {
    const segment = newSegment();
    if (segment == 0) {
      while (i != 0) dropSegment(segmentOf(load<u32>(directory + (--i << 2))));
      free(directory);
      return;
    }
    store<u32>(directory + (i << 2), segment | depth);
  }
  root.directory = directory;
  root.depth = depth;
  root.deepest = count;
  root.segments = count;
  s.presizedPages += count;
}

/** About how many pages the table has beyond what its keys need. */
export function unfilledSegments(root: Root): u32 {
  return root.segments - min(root.segments, root.keys / RESERVED_KEYS);
}

/** Frees the directory and segments, but not the items. */
export function dropTable(root: Root): void {
  if (root.directory == 0) return;
  const count: u32 = 1 << root.depth;
  let i: u32 = 0;
  while (i < count) {
    const entry = load<u32>(root.directory + (i << 2));
    dropSegment(segmentOf(entry));
    i += 1 << (root.depth - localDepth(entry));
  }
  free(root.directory);
  if (root.slotCounts != 0) free(root.slotCounts);
  root.slotCounts = 0;
  root.directory = 0;
  root.depth = 0;
  root.keys = 0;
  root.volatileKeys = 0;
  root.deepest = 0;
  root.segments = 0;
}

function setEntries(root: Root, low: u32, depth: u32, entry: u32): void {
  const count: u32 = 1 << (root.depth - depth);
  const first = entryIndex(root, low) & ~(count - 1);
  for (let i: u32 = 0; i < count; i++) store<u32>(root.directory + ((first + i) << 2), entry);
}

function split(root: Root, entry: u32, low: u32): bool {
  const depth = localDepth(entry);
  if (depth == MAX_DEPTH) return false;
  const other = newSegment();
  if (other == 0) return false;
  if (depth == root.depth && !doubleDirectory(root)) {
    dropSegment(other);
    return false;
  }
  state().indexShape++;
  const segment = segmentOf(entry);
  const bit: u32 = 0x80000000 >> depth;
  const count = collect(segment);
  emptySegment(segment);
  for (let i: u32 = 0; i < count; i++) {
    const item = load<u32>(SCRATCH + (i << 2));
    const hash = hashOf(keyOf(item), keyLength(item));
    const slot = putInSegment((<u32>hash & bit) != 0 ? other : segment, highOf(hash), item);
    assert(slot != 0);
  }
  if (depth + 1 == root.depth) root.deepest += 2;
  root.segments++;
  setEntries(root, low & ~bit, depth + 1, segment | (depth + 1));
  setEntries(root, low | bit, depth + 1, other | (depth + 1));
  return true;
}

/** Lists the items of a segment at SCRATCH. */
function collect(segment: usize): u32 {
  let count: u32 = 0;
  for (let i: u32 = 0; i < SEGMENT_BUCKETS; i++) {
    const bucket = bucketAt(segment, i);
    let bits = usedSlots(bucket);
    while (bits != 0) {
      store<u32>(SCRATCH + (count << 2), load<u32>(slotAt(bucket, ctz<u32>(bits))));
      count++;
      bits &= bits - 1;
    }
  }
  return count;
}

function doubleDirectory(root: Root): bool {
  const old = root.directory;
  const count: u32 = 1 << root.depth;
  const directory = allocateRun(max<u32>(count << 3, PAGE), FOR_WORK);
  if (directory == 0) return false;
  for (let i: u32 = 0; i < count; i++) {
    const entry: u64 = load<u32>(old + (i << 2));
    store<u64>(directory + (i << 3), entry | (entry << 32));
  }
  free(old);
  root.directory = directory;
  root.depth++;
  root.deepest = 0;
  return true;
}

function halveDirectory(root: Root): void {
  const old = root.directory;
  const count: u32 = 1 << (root.depth - 1);
  const directory = allocateRun(max<u32>(count << 2, PAGE), FOR_WORK);
  if (directory == 0) return;
  root.depth--;
  root.directory = directory;
  root.deepest = 0;
  for (let i: u32 = 0; i < count; i++) {
    const entry = load<u32>(old + (i << 3));
    store<u32>(directory + (i << 2), entry);
    if (localDepth(entry) == root.depth) root.deepest++;
  }
  free(old);
}

/** Joins a small segment with its buddy, the one that differs in the last bit of the prefix, when that is small too. */
function merge(root: Root, entry: u32, low: u32): void {
  const depth = localDepth(entry);
  const bit: u32 = 0x80000000 >> (depth - 1);
  const buddyEntry = entryFor(root, low ^ bit);
  if (localDepth(buddyEntry) != depth) return;
  const segment = segmentOf(entry);
  const buddy = segmentOf(buddyEntry);
  if (itemCount(segment) + itemCount(buddy) > MERGED_MAX) return;
  state().indexShape++;
  const count = collect(segment);
  for (let i: u32 = 0; i < count; i++) {
    const item = load<u32>(SCRATCH + (i << 2));
    const slot = putInSegment(buddy, highOf(hashOf(keyOf(item), keyLength(item))), item);
    if (slot == 0) {
      // The bucket and the stash are full: undo the merge.
      for (let j: u32 = 0; j < i; j++) {
        const moved = load<u32>(SCRATCH + (j << 2));
        const high = highOf(hashOf(keyOf(moved), keyLength(moved)));
        clearSlot(slotOfItem(buddy, high, moved), high);
      }
      return;
    }
  }
  dropSegment(segment);
  if (depth == root.depth) root.deepest -= 2;
  root.segments--;
  setEntries(root, low, depth - 1, buddy | (depth - 1));
  if (root.deepest == 0 && root.depth > 0) halveDirectory(root);
}
