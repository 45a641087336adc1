/**
 * Prefetches the buckets and items of upcoming commands. A lookup has two cache misses, the bucket and the item.
 * Lookups of different commands are independent, so the CPU overlaps their misses if the loads are issued close
 * together.
 */
import { argSpan, isExternal, nextArg } from "../command/context";
import { forgetNames, rememberName } from "../dict/hashed-names";
import { asTrie, isTrie } from "../dict/header";
import { keepLoads, LINE, LOOKUPS_MAX, prefetchPacked, prefetchQueued, queueLookup } from "../dict/prefetch";
import { SPOP } from "../generated/commands";
import { physicalOf, rootOf } from "../keyspace/databases";
import { flagsOf, TYPE_MASK, TYPE_STRING, TYPE_ZSET, typeOf } from "../keyspace/item";
import {
  BATCH_DATABASE, BATCH_FLAGS, BATCH_FRAMES, BATCH_HEADER, BATCH_LOGGED, BATCH_REMOTE, BATCH_SIZE, FRAME_ARGC,
  FRAME_COMMAND, FRAME_HASH, FRAME_HEADER, FRAME_SIZE,
} from "../layout/batch";
import { SCRATCH_UPCOMING } from "../layout/memory";
import { RING_PAD } from "../layout/ring";
import { addressOf, entryOf, pageOf } from "../memory/pages";
import { treeOf } from "../tree/header";
import { prefetchRoots, queueRoot } from "../tree/prefetch";
import { prefetchPops, queuePop } from "../type/set/prefetch";
import { prefetchMembers, queueMember } from "../type/zset/prefetch";
import { dictOf, hasTrees, isDict, treesOf } from "../value/value";
import { matches, slotAt, stashed, usedSlots } from "./bucket";
import { bucketAt, fingerprintOf, HOME_BUCKETS, homeIndex, SEGMENT_BUCKETS } from "./segment";
import { entryOfPrefix, highOf, Root, segmentOf } from "./table";

/** Commands to prefetch: about as many loads as a core keeps in flight. */
export const AHEAD: u32 = LOOKUPS_MAX;

/** An upcoming command: u32 frame | u32 its key's bucket, later the item that probably has the key. */
const UPCOMING_SIZE: usize = 8;
/** Stands for no item, so that the loads need no branch. The compiler places nothing there, so its type reads as 0. */
const NO_ITEM: usize = 0;

/** Returns the end of the list. */
@inline
function addUpcoming(end: usize, root: Root, request: usize): usize {
  if (root.directory == 0) return end;
  const hash = load<u64>(request, FRAME_HASH);
  store<u32>(end, <u32>request);
  store<u32>(end, <u32>bucketAt(segmentOf(entryOfPrefix(root, <u32>hash)), homeIndex(highOf(hash))), 4);
  return end + UPCOMING_SIZE;
}

/** Wasm has no prefetch instruction. Loads overlap only within the CPU's reorder buffer, so their loops are tight. */
function prefetchUpcoming(end: usize): void {
  let sum: u32 = 0;
  for (let at: usize = SCRATCH_UPCOMING; at < end; at += UPCOMING_SIZE) sum += load<u32>(load<u32>(at, 4));
  for (let at: usize = SCRATCH_UPCOMING; at < end; at += UPCOMING_SIZE) {
    const bucket: usize = load<u32>(at, 4);
    const fingerprint = fingerprintOf(highOf(load<u64>(load<u32>(at), FRAME_HASH)));
    const bits = matches(bucket, fingerprint);
    store<u32>(at, bits == 0 ? <u32>stashedItem(bucket, fingerprint) : load<u32>(slotAt(bucket, ctz<u32>(bits))), 4);
  }
  let types: u32 = 0;
  for (let at: usize = SCRATCH_UPCOMING; at < end; at += UPCOMING_SIZE) {
    const item: usize = load<u32>(at, 4);
    types |= flagsOf(item);
    // Even a short item usually spans two lines. A write reads the size of the item's block from the page table.
    sum += load<u32>(item + LINE) + load<u32>(entryOf(pageOf(item)));
  }
  keepLoads(sum);
  if ((types & TYPE_MASK) <= TYPE_STRING) return;
  forgetNames();
  for (let at: usize = SCRATCH_UPCOMING; at < end; at += UPCOMING_SIZE) queueElement(load<u32>(at, 4), load<u32>(at));
  prefetchRoots();
  prefetchQueued();
  prefetchPops();
  prefetchMembers();
}

