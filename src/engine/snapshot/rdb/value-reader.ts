/**
 * Reads a value in any RDB encoding, element by element, for files and for RESTORE. The input is the open chunk
 * (read.ts). If that is short, the call can be repeated from the same position.
 */
import { parseDouble } from "../../base/parse-double";
import { NEVER } from "../../dict/entry";
import { TYPE_MODULE, TYPE_SET, TYPE_STREAM, TYPE_ZSET } from "../../keyspace/item";
import {
  RDB_HASH_EXPIRING, RDB_HASH_LISTPACK_EXPIRING, RDB_QUICKLIST, RDB_QUICKLIST_2, RDB_ZSET, RDB_ZSET_TEXT,
} from "../../layout/rdb";
import { SCORE_SIZE } from "../../layout/snapshot";
import { isDictType } from "../../value/any-version";
import { hasEntry, NO_CONTAINER, readEntry } from "./container";
import { ModuleReader, openModuleReader, readInModule } from "./module-reader";
import { expectValid, isStopped, readByte, readBytes, readInt64, readPlainLength, readStored } from "./read";
import {
  READ_BODY, READ_ELEMENT, READ_END, READ_OTHER, readIntegerEntry, storedBody, storedName, storedSpare, storedValue,
  ValueReader,
} from "./reader";
import { LAST_COMMON } from "./skip";
import { digitsOf, setStored } from "./stored-string";
import { openStreamReader, readInStream, StreamReader } from "./stream/stream-reader";
import { containerOf, typeOfRdbType } from "./types";

/** Redis keeps 48 bits of a field's expiry. */
const EXPIRY_MAX: u64 = (<u64>1 << 48) - 1;
const VALKEY_NO_EXPIRY: i64 = -1;
/** The nodes of RDB_QUICKLIST_2: one element, or a listpack. */
const PLAIN_NODE: u64 = 1;
const PACKED_NODE: u64 = 2;
/** In place of the length of a score's text. 255 is minus infinity. */
const TEXT_NAN: u32 = 253;
const TEXT_INFINITY: u32 = 254;

/** Reads what precedes the elements. Returns false if the input is short or corrupt. */
export function openValue(reader: ValueReader, rdbType: u32, isValkey: bool): bool {
  reader.rdbType = rdbType;
  reader.isValkey = isValkey;
  reader.type = typeOfRdbType(rdbType, isValkey);
  reader.kind = containerOf(rdbType);
  reader.isInContainer = false;
  setStored(storedName(reader), 0, 0);
  setStored(storedValue(reader), 0, 0);
  if (reader.type == TYPE_MODULE) {
    openModuleReader(changetype<ModuleReader>(reader));
    return !isStopped();
  }
  if (rdbType == RDB_HASH_EXPIRING || rdbType == RDB_HASH_LISTPACK_EXPIRING) reader.earliest = readInt64();
  if (reader.type == TYPE_STREAM) openStreamReader(changetype<StreamReader>(reader));
  const hasNodes = reader.type == TYPE_STREAM || rdbType == RDB_QUICKLIST || rdbType == RDB_QUICKLIST_2;
  reader.left = hasNodes || reader.kind == NO_CONTAINER ? readPlainLength() : 1;
  return !isStopped();
}

/** Takes constant time. Returns READ_..., which means nothing if the input was short or corrupt. */
export function readNext(reader: ValueReader): u32 {
  reader.expiry = NEVER;
  if (reader.type == TYPE_STREAM) return readInStream(changetype<StreamReader>(reader));
  if (reader.type == TYPE_MODULE) return readInModule(changetype<ModuleReader>(reader));
  if (reader.isInContainer && hasEntry(reader)) {
    readContainedElement(reader);
    return READ_ELEMENT;
  }
  if (reader.left == 0) return READ_END;
  const isPacked = reader.rdbType == RDB_QUICKLIST_2 ? readNodeKind() == PACKED_NODE : reader.kind != NO_CONTAINER;
  if (isPacked) readStored(storedBody(reader));
  else readPlainElement(reader);
  if (isStopped()) return READ_OTHER;
  reader.left--;
  reader.isInContainer = isPacked;
  return isPacked ? READ_BODY : READ_ELEMENT;
}

function readNodeKind(): u64 {
  const kind = readPlainLength();
  expectValid(kind == PLAIN_NODE || kind == PACKED_NODE);
  return kind;
}

function readPlainElement(reader: ValueReader): void {
  const expires = reader.rdbType > LAST_COMMON;
  if (expires && !reader.isValkey) {
    const time = readPlainLength();
    if (time != 0) setFieldExpiry(reader, reader.rdbType == RDB_HASH_EXPIRING ? reader.earliest + time - 1 : time);
  }
  if (isDictType(reader.type) && !readStored(storedName(reader))) return;
  if (reader.type != TYPE_SET && !readStored(storedValue(reader))) return;
  if (reader.rdbType == RDB_ZSET) setScore(reader, reinterpret<f64>(readInt64()));
  else if (reader.rdbType == RDB_ZSET_TEXT) setScore(reader, readTextScore());
  if (expires && reader.isValkey) {
    const time = readInt64();
    // Valkey allows later times than Redis.
    if (time != VALKEY_NO_EXPIRY) setFieldExpiry(reader, min(time, <i64>EXPIRY_MAX));
  }
}

function readContainedElement(reader: ValueReader): void {
  if (isDictType(reader.type)) readEntry(reader, storedName(reader));
  if (reader.type != TYPE_SET) readEntry(reader, storedValue(reader));
  if (reader.type == TYPE_ZSET) {
    const text = storedSpare(reader);
    readEntry(reader, text);
    setScore(reader, isStopped() || text.length >= TEXT_NAN ? NaN : parseDouble(text.data, text.length));
  } else if (reader.rdbType > LAST_COMMON) {
    const time = readIntegerEntry(reader);
    if (time != 0) setFieldExpiry(reader, time);
  }
}

function readTextScore(): f64 {
  const length = readByte();
  if (length >= TEXT_NAN) return length == TEXT_NAN ? NaN : length == TEXT_INFINITY ? Infinity : -Infinity;
  const text = readBytes(length);
  return text == 0 ? NaN : parseDouble(text, length);
}

function setScore(reader: ValueReader, score: f64): void {
  const name = storedName(reader);
  expectValid(!isNaN(score));
  // A sorted set has no -0.
  store<f64>(digitsOf(name), score == 0 ? 0 : score);
  setStored(name, digitsOf(name), SCORE_SIZE);
}

function setFieldExpiry(reader: ValueReader, time: u64): void {
  expectValid(time <= EXPIRY_MAX);
  reader.expiry = time;
}
