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
import { DATABASE_COUNT, state } from "../state";
import { IDLE, saveItem, SAVING } from "./copy-on-write";
import { FOUND, HIDDEN, lookUp } from "./findable";
import { closeChunk, releaseChunks } from "./chunks";

/** A step ends after this many buckets or record bytes. */
const STEP_BUCKETS: u32 = 16;
const STEP_BYTES: u32 = 128 * 1024;
/** The walk pauses at this backlog, which is enough to keep the writer busy. */
const AHEAD: u32 = 4 * 1024 * 1024;

/** Runs one step. Returns false if the walk is finished or the backlog is too large. */
export function walk(): bool {
  const s = state();
  if (s.snapshotPhase == IDLE) return false;
  if (s.snapshotPhase == SAVING && s.chunkBytes + s.referredBytes > min<u32>(AHEAD, s.chunkLimit >> 1)) {
    // The last chunk read stays allocated. If no other is queued, the writer is waiting for the open one.
    if (s.chunks - s.freedChunks <= 1) closeChunk();
    return false;
  }
  s.changing = 1;
  const before = s.chunkBytes;
  for (let i: u32 = 0; i < STEP_BUCKETS && s.chunkBytes - before < STEP_BYTES; i++) {
    if (!walkBucket()) {
      finish();
      break;
    }
  }
  s.changing = 0;
  return true;
}

/** Releases the snapshot's first `count` chunks, which the host has read. */
export function releasePieces(count: u32): void {
  const s = state();
  if (s.firstChunk == 0 || count == 0) return;
  s.changing = 1;
  releaseChunks(count);
  s.changing = 0;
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
