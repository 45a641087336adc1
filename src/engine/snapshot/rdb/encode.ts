/**
 * Encodes snapshot records as an RDB file. The host supplies records in chunks and takes the output. It supplies blob
 * values (SNAPSHOT_BLOB) separately, the longest of them in chunks.
 *
 * RDB has no place for memcached's fields. They go into an AUX field before the key, which other readers skip.
 */
import { RDB_AUX, RDB_EXPIRETIME_MS, RDB_RESIZEDB, RDB_SELECTDB, RDB_STRING } from "../../layout/rdb";
import {
  SNAPSHOT_BLOB, SNAPSHOT_CAS, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENSION, SNAPSHOT_FLAGS,
  SNAPSHOT_KEY_BYTES, SNAPSHOT_SIZE, SNAPSHOT_VALUE_BYTES,
} from "../../layout/snapshot";
import { crc64 } from "./crc64";
import { mixBytes } from "./digest";
import {
  countRecord, EXTENSION_NAME, EXTENSION_NAME_BYTES, EXTENSION_NAME_LAST, hashHead, isExtended, recordKey,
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
function writeHead(to: usize, record: usize): usize {
  const database: u32 = load<u8>(record, SNAPSHOT_DATABASE);
  if (database != codec().database) to = selectDatabase(to, database);
  if (isExtended(record)) to = writeExtension(to, record);
  const expiry = load<i64>(record, SNAPSHOT_EXPIRY);
  if (expiry != 0) {
    store<u8>(to, RDB_EXPIRETIME_MS);
    store<i64>(to, expiry - codec().ahead, 1);
    to += 9;
  }
  store<u8>(to, RDB_STRING);
  return writeString(to + 1, recordKey(record), load<u32>(record, SNAPSHOT_KEY_BYTES));
}

/**
 * Encodes records up to `end` or the first with a blob value (see `codecConsumed`). The output is at most twice the
 * size of the input. Returns its end.
 */
export function encodeRecords(from: usize, end: usize, to: usize): usize {
  const start = to;
  while (from < end && (load<u8>(from, SNAPSHOT_FLAGS) & SNAPSHOT_BLOB) == 0) {
    const value = recordKey(from) + load<u32>(from, SNAPSHOT_KEY_BYTES);
    const valueBytes = load<u32>(from, SNAPSHOT_VALUE_BYTES);
    to = writeString(writeHead(to, from), value, valueBytes);
    countRecord(mixBytes(hashHead(from), value, valueBytes));
    from += load<u32>(from, SNAPSHOT_SIZE);
  }
  codec().consumed = <u32>from;
  addToCrc(start, <u32>(to - start));
  return to;
}

/** Like `encodeRecords`, but computes only the digest. */
export function digestRecords(from: usize, end: usize): void {
  while (from < end && (load<u8>(from, SNAPSHOT_FLAGS) & SNAPSHOT_BLOB) == 0) {
    const value = recordKey(from) + load<u32>(from, SNAPSHOT_KEY_BYTES);
    countRecord(mixBytes(hashHead(from), value, load<u32>(from, SNAPSHOT_VALUE_BYTES)));
    from += load<u32>(from, SNAPSHOT_SIZE);
  }
  codec().consumed = <u32>from;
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
