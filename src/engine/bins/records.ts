/**
 * Writes keys as the records of a chunk (layout/transfer.ts) into a buffer, which becomes a reply. A long value is
 * pinned and goes on in later buffers, so clients may change its key meanwhile.
 */
import { copyBytes } from "../base/bytes";
import { ahead, now } from "../command/context";
import { Dict } from "../dict/header";
import { BLOB_HEADER, blobData, blobLength, dropBlob, formatBlob, shareBlob } from "../keyspace/blob";
import { casOf, clientFlagsOf, hasExtension, marksOf } from "../keyspace/extension";
import {
  blobOfItem, flagsOf, inlineLength, RAW, SEPARATE, TYPE_HASH, TYPE_STREAM, TYPE_STRING, typeOf, valueField,
} from "../keyspace/item";
import { expiryOrNone, NO_EXPIRY } from "../keyspace/link";
import { RDB_WRITER_SIZE } from "../layout/memory";
import { RDB_STREAM_ACTIVITY } from "../layout/rdb";
import {
  SNAPSHOT_CAS, SNAPSHOT_CLIENT_FLAGS, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENDED, SNAPSHOT_EXTENSION,
  SNAPSHOT_HEADER, SNAPSHOT_KEY_BYTES, SNAPSHOT_MARKS, SNAPSHOT_NOT_FIRST, SNAPSHOT_NOT_LAST, SNAPSHOT_PAYLOAD,
  SNAPSHOT_RAW, SNAPSHOT_SIZE, SNAPSHOT_TYPE, SNAPSHOT_VALUE_BYTES,
} from "../layout/snapshot";
import { TRANSFER_ADDS } from "../layout/transfer";
import { allocateWork, free } from "../memory/heap";
import { addFlag, recordKey, recordValue } from "../snapshot/rdb/record";
import { beginWriter, surveySome, writeSome, writeValueHead } from "../snapshot/rdb/value-writer";
import { ValueWriter, WRITER_STEP_BYTES } from "../snapshot/rdb/writer";
import { state } from "../state";
import { cloneVersion, releaseVersion, versionSize } from "../value/any-version";
import { bulkOfBlob } from "../wire/resp";

/** A buffer is full at this many bytes, or at this many keys and elements. */
const BUFFER_BYTES: u32 = 64 * 1024;
const BUFFER_WEIGHT: u32 = 1024;
/** What a record that begins in a buffer may need beside its key. */
const RECORD_SLACK: u32 = WRITER_STEP_BYTES + 128;
const SURVEY_WEIGHT: u32 = 256;

/** A value that is not written at once. Followed in memory by its writer, its record up to the value, and its version. */
@unmanaged
class LongValue {
  /** A string's blob, or 0, and the bytes of it that have been written. */
  blob: usize;
  written: u32;
  headBytes: u32;
  isSurveyed: bool;
  /** The last record written is a piece. */
  isInRecord: bool;
}

const WRITER: u32 = 16;
const HEAD: u32 = WRITER + RDB_WRITER_SIZE;

let buffer: usize = 0;
let at: usize = 0;
/** The length of key that the buffer was made for. */
let keyRoom: u32 = 0;
/** Keys and elements in the buffer: a measure of the time that it takes to write and to store them. */
export let weight: u32 = 0;

/** Makes a buffer with `keyBytes` to spare for a long key. Returns false if out of memory. */
export function openBuffer(keyBytes: u32): bool {
  keyRoom = max(keyBytes, hasLongValue() ? longValue().headBytes : 0);
  buffer = allocateWork(BLOB_HEADER + BUFFER_BYTES + RECORD_SLACK + keyRoom);
  at = blobData(buffer);
  weight = 0;
  return buffer != 0;
}

/** Whether a record with such a key may begin. */
export function hasRoomFor(keyBytes: u32): bool {
  const used = <u32>(at - blobData(buffer));
  return weight < BUFFER_WEIGHT && used < BUFFER_BYTES && used + keyBytes <= BUFFER_BYTES + keyRoom;
}

/** Replies with the buffer, and frees it. */
export function replyBuffer(): void {
  formatBlob(buffer, <u32>(at - blobData(buffer)));
  bulkOfBlob(buffer, 0, blobLength(buffer));
  dropBlob(buffer);
}

export function dropBuffer(): void {
  free(buffer);
}

/** Writes a record up to its value. `item` is 0 for a key that is gone. */
function writeHead(record: usize, logical: u32, key: usize, keyBytes: u32, item: usize): void {
  memory.fill(record, 0, SNAPSHOT_HEADER);
  store<u8>(record, logical, SNAPSHOT_DATABASE);
  store<u32>(record, keyBytes, SNAPSHOT_KEY_BYTES);
  if (item != 0) describeItem(record, item);
  copyBytes(recordKey(record), key, keyBytes);
}

function describeItem(record: usize, item: usize): void {
  store<u8>(record, TYPE_STRING, SNAPSHOT_TYPE);
  if (expiryOrNone(item) != NO_EXPIRY) store<i64>(record, max<i64>(expiryOrNone(item) - ahead, 1), SNAPSHOT_EXPIRY);
  if (typeOf(item) != TYPE_STRING) {
    addFlag(record, SNAPSHOT_PAYLOAD);
    return;
  }
  if ((flagsOf(item) & RAW) != 0) addFlag(record, SNAPSHOT_RAW);
  if (!hasExtension(item)) return;
  addFlag(record, SNAPSHOT_EXTENDED);
  store<u64>(record, casOf(item), SNAPSHOT_CAS);
  store<u32>(record, clientFlagsOf(item), SNAPSHOT_CLIENT_FLAGS);
  store<u32>(record, marksOf(item), SNAPSHOT_MARKS);
}

