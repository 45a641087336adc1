/**
 * Encodes snapshot records as an RDB file. The host supplies records in chunks and takes the output. It supplies blob
 * values (SNAPSHOT_BLOB) separately, the longest of them in chunks, and has nodes encoded in place (encode-nodes.ts).
 *
 * RDB has no place for memcached's fields and tags. They go into an AUX field before the key, which other readers skip.
 */
import { moveBytes } from "../../base/bytes";
import { spanData, spanLength } from "../../base/span";
import { expandInArea, mixExpanded } from "../../compression/value";
import { TYPE_SET, TYPE_STRING, TYPE_ZSET } from "../../keyspace/item";
import { COMPRESSED_BYTES, COMPRESSED_HEADER, COMPRESSED_LENGTH } from "../../layout/compression";
import { RDB_OUTPUT, RDB_PLAIN } from "../../layout/memory";
import {
  RDB_AUX, RDB_EXPIRETIME_MS, RDB_FREQ, RDB_RESIZEDB, RDB_SELECTDB, RDB_STRING, RDB_STRING_HEAD,
} from "../../layout/rdb";
import {
  HEAT_MASK, SNAPSHOT_BLOB, SNAPSHOT_CAS, SNAPSHOT_COMPRESSED, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENSION,
  SNAPSHOT_HEAT, SNAPSHOT_KEY_BYTES, SNAPSHOT_NODES, SNAPSHOT_NOT_FIRST, SNAPSHOT_NOT_LAST, SNAPSHOT_PAYLOAD,
  SNAPSHOT_SIZE, SNAPSHOT_VALUE_BYTES,
} from "../../layout/snapshot";
import { readPayloadType } from "../../serial/payload";
import { shiftLease } from "../../tags/encoded";
import { isDictType } from "../../value/any-version";
import { crc64, crc64OfZeros } from "./crc64";
import { surveyElement, writeElementExpiry } from "./dict-writer";
import { addElementHash, mixBytes } from "./digest";
import { beginRecordValue, Fragment, fragmentData, recordWriter } from "./encode-nodes";
import { frequencyOfHeat } from "./frequency";
import { readPosition } from "./read";
import {
  countRecord, countValue, elementAfter, elementExpiry, elementName, elementValue, EXTENSION_NAME, EXTENSION_NAME_BYTES,
  EXTENSION_NAME_LAST, hasFlag, hashElement, hashHead, isExtended, partEnd, recordKey, recordType, recordValue,
  tagBytesOf,
} from "./record";
import { codec, SIZES } from "./state";
import { versionOfRdbType } from "./types";
import { beginWriter, writeSome, writeValueHead } from "./value-writer";
import { writeInt64, writeLength, writeLzf, writeString } from "./write";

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
  const bytes = SNAPSHOT_EXTENSION + tagBytesOf(record);
  to = writeLength(to + 11, bytes);
  memory.copy(to, record + SNAPSHOT_CAS, bytes);
  if (bytes != SNAPSHOT_EXTENSION) shiftLease(to + SNAPSHOT_EXTENSION, -codec().ahead);
  return to + bytes;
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
  const heat = <u32>load<u8>(record, SNAPSHOT_HEAT) & HEAT_MASK;
  if (heat != 0) {
    store<u8>(to, RDB_FREQ);
    store<u8>(to, frequencyOfHeat(heat), 1);
    to += 2;
  }
  store<u8>(to, rdbType);
  return writeString(to + 1, recordKey(record), load<u32>(record, SNAPSHOT_KEY_BYTES));
}

/** Call after copying fragments to RDB_OUTPUT. */
export function setFragments(end: usize): void {
  codec().fragment = RDB_OUTPUT;
  codec().fragmentsEnd = end;
}

/**
 * Encodes records up to `end`, or the first that has a blob or needs more fragments (see `codecConsumed`). The output
 * is at most twice the size of the input. Returns its end.
 */
export function encodeRecords(from: usize, end: usize, to: usize): usize {
  const outputEnd = convertRecords(from, end, to, true);
  addToCrc(to, <u32>(outputEnd - to));
  return outputEnd;
}

/** Like `encodeRecords`, but computes only the digest. `to` is scratch space. */
export function digestRecords(from: usize, end: usize, to: usize): void {
  convertRecords(from, end, to, false);
}

