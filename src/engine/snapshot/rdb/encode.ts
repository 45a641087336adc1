/**
 * Encodes snapshot records as an RDB file. The host supplies records in chunks and takes the output. It supplies blob
 * values (SNAPSHOT_BLOB) separately, the longest of them in chunks, and has nodes encoded in place (encode-nodes.ts).
 *
 * RDB has no place for memcached's fields. They go into an AUX field before the key, which other readers skip.
 */
import { spanData, spanLength } from "../../base/span";
import { formatDraft } from "../../dict/version";
import { TYPE_HASH, TYPE_SET, TYPE_STRING } from "../../keyspace/item";
import { CODEC_OUTPUT } from "../../layout/codec";
import { SCRATCH_EMPTY } from "../../layout/memory";
import { RDB_AUX, RDB_EXPIRETIME_MS, RDB_RESIZEDB, RDB_SELECTDB, RDB_STRING } from "../../layout/rdb";
import {
  SNAPSHOT_BLOB, SNAPSHOT_CAS, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENSION, SNAPSHOT_KEY_BYTES,
  SNAPSHOT_NODES, SNAPSHOT_NOT_FIRST, SNAPSHOT_NOT_LAST, SNAPSHOT_SIZE, SNAPSHOT_VALUE_BYTES,
} from "../../layout/snapshot";
import { crc64, crc64OfZeros } from "./crc64";
import {
  beginWriter, isWritten, writeDictHead, writeElementExpiry, writeSome, writtenType, writtenVersion,
} from "./dict-writer";
import { mixBytes, mixWord } from "./digest";
import { beginRecordValue, recordWriter } from "./encode-nodes";
import {
  countRecord, elementAfter, elementExpiry, elementName, elementValue, EXTENSION_NAME, EXTENSION_NAME_BYTES,
  EXTENSION_NAME_LAST, hasFlag, hashElement, hashHead, isExtended, partEnd, recordKey, recordType, recordValue,
} from "./record";
import { codec, SIZES } from "./state";
import { writeLength, writeString } from "./write";

/** Sets a database's key counts for RESIZEDB, which lets readers presize their tables. */
export function setDatabaseSize(database: u32, keys: u32, volatile: u32): void {
  store<u32>(SIZES + (database << 3), keys);
  store<u32>(SIZES + (database << 3), volatile, 4);
}

/** Adds bytes to the file's checksum. The host calls it for bytes that it writes itself. */
export function addToCrc(at: usize, length: u32): void {
  const c = codec();
  c.crc = crc64(c.crc, at, length);
}

/** Corrects the checksum after bytes of the file were changed. `at` has old XOR new; `later` bytes follow them. */
export function amendCrc(at: usize, length: u32, later: f64): void {
  codec().crc ^= crc64OfZeros(crc64(0, at, length), <u64>later);
}

export function encodeAux(name: usize, nameBytes: u32, value: usize, valueBytes: u32, to: usize): usize {
  store<u8>(to, RDB_AUX);
  const end = writeString(writeString(to + 1, name, nameBytes), value, valueBytes);
  addToCrc(to, <u32>(end - to));
  return end;
}

function selectDatabase(to: usize, database: u32): usize {
  codec().database = database;
  store<u8>(to, RDB_SELECTDB);
  to = writeLength(to + 1, database);
  const sizes = SIZES + (database << 3);
  if (load<u32>(sizes) == 0) return to;
  store<u8>(to, RDB_RESIZEDB);
  to = writeLength(writeLength(to + 1, load<u32>(sizes)), load<u32>(sizes, 4));
  store<u32>(sizes, 0);
  return to;
}

function writeExtension(to: usize, record: usize): usize {
  store<u8>(to, RDB_AUX);
  store<u8>(to, EXTENSION_NAME_BYTES, 1);
  store<u64>(to, EXTENSION_NAME, 2);
  store<u8>(to, EXTENSION_NAME_LAST, 10);
  store<u8>(to, SNAPSHOT_EXTENSION, 11);
  memory.copy(to + 12, record + SNAPSHOT_CAS, SNAPSHOT_EXTENSION);
  return to + 12 + SNAPSHOT_EXTENSION;
}

/** Writes all that comes before the value. */
@inline
function writeHead(to: usize, record: usize, rdbType: u32 = RDB_STRING): usize {
  const database: u32 = load<u8>(record, SNAPSHOT_DATABASE);
  if (database != codec().database) to = selectDatabase(to, database);
  if (isExtended(record)) to = writeExtension(to, record);
  const expiry = load<i64>(record, SNAPSHOT_EXPIRY);
  if (expiry != 0) {
    store<u8>(to, RDB_EXPIRETIME_MS);
    store<i64>(to, expiry - codec().ahead, 1);
    to += 9;
  }
  store<u8>(to, rdbType);
  return writeString(to + 1, recordKey(record), load<u32>(record, SNAPSHOT_KEY_BYTES));
}