/** Completes the record at `at`, whose value ends at `end`. */
function endRecord(end: usize): void {
  const size = (<u32>(end - at) + 7) & ~7;
  store<u64>(end, 0);
  store<u32>(at, <u32>(end - recordValue(at)), SNAPSHOT_VALUE_BYTES);
  store<u32>(at, size, SNAPSHOT_SIZE);
  at += size;
}

/** Writes a key, or begins a long value. `item` is 0 if the key is gone. Returns false if out of memory. */
export function writeKey(logical: u32, key: usize, keyBytes: u32, item: usize): bool {
  weight++;
  if (item != 0 && (typeOf(item) != TYPE_STRING || (flagsOf(item) & SEPARATE) != 0)) {
    return beginLongValue(logical, key, keyBytes, item);
  }
  writeHead(at, logical, key, keyBytes, item);
  const length = item == 0 ? 0 : inlineLength(item);
  if (item != 0) copyBytes(recordValue(at), valueField(item), length);
  endRecord(recordValue(at) + length);
  return true;
}

@inline
export function hasLongValue(): bool {
  return state().exportedValue != 0;
}

export function isInRecord(): bool {
  return hasLongValue() && longValue().isInRecord;
}

@inline
function longValue(): LongValue {
  return changetype<LongValue>(state().exportedValue);
}

@inline
function longWriter(): ValueWriter {
  return changetype<ValueWriter>(state().exportedValue + WRITER);
}

function beginLongValue(logical: u32, key: usize, keyBytes: u32, item: usize): bool {
  const isString = typeOf(item) == TYPE_STRING;
  const version = (HEAD + SNAPSHOT_HEADER + SNAPSHOT_EXTENSION + keyBytes + 7) & ~7;
  const block = allocateWork(version + (isString ? 0 : versionSize(valueField(item))));
  if (block == 0) return false;
  state().exportedValue = block;
  memory.fill(block, 0, WRITER);
  writeHead(block + HEAD, logical, key, keyBytes, item);
  longValue().headBytes = <u32>(recordValue(block + HEAD) - block) - HEAD;
  if (isString) {
    longValue().blob = blobOfItem(item);
    shareBlob(blobOfItem(item));
  } else {
    cloneVersion(block + version, valueField(item));
    beginWriter(longWriter(), typeOf(item), block + version, now, ahead);
  }
  writeLongValue();
  return true;
}

export function dropLongValue(): void {
  if (!hasLongValue()) return;
  if (longValue().blob != 0) dropBlob(longValue().blob);
  else releaseVersion(longWriter().value);
  free(state().exportedValue);
  state().exportedValue = 0;
}

/** Writes records of the long value until it ends or the buffer is full. At least one must fit. */
export function writeLongValue(): void {
  do {
    if (longValue().blob != 0) writeStringPiece();
    else if (longValue().isSurveyed || survey()) writeElements();
  } while (hasLongValue() && hasRoomFor(longValue().headBytes));
}

/** Begins the long value's next record. Returns the address of its value. */
function beginRecord(): usize {
  if (longValue().isInRecord) {
    memory.fill(at, 0, SNAPSHOT_HEADER);
    addFlag(at, SNAPSHOT_NOT_FIRST);
  } else {
    copyBytes(at, state().exportedValue + HEAD, longValue().headBytes);
  }
  return recordValue(at);
}

function endPiece(end: usize, isLast: bool): void {
  if (!isLast) addFlag(at, SNAPSHOT_NOT_LAST);
  longValue().isInRecord = !isLast;
  endRecord(end);
}

function writeStringPiece(): void {
  const value = longValue();
  const room = blobData(buffer) + BUFFER_BYTES + keyRoom + WRITER_STEP_BYTES;
  const to = beginRecord();
  const bytes = min(blobLength(value.blob) - value.written, <u32>(room - to));
  memory.copy(to, blobData(value.blob) + value.written, bytes);
  value.written += bytes;
  endPiece(to + bytes, value.written == blobLength(value.blob));
  if (!value.isInRecord) dropLongValue();
}

function survey(): bool {
  const writer = longWriter();
  longValue().isSurveyed = surveySome(writer);
  if (!longValue().isSurveyed) weight += SURVEY_WEIGHT;
  // An older type would leave consumers' active times to a field after the value.
  else if (writer.type == TYPE_STREAM) writer.rdbType = max(writer.rdbType, RDB_STREAM_ACTIVITY);
  return longValue().isSurveyed;
}

/**
 * The target stores each record in one go, so a collection is divided into many where possible. A stream cannot be,
 * and the first records of a hash with expiring fields could vanish before the others arrive.
 */
function writeElements(): void {
  const writer = longWriter();
  let to = beginRecord();
  if (!longValue().isInRecord) {
    if (writer.hasBegun) addFlag(at, TRANSFER_ADDS);
    store<u8>(to++, writer.rdbType);
    if (writer.hasBegun) to = writeValueHead(writer, to);
  }
  const rank = writer.rank;
  const end = writeSome(writer, to);
  weight += writer.type == TYPE_STREAM ? <u32>(end - to) >> 5 : writer.rank - rank;
  const hasExpiringFields = writer.type == TYPE_HASH && changetype<Dict>(writer.value).expiring != 0;
  const isDivisible = writer.type != TYPE_STREAM && !hasExpiringFields;
  endPiece(end, writer.isDone || (isDivisible && writer.offset == 0 && !writer.isInValue));
  if (writer.isDone) dropLongValue();
}
