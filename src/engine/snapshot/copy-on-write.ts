/**
 * A snapshot of a shard at one moment, taken while the shard goes on serving: copy on first write.
 *
 * Every item has a mark, of which there are two. At the moment of the snapshot (`cut`) the shard's mark changes, and what is
 * made from then on has the new one; so whatever has the old one is as it was, and belongs to the snapshot. Before such an item
 * is changed or freed its record is written (`preserve`), and a walk over the index writes the rest (walk.ts). Marks travel
 * with items that move. Where no snapshot is being taken, all this is one test.
 *
 * When a snapshot is given up, the walk goes on and only sets marks, so that the next snapshot finds all items alike.
 */
import { copyBytes } from "../base/bytes";
import { blobLength } from "../keyspace/blob";
import { physicalOf } from "../keyspace/databases";
import { casOf, clientFlagsOf, FETCHED, marksOf } from "../keyspace/extension";
import {
  blobOfItem, databaseOf, expiryOf, flagsOf, flipMark, HAS_EXTENSION, inlineLength, keyLength, keyOf, MARK, markOf, RAW,
  SEPARATE, TYPE_MASK, valueField, VOLATILE,
} from "../keyspace/item";
import {
  SNAPSHOT_BLOB, SNAPSHOT_CAS, SNAPSHOT_CLIENT_FLAGS, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENDED,
  SNAPSHOT_EXTENSION, SNAPSHOT_FLAGS, SNAPSHOT_HEADER, SNAPSHOT_KEY_BYTES, SNAPSHOT_MARKS, SNAPSHOT_RAW, SNAPSHOT_SIZE,
  SNAPSHOT_TOO_LARGE, SNAPSHOT_TYPE, SNAPSHOT_VALUE_BYTES,
} from "../layout/snapshot";
import { DATABASE_COUNT, SNAPSHOT_MAP, state } from "../state";
import { canKeep, claimRecord, dropPieces, referTo } from "./pieces";

/** What `state().capture` says: nothing is to be done; a snapshot is being taken; it was given up, marks are being set. */
export const IDLE: u32 = 0;
export const CAPTURING: u32 = 1;
export const MARKING: u32 = 2;

/** In SNAPSHOT_MAP: a database that was no client's at the snapshot's moment. */
const NOBODYS: u32 = 255;

/** The snapshot's moment is now. False while marks of the last one are still being set. */
export function cut(image: u32, pieceLimit: u32, now: i64): bool {
  const s = state();
  if (s.capture != IDLE || s.image != 0) return false;
  memory.fill(SNAPSHOT_MAP, <u8>NOBODYS, DATABASE_COUNT);
  for (let logical: u32 = 0; logical < s.databases; logical++) store<u8>(SNAPSHOT_MAP + physicalOf(logical), logical);
  s.image = image;
  s.snapshotMs = now;
  s.snapshotEnd = 0;
  s.snapshotUnfound = 0;
  s.snapshotMark ^= MARK;
  s.capture = CAPTURING;
  s.walkDatabase = 0;
  s.walkPrefix = 0;
  s.walkBucket = 0;
  s.pieces = 0;
  s.freedPieces = 0;
  s.pieceLimit = pieceLimit;
  s.piecePeak = 0;
  return true;
}

/** Whoever wanted the snapshot has it, or wants it no more. */
export function endSnapshot(): void {
  const s = state();
  if (s.image == 0) return;
  dropPieces();
  s.image = 0;
  if (s.capture == CAPTURING) s.capture = MARKING;
}

/** Called before an item changes in any way that a snapshot shows, or is freed. */
@inline
export function preserve(item: usize): void {
  if (state().capture != IDLE) captureItem(item, true);
}

/** Writes the record of an item that belongs to the snapshot and has none yet. `changes`: the item is about to be changed. */
export function captureItem(item: usize, changes: bool): void {
  const s = state();
  if (markOf(item) == s.snapshotMark) return;
  flipMark(item);
  if (s.capture != CAPTURING) return;
  const logical: u32 = load<u8>(SNAPSHOT_MAP + databaseOf(item));
  if (logical == NOBODYS) return;
  // Which expired keys are still there is a matter of chance.
  const flags = flagsOf(item);
  if ((flags & VOLATILE) != 0 && expiryOf(item) <= s.snapshotMs) return;
  if (!writeRecord(item, flags, logical, changes)) giveUp();
}

/** Its pieces stay until `endSnapshot`: somebody may be reading them. */
function giveUp(): void {
  const s = state();
  s.capture = MARKING;
  s.snapshotEnd = SNAPSHOT_TOO_LARGE;
}

/** False when there is no memory for it. */
function writeRecord(item: usize, flags: u32, logical: u32, changes: bool): bool {
  const keyBytes = keyLength(item);
  const isSeparate = (flags & SEPARATE) != 0;
  const isExtended = (flags & HAS_EXTENSION) != 0;
  const blob: usize = isSeparate ? blobOfItem(item) : 0;
  if (isSeparate && changes && !canKeep(blob)) return false;
  const stored: u32 = isSeparate ? 4 : inlineLength(item);
  const size = (SNAPSHOT_HEADER + (isExtended ? SNAPSHOT_EXTENSION : 0) + keyBytes + stored + 7) & ~7;
  const record = claimRecord(size, !changes);
  if (record == 0) return false;
  store<u32>(record, size, SNAPSHOT_SIZE);
  store<u8>(record, flags & TYPE_MASK, SNAPSHOT_TYPE);
  store<u8>(record, logical, SNAPSHOT_DATABASE);
  const raw = (flags & RAW) != 0 ? SNAPSHOT_RAW : 0;
  store<u16>(record, (isExtended ? SNAPSHOT_EXTENDED : 0) | (isSeparate ? SNAPSHOT_BLOB : 0) | raw, SNAPSHOT_FLAGS);
  store<u32>(record, keyBytes, SNAPSHOT_KEY_BYTES);
  store<u32>(record, isSeparate ? blobLength(blob) : stored, SNAPSHOT_VALUE_BYTES);
  store<i64>(record, (flags & VOLATILE) != 0 ? expiryOf(item) : 0, SNAPSHOT_EXPIRY);
  let at = record + SNAPSHOT_HEADER;
  if (isExtended) {
    store<u64>(record, casOf(item), SNAPSHOT_CAS);
    store<u32>(record, clientFlagsOf(item), SNAPSHOT_CLIENT_FLAGS);
    // Whether somebody has read it differs from replica to replica.
    store<u32>(record, marksOf(item) & ~FETCHED, SNAPSHOT_MARKS);
    at += SNAPSHOT_EXTENSION;
  }
  copyBytes(at, keyOf(item), keyBytes);
  at += keyBytes;
  if (isSeparate) {
    store<u32>(at, <u32>blob);
    referTo(blob, changes);
  } else {
    copyBytes(at, valueField(item), stored);
  }
  return true;
}
