/**
 * Prefetches the buckets and items of upcoming commands. A lookup has two cache misses, the bucket and the item.
 * Lookups of different commands are independent, so the CPU overlaps their misses if the loads are issued close
 * together.
 */
import { nextArg } from "../command/context";
import { asTrie, isTrie } from "../dict/header";
import { keepLoads, LOOKUPS_MAX, prefetchPacked, prefetchQueued, queueLookup } from "../dict/prefetch";
import { physicalOf, rootOf } from "../keyspace/databases";
import { flagsOf, TYPE_MASK, TYPE_STRING } from "../keyspace/item";
import {
  BATCH_DATABASE, BATCH_FRAMES, BATCH_HEADER, BATCH_SIZE, FRAME_ARGC, FRAME_HASH, FRAME_HEADER, FRAME_SIZE,
} from "../layout/batch";
import { RING_PAD } from "../layout/ring";
import { dictOf, isDict } from "../value/value";
import { matches, slotAt, usedSlots } from "./bucket";
import { bucketAt, fingerprintOf, homeIndex } from "./segment";
import { entryOfPrefix, highOf, Root, segmentOf } from "./table";

/** Commands to prefetch: about as many loads as a core keeps in flight. */
export const AHEAD: u32 = LOOKUPS_MAX;
/** Cache line size. Even a short item usually spans two lines. */
const LINE: usize = 64;

@inline
function homeOf(root: Root, hash: u64): usize {
  return bucketAt(segmentOf(entryOfPrefix(root, <u32>hash)), homeIndex(highOf(hash)));
}

/** The item that probably has this hash, or 0. */
@inline
function likelyItem(root: Root, hash: u64): usize {
  const bucket = homeOf(root, hash);
  const bits = matches(bucket, fingerprintOf(highOf(hash)));
  return bits == 0 ? 0 : load<u32>(slotAt(bucket, ctz<u32>(bits)));
}

/** The low bits of the result are the item's type. */
@inline
function touchItem(root: Root, hash: u64): u32 {
  const item = likelyItem(root, hash);
  return item == 0 ? 0 : flagsOf(item) | (load<u32>(item + LINE) & ~TYPE_MASK);
}

/** In most commands on a hash or set, the second argument names an element. */
function queueElement(root: Root, request: usize): void {
  const item = likelyItem(root, load<u64>(request, FRAME_HASH));
  if (item == 0 || !isDict(item)) return;
  const dict = dictOf(item);
  if (!isTrie(dict)) prefetchPacked(dict);
  else if (load<u32>(request, FRAME_ARGC) >= 2) queueLookup(asTrie(dict), nextArg(request + FRAME_HEADER));
}

/** Prefetches the items of a bucket. */
export function touchItems(bucket: usize): void {
  let bits = usedSlots(bucket);
  let sum: u32 = 0;
  while (bits != 0) {
    sum += load<u32>(load<u32>(slotAt(bucket, ctz<u32>(bits))));
    bits &= bits - 1;
  }
  keepLoads(sum);
}

/** Prefetches for the frames of one batch. */
export function prefetchFrames(root: Root, frame: usize, frames: u32): void {
  if (root.directory == 0) return;
  const count = min(frames, AHEAD);
  let at = frame;
  let sum: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    sum += load<u32>(homeOf(root, load<u64>(at, FRAME_HASH)));
    at += load<u32>(at, FRAME_SIZE);
  }
  at = frame;
  let types: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    types |= touchItem(root, load<u64>(at, FRAME_HASH));
    at += load<u32>(at, FRAME_SIZE);
  }
  keepLoads(sum + types);
  if ((types & TYPE_MASK) <= TYPE_STRING) return;
  for (; frame != at; frame += load<u32>(frame, FRAME_SIZE)) queueElement(root, frame);
  prefetchQueued();
}

/** Prefetches for consecutive single-frame batches, as sent without pipelining. Returns how many it covered. */
export function prefetchBatches(batch: usize, end: usize): u32 {
  let sum: u32 = 0;
  let at = batch;
  let count: u32 = 0;
  while (at < end && count < AHEAD && isSingle(at)) {
    const root = rootOf(physicalOf(load<u8>(at, BATCH_DATABASE)));
    if (root.directory != 0) sum += load<u32>(homeOf(root, load<u64>(at, BATCH_HEADER + FRAME_HASH)));
    at += load<u32>(at, BATCH_SIZE);
    count++;
  }
  at = batch;
  for (let i: u32 = 0; i < count; i++) {
    const root = rootOf(physicalOf(load<u8>(at, BATCH_DATABASE)));
    if (root.directory != 0) sum += touchItem(root, load<u64>(at, BATCH_HEADER + FRAME_HASH));
    at += load<u32>(at, BATCH_SIZE);
  }
  keepLoads(sum);
  return count;
}

@inline
function isSingle(batch: usize): bool {
  return (load<u32>(batch, BATCH_SIZE) & RING_PAD) == 0 && load<u16>(batch, BATCH_FRAMES) == 1;
}
