/**
 * Writes keys as the records of a chunk (layout/transfer.ts) into a buffer, which becomes a reply. A long value is
 * pinned and goes on in later buffers, so clients may change its key meanwhile.
 */
import { copyBytes } from "../base/bytes";
import { ahead, now } from "../command/context";
import { Dict } from "../dict/header";
import { BLOB_HEADER, blobData, blobLength, dropBlob, formatBlob, shareBlob } from "../keyspace/blob";
import { hasExtension } from "../keyspace/extension";
import { flagsOf, RAW, TYPE_STREAM, TYPE_STRING, typeOf, valueField } from "../keyspace/item";
import { expiryOrNone, NO_EXPIRY } from "../keyspace/link";
import { isBlobString, stringBlob, stringData, stringLength } from "../keyspace/string-bytes";
import { RDB_WRITER_SIZE } from "../layout/memory";
import { RDB_HASH, RDB_STREAM_ACTIVITY } from "../layout/rdb";
import {
  SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENDED, SNAPSHOT_EXTENSION, SNAPSHOT_HEADER, SNAPSHOT_KEY_BYTES,
  SNAPSHOT_NOT_FIRST, SNAPSHOT_NOT_LAST, SNAPSHOT_PAYLOAD, SNAPSHOT_RAW, SNAPSHOT_SIZE, SNAPSHOT_TAGS, SNAPSHOT_TYPE,
  SNAPSHOT_VALUE_BYTES,
} from "../layout/snapshot";
import { ENCODED_MAX } from "../layout/tags";
import { TOTAL_BYTES, TRANSFER_ADDS, TRANSFER_PARTIAL } from "../layout/transfer";
import { allocateWork, free } from "../memory/heap";
import { addFlag, describeExtension, recordKey, recordValue, tagBytesOf } from "../snapshot/rdb/record";
import { isBeforeNode, nodesLeft, StreamWriter } from "../snapshot/rdb/stream/stream-writer";
import { beginWriter, surveySome, writeSome, writeValueHead } from "../snapshot/rdb/value-writer";
import { writeLength } from "../snapshot/rdb/write";
import { ValueWriter, WRITER_STEP_BYTES } from "../snapshot/rdb/writer";
import { state } from "../state";
import { encodedBytes, shiftLease } from "../tags/encoded";
import { marksWithTags } from "../tags/tag-set";
import { cloneVersion, releaseVersion, versionSize } from "../value/any-version";
import { bulkOfBlob } from "../wire/resp";
import { describeHeat } from "./heat";

/** A buffer is full at this many bytes, or at this weight. */
const BUFFER_BYTES: u32 = 64 * 1024;
const BUFFER_WEIGHT: u32 = 1024;
/** What a record that begins in a buffer may need beside its key. */
const RECORD_SLACK: u32 = WRITER_STEP_BYTES + ENCODED_MAX + 128;
/** A key weighs 1. An element weighs more, because a single shard stores all those of a key. */
const ELEMENT_WEIGHT: u32 = 2;
const SURVEY_WEIGHT: u32 = 256;
const STREAM_BYTES_PER_WEIGHT: u32 = 12;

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
/** A measure of the time that it takes to write the buffer's records, and to store them. */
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
  bulkOfBlob(buffer, blobLength(buffer));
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
  describeHeat(record, item);
  if (expiryOrNone(item) != NO_EXPIRY) store<i64>(record, max<i64>(expiryOrNone(item) - ahead, 1), SNAPSHOT_EXPIRY);
  if (typeOf(item) != TYPE_STRING) {
    addFlag(record, SNAPSHOT_PAYLOAD);
    return;
  }
  if ((flagsOf(item) & RAW) != 0) addFlag(record, SNAPSHOT_RAW);
  if (!hasExtension(item)) return;
  addFlag(record, SNAPSHOT_EXTENDED);
  describeExtension(record, item, marksWithTags(item));
  if (tagBytesOf(record) != 0) shiftLease(record + SNAPSHOT_TAGS, -ahead);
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
  if (item != 0 && (typeOf(item) != TYPE_STRING || isBlobString(item))) {
    return beginLongValue(logical, key, keyBytes, item);
  }
  writeHead(at, logical, key, keyBytes, item);
  const length = item == 0 ? 0 : stringLength(item);
  if (item != 0) copyBytes(recordValue(at), stringData(item), length);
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
  const version = (HEAD + SNAPSHOT_HEADER + SNAPSHOT_EXTENSION + encodedBytes(item) + keyBytes + 7) & ~7;
  const blob: usize = isString ? stringBlob(item) : 0;
  if (isString && blob == 0) return false;
  const block = allocateWork(version + (isString ? 0 : versionSize(valueField(item))));
  if (block == 0) return false;
  state().exportedValue = block;
  memory.fill(block, 0, WRITER);
  writeHead(block + HEAD, logical, key, keyBytes, item);
  longValue().headBytes = <u32>(recordValue(block + HEAD) - block) - HEAD;
  if (isString) {
    longValue().blob = blob;
    shareBlob(blob);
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
    if (longValue().blob != 0) writeStringPart();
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

function writeStringPart(): void {
  const value = longValue();
  const total = blobLength(value.blob);
  let to = beginRecord();
  const room = <u32>(blobData(buffer) + BUFFER_BYTES + keyRoom + WRITER_STEP_BYTES + tagBytesOf(at) - to);
  const bytes = min(total - value.written, room);
  if (bytes != total) {
    addFlag(at, value.written == 0 ? TRANSFER_PARTIAL : TRANSFER_PARTIAL | TRANSFER_ADDS);
    store<u32>(to, total);
    to += TOTAL_BYTES;
  }
  memory.copy(to, blobData(value.blob) + value.written, bytes);
  value.written += bytes;
  endRecord(to + bytes);
  if (value.written == total) dropLongValue();
}

function survey(): bool {
  const writer = longWriter();
  longValue().isSurveyed = surveySome(writer);
  if (!longValue().isSurveyed) weight += SURVEY_WEIGHT;
  // An older type would leave consumers' active times to a field after the value.
  else if (writer.type == TYPE_STREAM) writer.rdbType = max(writer.rdbType, RDB_STREAM_ACTIVITY);
  return longValue().isSurveyed;
}

/** The target's log waits while it stores a record, so each has only one step of the writer, where possible. */
function writeElements(): void {
  const writer = longWriter();
  const isStream = writer.type == TYPE_STREAM;
  let to = beginRecord();
  if (!longValue().isInRecord) {
    store<u8>(to++, writer.rdbType);
    if (writer.hasBegun) {
      addFlag(at, TRANSFER_ADDS);
      to = isStream ? writeLength(to, nodesLeft(changetype<StreamWriter>(writer))) : writeValueHead(writer, to);
    }
  }
  const rank = writer.rank;
  const end = writeSome(writer, to);
  weight += isStream ? <u32>(end - to) / STREAM_BYTES_PER_WEIGHT : (writer.rank - rank) * ELEMENT_WEIGHT;
  longValue().isInRecord = !writer.isDone && !mayEndRecord(writer);
  if (longValue().isInRecord) addFlag(at, SNAPSHOT_NOT_LAST);
  endRecord(end);
  if (writer.isDone) dropLongValue();
}

function mayEndRecord(writer: ValueWriter): bool {
  if (writer.type == TYPE_STREAM) return isBeforeNode(changetype<StreamWriter>(writer));
  // Expired fields can leave a first record empty, and the target expects that only of a type with expiries.
  if (writer.rdbType == RDB_HASH && changetype<Dict>(writer.value).expiring != 0) return false;
  return writer.offset == 0 && !writer.isInValue;
}
