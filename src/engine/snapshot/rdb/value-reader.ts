/**
 * Reads a hash or set in any RDB encoding, element by element, for files and for RESTORE. The input is the open chunk
 * (read.ts). If that is short, the call can be repeated from the same position.
 */
import { parsedInteger, readSigned } from "../../base/decimal";
import { NEVER } from "../../dict/entry";
import { TYPE_HASH, TYPE_SET } from "../../keyspace/item";
import {
  RDB_HASH, RDB_HASH_EXPIRING, RDB_HASH_EXPIRING_RC, RDB_HASH_EXPIRING_VALKEY, RDB_HASH_LISTPACK,
  RDB_HASH_LISTPACK_EXPIRING, RDB_HASH_LISTPACK_EXPIRING_RC, RDB_HASH_ZIPLIST, RDB_HASH_ZIPMAP, RDB_SET, RDB_SET_INTSET,
  RDB_SET_LISTPACK,
} from "../../layout/rdb";
import {
  Container, hasEntry, IN_INTSET, IN_LISTPACK, IN_ZIPLIST, IN_ZIPMAP, NO_CONTAINER, readEntry,
} from "./container";
import { flagCorrupt, isStopped, readBytes, readPlainLength, readStored } from "./read";
import { LAST_COMMON } from "./skip";
import { setStored, STORED_STRING_SIZE, StoredString } from "./stored-string";

/** Redis keeps 48 bits of a field's expiry. */
const EXPIRY_MAX: u64 = (<u64>1 << 48) - 1;
const VALKEY_NO_EXPIRY: i64 = -1;

@unmanaged
export class ValueReader extends Container {
  rdbType: u32;
  /** Outside a container: elements left. */
  left: u64;
  /** The time to which RDB_HASH_EXPIRING relates its expiries. */
  earliest: u64;
  /** The expiry of the element last read, or NEVER. */
  expiry: i64;
  /** The item's type. */
  type: u32;
  isValkey: bool;
}

/** The fields are followed by four strings. */
const FIELDS_SIZE: u32 = 64;
export const VALUE_READER_SIZE: u32 = FIELDS_SIZE + 4 * STORED_STRING_SIZE;

@inline
function stringAt(reader: ValueReader, i: u32): StoredString {
  if (offsetof<ValueReader>() > FIELDS_SIZE) ERROR("The fields exceed FIELDS_SIZE.");
  return changetype<StoredString>(changetype<usize>(reader) + FIELDS_SIZE + i * STORED_STRING_SIZE);
}

/** The string that holds the container. */
@inline
export function storedBody(reader: ValueReader): StoredString {
  return stringAt(reader, 0);
}

/** The name and value of the element last read. */
@inline
export function storedName(reader: ValueReader): StoredString {
  return stringAt(reader, 1);
}

@inline
export function storedValue(reader: ValueReader): StoredString {
  return stringAt(reader, 2);
}

/** The item type for an RDB type that has elements; 0 if it is not supported. */
export function typeOfRdbType(rdbType: u32, isValkey: bool): u32 {
  if (isValkey && rdbType > LAST_COMMON) return rdbType == RDB_HASH_EXPIRING_VALKEY ? TYPE_HASH : 0;
  switch (rdbType) {
    case RDB_SET: case RDB_SET_INTSET: case RDB_SET_LISTPACK:
      return TYPE_SET;
    case RDB_HASH: case RDB_HASH_ZIPMAP: case RDB_HASH_ZIPLIST: case RDB_HASH_LISTPACK: case RDB_HASH_EXPIRING_RC:
    case RDB_HASH_LISTPACK_EXPIRING_RC: case RDB_HASH_EXPIRING: case RDB_HASH_LISTPACK_EXPIRING:
      return TYPE_HASH;
    default:
      return 0;
  }
}

function containerOf(rdbType: u32): u32 {
  switch (rdbType) {
    case RDB_HASH_ZIPMAP: return IN_ZIPMAP;
    case RDB_SET_INTSET: return IN_INTSET;
    case RDB_HASH_ZIPLIST: return IN_ZIPLIST;
    case RDB_SET_LISTPACK: case RDB_HASH_LISTPACK: case RDB_HASH_LISTPACK_EXPIRING_RC: case RDB_HASH_LISTPACK_EXPIRING:
      return IN_LISTPACK;
    default: return NO_CONTAINER;
  }
}

/**
 * Reads what precedes the elements. Unless `kind` is then NO_CONTAINER, the caller passes the plain bytes of
 * `storedBody` to `openContainer`. Returns false if the input is short or corrupt.
 */
export function openValue(reader: ValueReader, rdbType: u32, isValkey: bool): bool {
  reader.rdbType = rdbType;
  reader.isValkey = isValkey;
  reader.type = typeOfRdbType(rdbType, isValkey);
  reader.kind = containerOf(rdbType);
  setStored(storedValue(reader), 0, 0);
  if (rdbType == RDB_HASH_EXPIRING || rdbType == RDB_HASH_LISTPACK_EXPIRING) reader.earliest = readTime();
  if (isStopped()) return false;
  if (reader.kind != NO_CONTAINER) return readStored(storedBody(reader));
  reader.left = readPlainLength();
  if (reader.left == 0) flagCorrupt();
  return !isStopped();
}

/** Returns false after the last element, and if the input is short or corrupt. */
export function readElement(reader: ValueReader): bool {
  reader.expiry = NEVER;
  return reader.kind == NO_CONTAINER ? readPlainElement(reader) : readContainedElement(reader);
}

function readPlainElement(reader: ValueReader): bool {
  if (reader.left == 0) return false;
  const expires = reader.rdbType > LAST_COMMON;
  if (expires && !reader.isValkey) {
    const time = readPlainLength();
    if (time != 0) setFieldExpiry(reader, reader.rdbType == RDB_HASH_EXPIRING ? reader.earliest + time - 1 : time);
  }
  if (isStopped() || !readStored(storedName(reader))) return false;
  if (reader.type == TYPE_HASH && !readStored(storedValue(reader))) return false;
  if (expires && reader.isValkey) {
    const time = readTime();
    // Valkey allows later times than Redis.
    if (time != VALKEY_NO_EXPIRY) setFieldExpiry(reader, min(time, <i64>EXPIRY_MAX));
  }
  if (isStopped()) return false;
  reader.left--;
  return true;
}

function readContainedElement(reader: ValueReader): bool {
  if (!hasEntry(reader)) return false;
  readEntry(reader, storedName(reader));
  if (reader.type == TYPE_HASH) readEntry(reader, storedValue(reader));
  if (reader.rdbType > LAST_COMMON) {
    const time = stringAt(reader, 3);
    readEntry(reader, time);
    if (isStopped() || !readSigned(time.data, time.length)) flagCorrupt();
    else if (parsedInteger() != 0) setFieldExpiry(reader, parsedInteger());
  }
  return !isStopped();
}

function readTime(): i64 {
  const from = readBytes(8);
  return from == 0 ? 0 : load<i64>(from);
}

function setFieldExpiry(reader: ValueReader, time: u64): void {
  if (time > EXPIRY_MAX) flagCorrupt();
  reader.expiry = time;
}
