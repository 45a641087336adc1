/**
 * The walk that writes the records of all items that nobody changes meanwhile, bucket by bucket in the order of the index.
 * Segments may split and merge while it pauses: then it begins the one it has come to again, which costs a look at the marks.
 */
import { placeAt, usedPlaces } from "../index/bucket";
import { touchItems } from "../index/prefetch";
import { bucketAt, SEGMENT_BUCKETS } from "../index/segment";
import { entryOfPrefix, localDepth, nextPrefix, segmentOf } from "../index/table";
import { rootOf } from "../keyspace/databases";
import { flipMark, markOf } from "../keyspace/item";
import { SNAPSHOT_COMPLETE } from "../layout/snapshot";
import { DATABASE_COUNT, state } from "../state";
import { captureItem, CAPTURING, IDLE } from "./copy-on-write";
import { FOUND, HIDDEN, lookUp } from "./findable";
import { closePiece, freePieces } from "./pieces";

/** What a step ends with at the latest: buckets, and bytes of records. */
const STEP_BUCKETS: u32 = 16;
const STEP_BYTES: u32 = 128 * 1024;
/** What may wait to be written before the walk pauses: enough that the writer never has to wait for it. */
const AHEAD: u32 = 4 * 1024 * 1024;

/** Makes a step; false when there is none to make now: all is done, or too much waits to be written. */
export function walk(): bool {
  const s = state();
  if (s.capture == IDLE) return false;
  if (s.capture == CAPTURING && s.pieceBytes + s.referredBytes > min<u32>(AHEAD, s.pieceLimit >> 1)) {
    // The last piece that was read stays until there is another; when there is no other, this one is waited for.
    if (s.pieces - s.freedPieces <= 1) closePiece();
    return false;
  }
  s.changing = 1;
  const before = s.pieceBytes;
  for (let i: u32 = 0; i < STEP_BUCKETS && s.pieceBytes - before < STEP_BYTES; i++) {
    if (!walkBucket()) {
      finish();
      break;
    }
  }
  s.changing = 0;
  return true;
}

/** So many of the snapshot's pieces have been read. */
export function releasePieces(count: u32): void {
  const s = state();
  if (s.firstPiece == 0 || count == 0) return;
  s.changing = 1;
  freePieces(count);
  s.changing = 0;
}

/** Captures the items of the next bucket; false when there is none. */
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
  captureBucket(bucketAt(segmentOf(entry), s.walkBucket), localDepth(entry));
  if (++s.walkBucket == SEGMENT_BUCKETS) {
    s.walkBucket = 0;
    s.walkPrefix = nextPrefix(s.walkPrefix, localDepth(entry));
    if (s.walkPrefix == 0 && ++s.walkDatabase == DATABASE_COUNT) return false;
  }
  return true;
}

function captureBucket(bucket: usize, depth: u32): void {
  touchItems(bucket);
  const s = state();
  const root = rootOf(s.walkDatabase);
  for (let bits = usedPlaces(bucket); bits != 0; bits &= bits - 1) {
    const i = ctz<u32>(bits);
    const item: usize = load<u32>(placeAt(bucket, i));
    if (s.capture == CAPTURING && markOf(item) != s.snapshotMark) {
      const seen = lookUp(root, s.walkPrefix, depth, s.walkBucket, bucket, i);
      if (seen != FOUND) s.snapshotUnfound++;
      // A snapshot has each key once, with the value that clients see.
      if (seen == HIDDEN) flipMark(item);
    }
    captureItem(item, false);
  }
}

/** No item has the old mark any more. */
function finish(): void {
  const s = state();
  if (s.capture == CAPTURING) {
    closePiece();
    s.snapshotEnd = SNAPSHOT_COMPLETE;
  }
  s.capture = IDLE;
}
