/**
 * Takes a point-in-time snapshot of a shard while it keeps serving, by copy on first write.
 *
 * Every item has a mark bit. The cut flips the shard's mark, and new items get the new value. An item with the old
 * value is therefore unchanged and belongs to the snapshot. `preserve` writes its record before it is changed or freed,
 * and walk.ts writes the rest. An item keeps its mark when it moves. Without a snapshot, the cost is one test.
 *
 * After an abort the walk continues but only flips marks, so that all items have the same mark at the next cut.
 */
import { isCompressed } from "../compression/value";
import { isCold } from "../disk/stub";
import { stringLength } from "../keyspace/string-bytes";
import { journalItem } from "../unit/journal";
import { isJournaling } from "../unit/records";
import { copyBytes } from "../base/bytes";
import { followChange } from "../bins/follow";
import { describeHeat } from "../bins/heat";
import { binOfItem, isHiddenState } from "../bins/table";
import { stamp } from "../command/context";
import { countsOnlyChanges } from "../eviction/queues";
import { physicalOf } from "../keyspace/databases";
import { FETCHED, hasTagSet, STALE, TOKEN_SENT } from "../keyspace/extension";
import {
  blobOfItem, databaseOf, expiryOf, flagsOf, flipMark, HAS_EXTENSION, inlineLength, keyLength, keyOf, MARK,
  markModified, markOf, QUEUED, RAW, SEPARATE, TYPE_MASK, TYPE_STRING, valueField, VOLATILE,
} from "../keyspace/item";
import { BINS } from "../layout/bins";
import { PAGE } from "../layout/memory";
import { DATABASES_MAX } from "../layout/placement";
import {
  SNAPSHOT_BLOB, SNAPSHOT_COMPRESSED, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENDED, SNAPSHOT_EXTENSION,
  SNAPSHOT_FLAGS, SNAPSHOT_HEADER, SNAPSHOT_KEY_BYTES, SNAPSHOT_NODES, SNAPSHOT_RAW, SNAPSHOT_SIZE, SNAPSHOT_TOO_LARGE,
  SNAPSHOT_TYPE, SNAPSHOT_VALUE_BYTES, SNAPSHOT_VERSION,
} from "../layout/snapshot";
import { hasLevel, LEVEL_8 } from "../level";
import { noteForIndexes } from "../search/follow";
import { BIN_STATES, DATABASE_COUNT, isExporting, SNAPSHOT_BINS, SNAPSHOT_MAP, state } from "../state";
import { encodedBytes } from "../tags/encoded";
import { isGone, marksWithTags, tagsOf } from "../tags/tag-set";
import { cloneVersion, versionNodeBytes, versionSize } from "../value/any-version";
import { canKeep, claimRecord, closeChunk, referTo, referToNodes, releaseChunk } from "./chunks";
import { addFlag, describeExtension } from "./rdb/record";

/** Values of `state().snapshotPhase`: no work; writing records; only flipping marks, after an abort. */
export const IDLE: u32 = 0;
export const SAVING: u32 = 1;
export const MARKING: u32 = 2;

/** In SNAPSHOT_MAP: the physical database was free or garbage at the cut. */
const UNMAPPED: u32 = 255;

/** Begins a snapshot of the current data. Returns false if the previous one is still open or being cleaned up. */
export function cut(snapshotNumber: u32, chunkLimit: u32, freeBytes: u32, now: i64, isForUsers: bool): bool {
  const s = state();
  if (s.snapshotPhase != IDLE || s.snapshotNumber != 0 || s.firstChunk != 0) return false;
  memory.fill(SNAPSHOT_MAP, <u8>UNMAPPED, DATABASE_COUNT);
  for (let i: u32 = 0; i < DATABASES_MAX; i++) store<u8>(SNAPSHOT_MAP + physicalOf(i), i);
  memory.copy(SNAPSHOT_BINS, BIN_STATES, BINS);
  s.snapshotHides = isForUsers && s.isPartitioned;
  s.snapshotNumber = snapshotNumber;
  s.snapshotMs = now;
  s.tagClockAtCut = s.tagClock;
  s.snapshotEnd = 0;
  s.snapshotUnfound = 0;
  s.snapshotMark ^= MARK;
  s.snapshotPhase = SAVING;
  s.walkDatabase = 0;
  s.walkPrefix = 0;
  s.walkBucket = 0;
  s.chunks = 0;
  s.freedChunks = 0;
  s.chunkLimit = chunkLimit;
  s.chunkPeak = 0;
  s.snapshotCeiling = freeBytes == 0 ? 0 : s.usedPages + freeBytes / PAGE;
  s.pinnedBytes = 0;
  s.releasedBytes = 0;
  s.unownedBytes = 0;
  s.largestPinned = 0;
  return true;
}

/** Aborts the snapshot if it is unfinished. The reader must have stopped. Unread chunks are freed later, in steps. */
export function endSnapshot(): void {
  const s = state();
  if (s.snapshotNumber == 0) return;
  closeChunk();
  s.snapshotNumber = 0;
  releaseChunk(0);
  if (s.snapshotPhase == SAVING) s.snapshotPhase = MARKING;
}