/**
 * Encodes records up to `end` or the first with a blob or nodes (see `codecConsumed`). The output is at most twice the
 * size of the input. Returns its end.
 */
export function encodeRecords(from: usize, end: usize, to: usize): usize {
  const start = to;
  for (; from < end && !hasFlag(from, SNAPSHOT_BLOB | SNAPSHOT_NODES); from += load<u32>(from, SNAPSHOT_SIZE)) {
    if (recordType(from) != TYPE_STRING) {
      to = writePacked(to, from, true);
      continue;
    }
    const value = recordValue(from);
    const valueBytes = load<u32>(from, SNAPSHOT_VALUE_BYTES);
    to = writeString(writeHead(to, from), value, valueBytes);
    countRecord(mixBytes(hashHead(from), value, valueBytes));
  }
  codec().consumed = <u32>from;
  addToCrc(start, <u32>(to - start));
  return to;
}

/** Like `encodeRecords`, but computes only the digest. */
export function digestRecords(from: usize, end: usize): void {
  for (; from < end && !hasFlag(from, SNAPSHOT_BLOB | SNAPSHOT_NODES); from += load<u32>(from, SNAPSHOT_SIZE)) {
    if (recordType(from) != TYPE_STRING) writePacked(CODEC_OUTPUT, from, false);
    else countRecord(mixBytes(hashHead(from), recordValue(from), load<u32>(from, SNAPSHOT_VALUE_BYTES)));
  }
  codec().consumed = <u32>from;
}

function writePacked(to: usize, record: usize, compresses: bool): usize {
  if (!beginRecordValue(record, compresses)) return to;
  to = writeValueHead(record, to);
  while (!isWritten(recordWriter())) to = writeSome(recordWriter(), to);
  countValue(record);
  return to;
}

/** Writes a record up to the first element of `recordWriter`. The caller updates the checksum. */
export function writeValueHead(record: usize, to: usize): usize {
  const c = codec();
  const writer = recordWriter();
  c.version = max(c.version, writtenVersion(writer));
  return writeDictHead(writer, writeHead(to, record, writtenType(writer, recordType(record))), c.ahead);
}

/** Counts the record whose elements `recordWriter` has written. */
export function countValue(record: usize): void {
  countRecord(mixWord(hashHead(record), recordWriter().sum));
}

/** For a key that comes in parts: call with each part, before `encodePart`. */
export function countPart(record: usize): void {
  const writer = recordWriter();
  if (!hasFlag(record, SNAPSHOT_NOT_FIRST)) beginWriter(writer, formatDraft(SCRATCH_EMPTY, TYPE_SET), 0, true);
  for (let element = recordValue(record); element < partEnd(record); element = elementAfter(record, element)) {
    writer.live++;
    writer.earliest = min(writer.earliest, elementExpiry(element));
  }
}

export function encodePart(record: usize, to: usize): usize {
  const start = to;
  const writer = recordWriter();
  if (!hasFlag(record, SNAPSHOT_NOT_FIRST)) to = writeValueHead(record, to);
  for (let element = recordValue(record); element < partEnd(record); element = elementAfter(record, element)) {
    const name = elementName(element);
    const value = elementValue(element);
    to = writeString(writeElementExpiry(writer, to, elementExpiry(element)), spanData(name), spanLength(name));
    if (recordType(record) == TYPE_HASH) to = writeString(to, spanData(value), spanLength(value));
    writer.sum += hashElement(element, spanData(value));
  }
  if (!hasFlag(record, SNAPSHOT_NOT_LAST)) countValue(record);
  addToCrc(start, <u32>(to - start));
  return to;
}

/** Encodes one record whose value the host has copied to `value`. */
export function encodeWith(record: usize, value: usize, to: usize): usize {
  const valueBytes = load<u32>(record, SNAPSHOT_VALUE_BYTES);
  const end = writeString(writeHead(to, record), value, valueBytes);
  countRecord(mixBytes(hashHead(record), value, valueBytes));
  addToCrc(to, <u32>(end - to));
  return end;
}

/** Encodes a record up to its value, which the host then writes uncompressed, in chunks. */
export function encodeLong(record: usize, to: usize): usize {
  const end = writeLength(writeHead(to, record), load<u32>(record, SNAPSHOT_VALUE_BYTES));
  addToCrc(to, <u32>(end - to));
  return end;
}

/** Starts the digest of a record whose value comes in chunks. */
export function digestLong(record: usize): void {
  codec().hash = hashHead(record);
}

/** Adds a chunk of that value: a multiple of 8 bytes, unless it is the last. */
export function digestPiece(at: usize, length: u32, isLast: bool): void {
  const c = codec();
  c.hash = mixBytes(c.hash, at, length);
  if (isLast) countRecord(c.hash);
}
