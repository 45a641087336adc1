/**
 * Prefetches the buckets and items of upcoming commands. A lookup has two cache misses, the bucket and the item.
 * Lookups of different commands are independent, so the CPU overlaps their misses if the loads are issued close
 * together.
 */
import { physicalOf, rootOf } from "../keyspace/databases";
import { BATCH_DATABASE, BATCH_FRAMES, BATCH_HEADER, BATCH_SIZE, FRAME_HASH, FRAME_SIZE } from "../layout/batch";
import { RING_PAD } from "../layout/ring";
import { matches, slotAt, usedSlots } from "./bucket";
import { bucketAt, fingerprintOf, homeIndex } from "./segment";
import { entryOfPrefix, highOf, Root, segmentOf } from "./table";

/** Commands to prefetch: about as many loads as a core keeps in flight. */
export const AHEAD: u32 = 16;
/** Cache line size. Even a short item usually spans two lines. */
const LINE: usize = 64;

/** Keeps the loads from being optimised away. */
let touched: u32 = 0;

@inline
function homeOf(root: Root, hash: u64): usize {
  return bucketAt(segmentOf(entryOfPrefix(root, <u32>hash)), homeIndex(highOf(hash)));
}

@inline
function touchItem(root: Root, hash: u64): u32 {
  const bucket = homeOf(root, hash);
  const bits = matches(bucket, fingerprintOf(highOf(hash)));
  if (bits == 0) return 0;
  const item: usize = load<u32>(slotAt(bucket, ctz<u32>(bits)));
  return load<u32>(item) + load<u32>(item + LINE);
}

/** Prefetches the items of a bucket. */
export function touchItems(bucket: usize): void {
  let bits = usedSlots(bucket);
  let sum: u32 = 0;
  while (bits != 0) {
    sum += load<u32>(load<u32>(slotAt(bucket, ctz<u32>(bits))));
    bits &= bits - 1;
  }
  touched = sum;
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
  for (let i: u32 = 0; i < count; i++) {
    sum += touchItem(root, load<u64>(at, FRAME_HASH));
    at += load<u32>(at, FRAME_SIZE);
  }
  touched = sum;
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
  touched = sum;
  return count;
}

@inline
function isSingle(batch: usize): bool {
  return (load<u32>(batch, BATCH_SIZE) & RING_PAD) == 0 && load<u16>(batch, BATCH_FRAMES) == 1;
}