/**
 * Call before an item changes visibly, or with `isFreed` before it is freed. Tells a running snapshot, the undo
 * journal, an export, the search indexes and LRM.
 */
@inline
export function preserve(item: usize, isFreed: bool = false): void {
  const s = state();
  if ((s.snapshotPhase | s.journaling | s.followsChanges | s.byModification) != 0) reportChange(item, isFreed);
}

function reportChange(item: usize, isFreed: bool): void {
  keepOldItem(item);
  if (isExporting()) followChange(item);
  noteForIndexes(item, isFreed);
  if (countsOnlyChanges(item)) markModified(item, stamp);
}

/** `preserve` for a change that an export can ignore, because the copy in the other group makes it by itself. */
export function keepOldItem(item: usize): void {
  if (state().snapshotPhase != IDLE) saveItem(item, true);
  if (isJournaling()) journalItem(item);
}

/** Writes an item's record if the snapshot still needs it. `changes`: the item is about to change. */
export function saveItem(item: usize, changes: bool): void {
  const s = state();
  if (markOf(item) == s.snapshotMark) return;
  flipMark(item);
  if (s.snapshotPhase != SAVING) return;
  const logical: u32 = load<u8>(SNAPSHOT_MAP + databaseOf(item));
  if (logical == UNMAPPED || isCold(item)) return;
  if (s.snapshotHides && isHiddenState(load<u8>(SNAPSHOT_BINS + binOfItem(logical, item)))) return;
  // Omit expired and invalidated keys: whether they have been freed yet is not deterministic.
  const flags = flagsOf(item);
  if ((flags & VOLATILE) != 0 && expiryOf(item) <= s.snapshotMs) return;
  if (hasTagSet(item) && isGone(tagsOf(item), true)) return;
  if (!writeRecord(item, flags, logical, changes)) abortSnapshot();
}

/** The chunks stay until `endSnapshot`, because another thread may be reading them. */
export function abortSnapshot(): void {
  const s = state();
  s.snapshotPhase = MARKING;
  s.snapshotEnd = SNAPSHOT_TOO_LARGE;
}

/** An item's marks at the cut, without those that a read sets on one replica alone. */
function sharedMarks(item: usize): u32 {
  const marks = marksWithTags(item, true) & ~FETCHED;
  const mayBeLocal = (marks & STALE) != 0 && !hasTagSet(item) && state().replicated != 0 && hasLevel(LEVEL_8);
  return mayBeLocal ? marks & ~TOKEN_SENT : marks;
}

/** False when there is no memory for it. */
function writeRecord(item: usize, flags: u32, logical: u32, changes: bool): bool {
  const keyBytes = keyLength(item);
  const isSeparate = (flags & SEPARATE) != 0;
  const isExtended = (flags & HAS_EXTENSION) != 0;
  const blob: usize = isSeparate ? blobOfItem(item) : 0;
  if (isSeparate && changes && !canKeep(blob)) return false;
  const isString = (flags & TYPE_MASK) == TYPE_STRING;
  const stored: u32 = isSeparate ? 4 : isString ? inlineLength(item) : SNAPSHOT_VERSION + versionSize(valueField(item));
  const head = SNAPSHOT_HEADER + (isExtended ? SNAPSHOT_EXTENSION + encodedBytes(item) : 0);
  const size = (head + keyBytes + stored + 7) & ~7;
  const record = claimRecord(size, !changes);
  if (record == 0) return false;
  store<u32>(record, size, SNAPSHOT_SIZE);
  store<u8>(record, flags & TYPE_MASK, SNAPSHOT_TYPE);
  store<u8>(record, logical, SNAPSHOT_DATABASE);
  const raw = (flags & RAW) != 0 ? SNAPSHOT_RAW : 0;
  const form = (isSeparate ? SNAPSHOT_BLOB : 0) | (isCompressed(item) ? SNAPSHOT_COMPRESSED : 0);
  store<u16>(record, (isExtended ? SNAPSHOT_EXTENDED : 0) | form | raw, SNAPSHOT_FLAGS);
  // Only the queues of eviction have a use for it.
  if ((flags & QUEUED) != 0) describeHeat(record, item);
  store<u32>(record, keyBytes, SNAPSHOT_KEY_BYTES);
  store<u32>(record, isString ? stringLength(item) : stored, SNAPSHOT_VALUE_BYTES);
  store<i64>(record, (flags & VOLATILE) != 0 ? expiryOf(item) : 0, SNAPSHOT_EXPIRY);
  if (isExtended) describeExtension(record, item, sharedMarks(item));
  copyBytes(record + head, keyOf(item), keyBytes);
  const at = record + head + keyBytes;
  if (isSeparate) {
    store<u32>(at, <u32>blob);
    referTo(record, blob, changes);
  } else if (!isString) {
    store<i64>(at, state().snapshotMs);
    cloneVersion(at + SNAPSHOT_VERSION, valueField(item));
    const nodeBytes = versionNodeBytes(valueField(item));
    if (nodeBytes != 0) {
      addFlag(record, SNAPSHOT_NODES);
      referToNodes(nodeBytes);
    }
  } else {
    copyBytes(at, valueField(item), stored);
  }
  return true;
}
