/**
 * The memory that a snapshot's records wait in until somebody has written them to where they shall go: pieces, in the order in
 * which they were filled (engine/layout/snapshot.ts). They lie beside the data: what they take, the limits are raised by, so that
 * nothing is given up or refused for them; and they take no more than they may.
 */
import { BLOB_HEADER, blobLength, dropBlob, shareBlob } from "../keyspace/blob";
import { PAGE, PAGE_SHIFT } from "../layout/memory";
import {
  PIECE_HEADER, SNAPSHOT_BLOB, SNAPSHOT_EXTENDED, SNAPSHOT_EXTENSION, SNAPSHOT_FLAGS, SNAPSHOT_HEADER,
  SNAPSHOT_KEY_BYTES, SNAPSHOT_SIZE,
} from "../layout/snapshot";
import { give, sizeOf, takeRun } from "../memory/heap";
import { state } from "../state";

/** Room of a piece, header included; a record that needs more gets a piece of its own. */
const PIECE_SIZE: u32 = 64 * 1024;

@unmanaged
class Piece {
  next: u32;
  /** Bytes of records. */
  used: u32;
  /** Bytes that there is room for. */
  room: u32;
  /** Bytes of values that its records refer to; of these, those that nobody else may have any more. */
  referred: u32;
  kept: u32;
  /** Bytes that it takes, until it has been read. */
  unread: u32;
}

@inline
function pieceAt(address: usize): Piece {
  return changetype<Piece>(address);
}

/**
 * Room for a record of `size` bytes, a multiple of 8; 0 when pieces may not take that much. `waits`: the walk asks for it, which
 * waits for the writer anyway (walk.ts), and must come to its end however little they may take.
 */
export function claimRecord(size: u32, waits: bool): usize {
  let address: usize = state().openPiece;
  if (address == 0 || pieceAt(address).used + size > pieceAt(address).room) {
    closePiece();
    address = openPiece(max<u32>(PIECE_SIZE, size + PIECE_HEADER), waits);
    if (address == 0) return 0;
  }
  const piece = pieceAt(address);
  const record = address + PIECE_HEADER + piece.used;
  piece.used += size;
  return record;
}

function openPiece(size: u32, waits: bool): usize {
  const s = state();
  if (!waits && s.pieceBytes != 0 && s.pieceBytes + size > s.pieceLimit) return 0;
  const pages = (size + PAGE - 1) >> PAGE_SHIFT;
  raiseLimits(pages);
  const address = takeRun(size, s.reservePages);
  if (address == 0) {
    raiseLimits(-pages);
    return 0;
  }
  const piece = pieceAt(address);
  piece.next = 0;
  piece.used = 0;
  piece.room = (pages << PAGE_SHIFT) - PIECE_HEADER;
  piece.referred = 0;
  piece.kept = 0;
  piece.unread = pages << PAGE_SHIFT;
  s.pieceBytes += piece.unread;
  s.piecePeak = max(s.piecePeak, s.pieceBytes + s.keptBytes);
  s.openPiece = <u32>address;
  return address;
}

function raiseLimits(pages: i32): void {
  const s = state();
  s.snapshotPages += pages;
  s.limitPages += pages;
  s.targetPages += pages;
}

/** The piece that is being filled is full, or the last. */
export function closePiece(): void {
  const s = state();
  if (s.openPiece == 0) return;
  if (s.lastPiece != 0) pieceAt(s.lastPiece).next = s.openPiece;
  else s.firstPiece = s.openPiece;
  s.lastPiece = s.openPiece;
  s.openPiece = 0;
  s.pieces++;
}

/** Whether a value that its item lets go may be kept for the snapshot. A single one always may, however long it is. */
export function canKeep(blob: usize): bool {
  const s = state();
  return s.keptBytes == 0 || s.keptBytes + sizeOf(blob) <= s.pieceLimit;
}

/**
 * The record claimed last refers to a blob, which stays as it is until the piece is given back. `keeps`: its item is about to
 * let go of it, so it takes memory for the snapshot alone.
 */
export function referTo(blob: usize, keeps: bool): void {
  const s = state();
  const piece = pieceAt(s.openPiece);
  if (keeps) {
    const bytes = sizeOf(blob);
    s.keptBytes += bytes;
    s.piecePeak = max(s.piecePeak, s.pieceBytes + s.keptBytes);
    piece.kept += bytes;
    raiseLimits(bytes >> PAGE_SHIFT);
  }
  const length = blobLength(blob) + BLOB_HEADER;
  piece.referred += length;
  s.referredBytes += length;
  shareBlob(blob);
}

/** `count` pieces of the snapshot have been read. The last of them still has to say where the next one is. */
export function freePieces(count: u32): void {
  const s = state();
  while (s.freedPieces + 1 < count) freeFirst();
  if (s.freedPieces + 1 == count) letGo(s.firstPiece);
}

/** Frees all of them: nobody looks at them any more. */
export function dropPieces(): void {
  closePiece();
  while (state().firstPiece != 0) freeFirst();
}

function freeFirst(): void {
  const s = state();
  const address: usize = s.firstPiece;
  letGo(address);
  s.firstPiece = pieceAt(address).next;
  if (s.firstPiece == 0) s.lastPiece = 0;
  s.freedPieces++;
  raiseLimits(-(sizeOf(address) >> PAGE_SHIFT));
  give(address);
}

/** A piece has been read, or nobody will: gives back the values that its records refer to. */
function letGo(address: usize): void {
  const s = state();
  const piece = pieceAt(address);
  s.pieceBytes -= piece.unread;
  piece.unread = 0;
  if (piece.referred == 0) return;
  dropBlobs(address + PIECE_HEADER, address + PIECE_HEADER + piece.used);
  s.referredBytes -= piece.referred;
  s.keptBytes -= piece.kept;
  raiseLimits(-(piece.kept >> PAGE_SHIFT));
  piece.referred = 0;
  piece.kept = 0;
}

function dropBlobs(record: usize, end: usize): void {
  while (record < end) {
    const flags: u32 = load<u8>(record, SNAPSHOT_FLAGS);
    if ((flags & SNAPSHOT_BLOB) != 0) dropBlob(load<u32>(blobField(record, flags)));
    record += load<u32>(record, SNAPSHOT_SIZE);
  }
}

/** Where a record names its value's blob. */
@inline
function blobField(record: usize, flags: u32): usize {
  const extension = (flags & SNAPSHOT_EXTENDED) != 0 ? SNAPSHOT_EXTENSION : 0;
  return record + SNAPSHOT_HEADER + extension + load<u32>(record, SNAPSHOT_KEY_BYTES);
}
