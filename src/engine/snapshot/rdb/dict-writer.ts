/**
 * Encodes a pinned dict in steps, and computes its digest. It only reads the dict, so any thread may run it.
 *
 *   RDB_SET             count | member ...
 *   RDB_HASH            count | field, value ...
 *   RDB_HASH_EXPIRING   i64 earliest expiry | count | (expiry - earliest + 1, or 0), field, value ...
 */
import { moveBytes } from "../../base/bytes";
import { Span, spanData, spanLength } from "../../base/span";
import { advance, cursorEntry, seek } from "../../dict/cursor";
import { entryExpires, entryExpiry, entryName, entryValue, NEVER } from "../../dict/entry";
import { Dict } from "../../dict/header";
import { TYPE_HASH, TYPE_SET } from "../../keyspace/item";
import { RDB_HASH, RDB_HASH_EXPIRING, RDB_SET, RDB_VERSION_FIELD_EXPIRY, RDB_VERSION_WRITTEN } from "../../layout/rdb";
import { beginElementHash, endHash, mixBytes } from "./digest";
import { writeLength, writeLongLength, writeString } from "./write";

/** A longer string is written uncompressed, in pieces of this size. The digest needs a multiple of 8. */
const PIECE: u32 = 16 * 1024;
/** The most that one step writes. It ends once it has written PIECE bytes. */
export const WRITER_STEP_BYTES: u32 = 2 * PIECE + 64;
const WRITTEN_PER_STEP: u32 = 512;
const COUNTED_PER_STEP: u32 = 2048;

@unmanaged
export class DictWriter {
  dict: Dict;
  /** Elements that are not expired, and their earliest expiry or NEVER. Valid once `counted` is the dict's count. */
  live: u32;
  earliest: i64;
  /** Elements that have expired at this time are omitted. */
  time: i64;
  /** Sum of the elements' hashes, and the hash of the current one. */
  sum: u64;
  hash: u64;
  counted: u32;
  /** The position: an element, and an offset in its name or value. */
  rank: u32;
  offset: u32;
  isInValue: bool;
  /** Without compression, the output depends only on the dict. */
  compresses: bool;
  /** The digest shows whether an element expires, but not when. */
  ignoresTimes: bool;
}

export function beginWriter(writer: DictWriter, dict: Dict, time: i64, compresses: bool): void {
  memory.fill(changetype<usize>(writer), 0, offsetof<DictWriter>());
  writer.dict = dict;
  writer.time = time;
  writer.compresses = compresses;
  writer.earliest = NEVER;
  writer.live = dict.count;
  if (dict.expiring == 0) writer.counted = dict.count;
}

/** One step of finding `live` and `earliest`, which precede the elements. Returns true when they are known. */
export function countSome(writer: DictWriter): bool {
  const dict = writer.dict;
  const end = min(dict.count, writer.counted + COUNTED_PER_STEP);
  let rank = writer.counted;
  for (let cursor = seek(dict, rank); rank < end; cursor = advance(dict, cursor, ++rank)) {
    const expiry = entryExpiry(cursorEntry(cursor));
    if (expiry <= writer.time) writer.live--;
    else writer.earliest = min(writer.earliest, expiry);
  }
  writer.counted = end;
  return end == dict.count;
}

export function writtenType(writer: DictWriter, type: u32): u32 {
  return type == TYPE_SET ? RDB_SET : writer.earliest == NEVER ? RDB_HASH : RDB_HASH_EXPIRING;
}

/** The RDB version that the value needs. */
export function writtenVersion(writer: DictWriter): u32 {
  return writer.earliest == NEVER ? RDB_VERSION_WRITTEN : RDB_VERSION_FIELD_EXPIRY;
}

/** Writes what precedes the elements. `aheadMs` is subtracted from their expiry times. */
export function writeDictHead(writer: DictWriter, to: usize, aheadMs: i64): usize {
  if (writer.earliest == NEVER) return writeLength(to, writer.live);
  store<i64>(to, writer.earliest - aheadMs);
  return writeLength(to + 8, writer.live);
}

/** Writes what precedes an element's name. */
@inline
export function writeElementExpiry(writer: DictWriter, to: usize, expiry: i64): usize {
  return writer.earliest == NEVER ? to : writeLongLength(to, expiry == NEVER ? 0 : expiry - writer.earliest + 1);
}

@inline
export function isWritten(writer: DictWriter): bool {
  return writer.rank >= writer.dict.count;
}

/** One step of writing the elements. Returns the end of its output. */
export function writeSome(writer: DictWriter, to: usize): usize {
  const dict = writer.dict;
  const stop = to + PIECE;
  const end = min(dict.count, writer.rank + WRITTEN_PER_STEP);
  for (let cursor = seek(dict, writer.rank); writer.rank < end && to < stop; ) {
    const entry = cursorEntry(cursor);
    if (entryExpiry(entry) > writer.time) {
      if (!writer.isInValue && writer.offset == 0) to = beginElement(writer, to, entry);
      to = writePiece(writer, to, writer.isInValue ? entryValue(entry) : entryName(entry));
      if (writer.offset != 0) continue;
      writer.isInValue = !writer.isInValue && dict.type == TYPE_HASH;
      if (writer.isInValue) continue;
      writer.sum += endHash(writer.hash);
    }
    cursor = advance(dict, cursor, ++writer.rank);
  }
  return to;
}

function beginElement(writer: DictWriter, to: usize, entry: usize): usize {
  const hashedTime = writer.ignoresTimes && entryExpires(entry) ? 1 : entryExpiry(entry);
  writer.hash = beginElementHash(spanLength(entryName(entry)), spanLength(entryValue(entry)), hashedTime);
  return writeElementExpiry(writer, to, entryExpiry(entry));
}

/** Writes the next piece of a string. After the last, `offset` is 0 again. */
function writePiece(writer: DictWriter, to: usize, bytes: Span): usize {
  const length = spanLength(bytes);
  const offset = writer.offset;
  const from = spanData(bytes) + offset;
  const size = min(length - offset, PIECE);
  writer.hash = mixBytes(writer.hash, from, size);
  if (size == length && writer.compresses) return writeString(to, from, length);
  if (offset == 0) to = writeLength(to, length);
  moveBytes(to, from, size);
  writer.offset = offset + size == length ? 0 : offset + size;
  return to + size;
}
