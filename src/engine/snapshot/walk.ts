/**
 * Walks the index bucket by bucket and writes the records that copy-on-write has not. If segments split or merge
 * between steps, it restarts the current segment; the marks prevent duplicates.
 */
import { slotAt, usedSlots } from "../index/bucket";
import { touchItems } from "../index/prefetch";
import { bucketAt, SEGMENT_BUCKETS } from "../index/segment";
import { entryOfPrefix, localDepth, nextPrefix, segmentOf } from "../index/table";
import { rootOf } from "../keyspace/databases";
import { flipMark, markOf } from "../keyspace/item";
import { SNAPSHOT_COMPLETE } from "../layout/snapshot";
import { compactNodes } from "../memory/compact";
import { DATABASE_COUNT, state } from "../state";
import { BLOCKS_PER_STEP, freeNodes } from "../value/nodes";
import { hasOutgrown, setKeptNodePages } from "./allowance";
import { closeChunk, releaseChunk } from "./chunks";
import { abortSnapshot, IDLE, saveItem, SAVING } from "./copy-on-write";
import { FOUND, HIDDEN, lookUp } from "./findable";

/** A step ends after this many buckets or record bytes. */
const STEP_BUCKETS: u32 = 16;
const STEP_BYTES: u32 = 128 * 1024;
/** The walk pauses at this backlog, which is enough to keep the writer busy. */
const AHEAD: u32 = 4 * 1024 * 1024;

/** Runs one step. Returns false if the walk is finished or the backlog is too large. */
export function walk(): bool {
  const s = state();
  const hasFreed = s.keptNodePages != 0 && freeKeptNodes();
  if (s.garbageNodes == 0) {
    s.pinnedBytes -= s.releasedBytes;
    s.releasedBytes = 0;
  }
  if (s.snapshotPhase == SAVING && hasOutgrown()) abortSnapshot();
  if (s.snapshotPhase == IDLE) return hasFreed;
  if (s.snapshotPhase == SAVING && backlog() > min<u32>(AHEAD, s.chunkLimit >> 1)) {
    // The last chunk read stays allocated. If no other is queued, the writer is waiting for the open one.
    if (s.chunks - s.freedChunks <= 1) closeChunk();
    return hasFreed;
  }
  s.changing = 1;
  const before = backlog();
  for (let i: u32 = 0; i < STEP_BUCKETS && backlog() - before < STEP_BYTES; i++) {
    if (!walkBucket()) {
      finish();
      break;
    }
  }
  s.changing = 0;
  return true;
}

@inline
function backlog(): u64 {
  return state().referredBytes + state().chunkBytes;
}

/**
 * One step of freeing the nodes that the snapshot has released. After its end, the limits go down as pages become free,
 * so that no write has to make up for all of them at once. Returns whether there was work.
 */
function freeKeptNodes(): bool {
  const s = state();
  const hasEnded = s.snapshotNumber == 0;
  const before = s.usedPages;
  s.changing = 1;
  const hasWorked = freeNodes(BLOCKS_PER_STEP) || (hasEnded && compactNodes(0));
  if (hasEnded) setKeptNodePages(hasWorked ? s.keptNodePages - min(s.keptNodePages, before - s.usedPages) : 0);
  s.changing = 0;
  return hasWorked;
}

/** One step of `releaseChunk`: a chunk may pin a thousand values. */
export function releasePieces(count: u32): bool {
  state().changing = 1;
  const hasReleased = releaseChunk(count);
  state().changing = 0;
  return hasReleased;
}

/** Saves the items of the next bucket. Returns false at the end. */
function walkBucket(): bool {
  const s = state();
  let entry = entryOfPrefix(rootOf(s.walkDatabase), s.walkPrefix);
  while (entry == 0) {
    if (++s.walkDatabase == DATABASE_COUNT) return false;
    s.walkPrefix = 0;
    s.walkBucket = 0;
    entry = entryOfPrefix(rootOf(s.walkDatabase), 0);
  }
  if (s.walkShape != s.indexShape) {
    s.walkShape = s.indexShape;
    s.walkBucket = 0;
  }
  saveBucket(bucketAt(segmentOf(entry), s.walkBucket), localDepth(entry));
  if (++s.walkBucket == SEGMENT_BUCKETS) {
    s.walkBucket = 0;
    s.walkPrefix = nextPrefix(s.walkPrefix, localDepth(entry));
    if (s.walkPrefix == 0 && ++s.walkDatabase == DATABASE_COUNT) return false;
  }
  return true;
}

function saveBucket(bucket: usize, depth: u32): void {
  touchItems(bucket);
  const s = state();
  const root = rootOf(s.walkDatabase);
  for (let bits = usedSlots(bucket); bits != 0; bits &= bits - 1) {
    const i = ctz<u32>(bits);
    const item: usize = load<u32>(slotAt(bucket, i));
    if (s.snapshotPhase == SAVING && markOf(item) != s.snapshotMark) {
      const seen = lookUp(root, s.walkPrefix, depth, s.walkBucket, bucket, i);
      if (seen != FOUND) s.snapshotUnfound++;
      // A snapshot has each key once, with the value that clients see.
      if (seen == HIDDEN) flipMark(item);
    }
    saveItem(item, false);
  }
}

/** Ends the walk: every item now has the new mark. */
function finish(): void {
  const s = state();
  if (s.snapshotPhase == SAVING) {
    closeChunk();
    s.snapshotEnd = SNAPSHOT_COMPLETE;
  }
  s.snapshotPhase = IDLE;
}