function convertRecords(record: usize, end: usize, to: usize, writes: bool): usize {
  const c = codec();
  while (record < end && !hasFlag(record, SNAPSHOT_BLOB)) {
    if (hasFlag(record, SNAPSHOT_NODES)) {
      if (c.fragment == c.fragmentsEnd) break;
      const fragment = changetype<Fragment>(c.fragment);
      c.fragment = fragmentData(fragment) + fragment.bytes;
      if (!fragment.isOmitted) to = copyFragment(to, record, fragment);
      if (!fragment.isLast) continue;
    } else if (recordType(record) != TYPE_STRING) {
      to = writePacked(to, record, writes);
    } else if (hasFlag(record, SNAPSHOT_COMPRESSED)) {
      to = convertCompressed(record, recordValue(record), to, writes);
    } else {
      const value = recordValue(record);
      const valueBytes = load<u32>(record, SNAPSHOT_VALUE_BYTES);
      if (hasFlag(record, SNAPSHOT_PAYLOAD)) to = copyPayload(to, record, value + valueBytes);
      else if (writes) to = writeString(writeHead(to, record), value, valueBytes);
      countRecord(mixBytes(hashHead(record), value, valueBytes));
    }
    record += load<u32>(record, SNAPSHOT_SIZE);
  }
  c.consumed = <u32>record;
  return to;
}

/** The file gets the string's LZF as it is. Only the digest needs the plain bytes. */
function convertCompressed(record: usize, value: usize, to: usize, writes: bool): usize {
  const length = load<u32>(value, COMPRESSED_LENGTH);
  const bytes = load<u32>(value, COMPRESSED_BYTES);
  if (writes) {
    to = writeHead(to, record);
    if (bytes + RDB_STRING_HEAD < length) to = writeLzf(to, value + COMPRESSED_HEADER, bytes, length);
    else to = writeString(to, expandInArea(value), length);
  }
  countRecord(mixExpanded(hashHead(record), value, RDB_PLAIN));
  return to;
}

/** Encodes one record whose compressed string the host has copied to `value`. Without `writes`, only for the digest. */
export function encodeCompressed(record: usize, value: usize, to: usize, writes: bool): usize {
  const end = convertCompressed(record, value, to, writes);
  addToCrc(to, <u32>(end - to));
  return end;
}

function copyFragment(to: usize, record: usize, fragment: Fragment): usize {
  if (fragment.isFirst) to = writeTypedHead(to, record, fragment.rdbType);
  if (fragment.isLast) countValue(record, fragment.sum);
  moveBytes(to, fragmentData(fragment), fragment.bytes);
  return to + fragment.bytes;
}

function copyPayload(to: usize, record: usize, end: usize): usize {
  to = writeTypedHead(to, record, readPayloadType(recordValue(record), end));
  const bytes = <u32>(end - readPosition());
  moveBytes(to, readPosition(), bytes);
  return to + bytes;
}

function writePacked(to: usize, record: usize, compresses: bool): usize {
  if (!beginRecordValue(record, codec().ahead, compresses)) return to;
  const writer = recordWriter();
  to = writeTypedHead(to, record, writer.rdbType);
  while (!writer.isDone) to = writeSome(writer, to);
  countValue(record, writer.sum);
  return to;
}

function writeTypedHead(to: usize, record: usize, rdbType: u32): usize {
  codec().version = max(codec().version, versionOfRdbType(rdbType));
  return writeHead(to, record, rdbType);
}

/** For a key that comes in parts, which a stream may not: call with each part, before `encodePart`. */
export function countPart(record: usize): void {
  if (!hasFlag(record, SNAPSHOT_NOT_FIRST)) beginWriter(recordWriter(), recordType(record), 0, 0, codec().ahead);
  for (let element = recordValue(record); element < partEnd(record); element = elementAfter(record, element)) {
    surveyElement(recordWriter(), elementExpiry(element));
  }
}

export function encodePart(record: usize, to: usize): usize {
  const start = to;
  const writer = recordWriter();
  const type = writer.type;
  if (!hasFlag(record, SNAPSHOT_NOT_FIRST)) to = writeValueHead(writer, writeTypedHead(to, record, writer.rdbType));
  for (let element = recordValue(record); element < partEnd(record); element = elementAfter(record, element)) {
    const name = elementName(element);
    const value = elementValue(element);
    to = writeElementExpiry(writer, to, elementExpiry(element));
    if (isDictType(type)) to = writeString(to, spanData(name), spanLength(name));
    if (type != TYPE_SET) to = writeString(to, spanData(value), spanLength(value));
    if (type == TYPE_ZSET) to = writeInt64(to, load<i64>(spanData(name)));
    writer.sum = addElementHash(type, writer.sum, hashElement(element, spanData(value)));
  }
  if (!hasFlag(record, SNAPSHOT_NOT_LAST)) countValue(record, writer.sum);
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