/** The first item with this fingerprint that may have overflowed from the bucket, or NO_ITEM. A segment is one page. */
function stashedItem(home: usize, fingerprint: u32): usize {
  if (stashed(home) == 0) return NO_ITEM;
  for (let i = HOME_BUCKETS; i < SEGMENT_BUCKETS; i++) {
    const bucket = bucketAt(addressOf(pageOf(home)), i);
    const bits = matches(bucket, fingerprint);
    if (bits != 0) return load<u32>(slotAt(bucket, ctz<u32>(bits)));
  }
  return NO_ITEM;
}

/** In most commands on a hash or set, the second argument names an element. */
@inline
function queueElement(item: usize, request: usize): void {
  if (hasTrees(item)) queueRoot(treeOf(treesOf(item), 0));
  if (typeOf(item) == TYPE_ZSET) queueMember(treesOf(item), request);
  if (!isDict(item)) return;
  const dict = dictOf(item);
  if (!isTrie(dict)) prefetchPacked(dict);
  if (load<u32>(request, FRAME_ARGC) < 2) {
    if (<u32>load<u16>(request, FRAME_COMMAND) == SPOP) queuePop(dict, request);
  } else if (isTrie(dict)) {
    const name = nextArg(request + FRAME_HEADER);
    if (!isExternal(name)) queueLookup(asTrie(dict), rememberName(argSpan(name)));
  }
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

@inline
function addFrames(end: usize, root: Root, frame: usize, frames: u32): usize {
  for (; frames != 0; frames--, frame += load<u32>(frame, FRAME_SIZE)) end = addUpcoming(end, root, frame);
  return end;
}

/** Prefetches for the frames of one batch. */
export function prefetchFrames(root: Root, frame: usize, frames: u32): void {
  prefetchUpcoming(addFrames(SCRATCH_UPCOMING, root, frame, min(frames, AHEAD)));
}

/**
 * Prefetches for consecutive short batches together: those of clients without a pipeline, or this shard's parts of
 * pipelines. None of their frames may have run. Returns how many batches it covered.
 */
export function prefetchBatches(batch: usize, end: usize): u32 {
  let upcoming: usize = SCRATCH_UPCOMING;
  let count: u32 = 0;
  let left = AHEAD;
  for (; batch < end && fitsLookahead(batch, left); count++, batch += load<u32>(batch, BATCH_SIZE)) {
    const frames: u32 = load<u16>(batch, BATCH_FRAMES);
    upcoming = addFrames(upcoming, rootOf(physicalOf(load<u8>(batch, BATCH_DATABASE))), batch + BATCH_HEADER, frames);
    left -= frames;
  }
  if (left < AHEAD - 1) prefetchUpcoming(upcoming);
  return count;
}

@inline
function fitsLookahead(batch: usize, left: u32): bool {
  if ((load<u32>(batch, BATCH_SIZE) & RING_PAD) != 0) return false;
  const flags: u32 = load<u8>(batch, BATCH_FLAGS);
  const frames: u32 = load<u16>(batch, BATCH_FRAMES);
  // The draws of a pipeline from the log can be predicted only once its batch has begun.
  const most = (flags & BATCH_LOGGED) != 0 ? min<u32>(left, 1) : left;
  return (flags & BATCH_REMOTE) == 0 && frames != 0 && frames <= most;
}
