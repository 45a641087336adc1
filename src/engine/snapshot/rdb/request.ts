/** Converts snapshot records to RESP requests, for import into a running server. Expiry times stay absolute. */
import { copyBytes } from "../../base/bytes";
import { digitCount, writeUnsigned } from "../../base/decimal";
import { writeDouble } from "../../base/print-double";
import { Span, spanData, spanLength } from "../../base/span";
import { NEVER } from "../../dict/entry";
import { STALE } from "../../keyspace/extension";
import { TYPE_HASH, TYPE_LIST, TYPE_SET, TYPE_STRING, TYPE_ZSET } from "../../keyspace/item";
import { CODEC_REQUESTS } from "../../layout/codec";
import { SCRATCH_LIST } from "../../layout/memory";
import { RDB_FOOTER, RDB_STRING, RDB_VERSION_WRITTEN } from "../../layout/rdb";
import {
  SNAPSHOT_CLIENT_FLAGS, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_KEY_BYTES, SNAPSHOT_NOT_FIRST, SNAPSHOT_NOT_LAST,
  SNAPSHOT_PAYLOAD, SNAPSHOT_SIZE, SNAPSHOT_VALUE_BYTES,
  SNAPSHOT_MARKS, SNAPSHOT_TAGS,
} from "../../layout/snapshot";
import { ENCODED_HEADER, ENCODED_STALE_MS } from "../../layout/tags";
import { readPayloadType, writeFooter } from "../../serial/payload";
import { countEncoded, encodedName, nextEncoded } from "../../tags/encoded";
import { isDictType } from "../../value/any-version";
import { codecArea } from "./areas";
import { readPosition } from "./read";
import {
  elementAfter, elementExpiry, elementName, elementValue, hasFlag, isExtended, partEnd, recordKey, recordType,
  recordValue,
  tagBytesOf,
} from "./record";
import { codec } from "./state";
import { versionOfRdbType } from "./types";
import { writeLength } from "./write";

const CRLF: u16 = 0x0a0d;
/** Upper bounds on the commands' names, options, numbers and framing: for a record, and for an element or its expiry. */
const RECORD_OVERHEAD: u64 = 512;
const ELEMENT_OVERHEAD: u64 = 128;
/** A tag's argument is at most this many times as long as its encoded form. */
const TAG_FACTOR: u64 = 8;

@inline
function writeCrlf(to: usize): usize {
  store<u16>(to, CRLF);
  return to + 2;
}

function beginBulk(to: usize, length: u32): usize {
  store<u8>(to, 0x24);
  return writeCrlf(writeUnsigned(to + 1, length));
}

function writeBulk(to: usize, data: usize, length: u32): usize {
  to = beginBulk(to, length);
  copyBytes(to, data, length);
  return writeCrlf(to + length);
}

function writeNumber(to: usize, n: u64): usize {
  return writeCrlf(writeUnsigned(beginBulk(to, digitCount(n)), n));
}

function writeSpan(to: usize, bytes: Span): usize {
  return writeBulk(to, spanData(bytes), spanLength(bytes));
}

function writeWord(to: usize, word: string): usize {
  to = beginBulk(to, word.length);
  for (let i = 0; i < word.length; i++) store<u8>(to++, word.charCodeAt(i));
  return writeCrlf(to);
}

/** Begins a request with `args` arguments. */
function writeCommand(to: usize, name: string, args: u32): usize {
  codec().requests++;
  store<u8>(to, 0x2a);
  return writeWord(writeCrlf(writeUnsigned(to + 1, 1 + args)), name);
}

/** Begins a request with the record's key and `more` further arguments. */
function writeKeyCommand(to: usize, name: string, record: usize, more: u32): usize {
  return writeBulk(writeCommand(to, name, 1 + more), recordKey(record), load<u32>(record, SNAPSHOT_KEY_BYTES));
}

function writeSet(to: usize, record: usize, value: usize): usize {
  const expiry = load<i64>(record, SNAPSHOT_EXPIRY);
  to = writeKeyCommand(to, "SET", record, expiry == 0 ? 1 : 3);
  to = writeBulk(to, value == 0 ? recordValue(record) : value, load<u32>(record, SNAPSHOT_VALUE_BYTES));
  return expiry == 0 ? to : writeNumber(writeWord(to, "PXAT"), expiry);
}

function isOutdated(record: usize): bool {
  return isExtended(record) && (load<u32>(record, SNAPSHOT_MARKS) & STALE) != 0;
}

function writeCacheSet(to: usize, record: usize, value: usize): usize {
  const tags = record + SNAPSHOT_TAGS;
  const end = tags + tagBytesOf(record);
  const count = countEncoded(tags, end);
  const expiry = load<i64>(record, SNAPSHOT_EXPIRY);
  const staleMs = expiry == 0 || end == tags ? 0 : min(load<i64>(tags, ENCODED_STALE_MS), expiry - 1);
  const options = (expiry == 0 ? 0 : 2) + (staleMs == 0 ? 0 : 2) + (count == 0 ? 0 : 1 + count)
    + (hasClientFlags(record) ? 2 : 0) + <u32>isOutdated(record);
  to = writeKeyCommand(to, "CACHE.SET", record, 1 + options);
  to = writeBulk(to, value == 0 ? recordValue(record) : value, load<u32>(record, SNAPSHOT_VALUE_BYTES));
  if (expiry != 0) to = writeNumber(writeWord(to, "PXAT"), expiry - staleMs);
  if (staleMs != 0) to = writeNumber(writeWord(to, "STALE"), staleMs);
  if (hasClientFlags(record)) to = writeNumber(writeWord(to, "MCFLAGS"), load<u32>(record, SNAPSHOT_CLIENT_FLAGS));
  if (isOutdated(record)) to = writeWord(to, "OUTDATED");
  if (count != 0) to = writeWord(to, "TAGS");
  for (let at = tags + ENCODED_HEADER; at < end; at = nextEncoded(at)) to = writeSpan(to, encodedName(at));
  return to;
}

/** Begins a RESTORE up to its payload, which has `bytes` before its footer. `more` counts further options. */
function beginRestore(to: usize, record: usize, bytes: u32, more: u32): usize {
  to = writeNumber(writeKeyCommand(to, "RESTORE", record, 4 + more), load<i64>(record, SNAPSHOT_EXPIRY));
  return beginBulk(to, bytes + RDB_FOOTER);
}

function endRestore(payload: usize, bytes: u32, version: u32): usize {
  return writeWord(writeWord(writeCrlf(writeFooter(payload, payload + bytes, version, 0)), "REPLACE"), "ABSTTL");
}

function hasClientFlags(record: usize): bool {
  return isExtended(record) && load<u32>(record, SNAPSHOT_CLIENT_FLAGS) != 0;
}

function writeFlagged(to: usize, record: usize, value: usize): usize {
  const length = load<u32>(record, SNAPSHOT_VALUE_BYTES);
  const head = <u32>(writeLength(to, length) - to) + 1;
  to = beginRestore(to, record, head + length, 2);
  store<u8>(to, RDB_STRING);
  copyBytes(writeLength(to + 1, length), value == 0 ? recordValue(record) : value, length);
  to = writeWord(endRestore(to, head + length, RDB_VERSION_WRITTEN), "MCFLAGS");
  return writeNumber(to, load<u32>(record, SNAPSHOT_CLIENT_FLAGS));
}

/** The payload gets the lowest version that has its type, and loses any module metadata. */
function writeRestore(to: usize, record: usize, value: usize): usize {
  const start = value == 0 ? recordValue(record) : value;
  const end = start + load<u32>(record, SNAPSHOT_VALUE_BYTES);
  const version = versionOfRdbType(readPayloadType(start, end));
  const bytes = <u32>(end - readPosition()) + 1;
  to = beginRestore(to, record, bytes, 0);
  copyBytes(to, end - bytes, bytes);
  return endRestore(to, bytes, version);
}

function writeScore(to: usize, score: f64): usize {
  return writeBulk(to, SCRATCH_LIST, <u32>(writeDouble(SCRATCH_LIST, score) - SCRATCH_LIST));
}

function addCommandOf(type: u32): string {
  return type == TYPE_HASH ? "HSET" : type == TYPE_SET ? "SADD" : type == TYPE_LIST ? "RPUSH" : "ZADD";
}

/** Whether the key or one of the part's fields expires. */
function expires(record: usize): bool {
  if (load<i64>(record, SNAPSHOT_EXPIRY) != 0) return true;
  for (let element = recordValue(record); element < partEnd(record); element = elementAfter(record, element)) {
    if (elementExpiry(element) != NEVER) return true;
  }
  return false;
}

/** Elements and their expiry are separate commands. An import that is killed between them must leave neither. */
function writePartAtomically(to: usize, record: usize, value: usize): usize {
  return writeCommand(writePart(writeCommand(to, "MULTI", 0), record, value), "EXEC", 0);
}

/** A time in the past deletes what has expired since it was read. */
function writePart(to: usize, record: usize, value: usize): usize {
  const type = recordType(record);
  const hasPairs = type == TYPE_HASH || type == TYPE_ZSET;
  const first = recordValue(record);
  const end = partEnd(record);
  let args: u32 = 0;
  for (let element = first; element < end; element = elementAfter(record, element)) args += hasPairs ? 2 : 1;
  if (!hasFlag(record, SNAPSHOT_NOT_FIRST)) to = writeKeyCommand(to, "DEL", record, 0);
  if (args != 0) to = writeKeyCommand(to, addCommandOf(type), record, args);
  for (let element = first; element < end; element = elementAfter(record, element)) {
    const inline = elementValue(element);
    if (isDictType(type)) to = writeSpan(to, elementName(element));
    if (type == TYPE_ZSET) to = writeScore(to, load<f64>(spanData(elementName(element))));
    if (type != TYPE_SET) to = writeBulk(to, value == 0 ? spanData(inline) : value, spanLength(inline));
  }
  for (let element = first; element < end; element = elementAfter(record, element)) {
    if (elementExpiry(element) == NEVER) continue;
    to = writeNumber(writeKeyCommand(to, "HPEXPIREAT", record, 4), elementExpiry(element));
    to = writeSpan(writeNumber(writeWord(to, "FIELDS"), 1), elementName(element));
  }
  const expiry = load<i64>(record, SNAPSHOT_EXPIRY);
  return expiry == 0 ? to : writeNumber(writeKeyCommand(to, "PEXPIREAT", record, 1), max<i64>(expiry, 0));
}

/** An upper bound on a record's requests, with a SELECT. */
function mostRequestBytes(record: usize): u64 {
  const keyBytes = <u64>load<u32>(record, SNAPSHOT_KEY_BYTES);
  if (recordType(record) == TYPE_STRING) {
    return RECORD_OVERHEAD + keyBytes + load<u32>(record, SNAPSHOT_VALUE_BYTES) + TAG_FACTOR * tagBytesOf(record);
  }
  let bytes = RECORD_OVERHEAD + 3 * keyBytes;
  for (let element = recordValue(record); element < partEnd(record); element = elementAfter(record, element)) {
    const nameBytes = <u64>spanLength(elementName(element));
    bytes += ELEMENT_OVERHEAD + nameBytes + spanLength(elementValue(element));
    if (elementExpiry(element) != NEVER) bytes += ELEMENT_OVERHEAD + keyBytes + nameBytes;
  }
  return bytes;
}

/**
 * Writes requests to the area CODEC_REQUESTS for the records up to `end`, with a SELECT at each change of database.
 * `requestCount` includes the SELECTs. `value` is the separate value of a single record, else 0. Returns the end of the
 * output. With `isPlain`, strings get only their value and expiry. `hasTransactions`: the requests may use MULTI,
 * except in the database `leaderless`, which is -1 if there is none.
 */
export function writeRequests(
  from: usize, end: usize, value: usize, isPlain: bool, hasTransactions: bool, leaderless: i32,
): usize {
  const c = codec();
  let most: u64 = 0;
  for (let record = from; record < end; record += load<u32>(record, SNAPSHOT_SIZE)) most += mostRequestBytes(record);
  let to = codecArea(CODEC_REQUESTS, <u32>min<u64>(most, u32.MAX_VALUE), 0);
  c.requests = 0;
  c.keysSet = 0;
  for (; from < end; from += load<u32>(from, SNAPSHOT_SIZE)) {
    const database: u32 = load<u8>(from, SNAPSHOT_DATABASE);
    if (c.selected != database + 1) {
      to = writeNumber(writeCommand(to, "SELECT", 1), database);
      c.selected = database + 1;
    }
    const isPart = recordType(from) != TYPE_STRING;
    if (isPart && hasTransactions && <i32>database != leaderless && expires(from)) to = writePartAtomically(to, from, value);
    else if (isPart) to = writePart(to, from, value);
    else if (hasFlag(from, SNAPSHOT_PAYLOAD)) to = writeRestore(to, from, value);
    else if (isPlain) to = writeSet(to, from, value);
    else if (tagBytesOf(from) != 0 || isOutdated(from)) to = writeCacheSet(to, from, value);
    else if (hasClientFlags(from)) to = writeFlagged(to, from, value);
    else to = writeSet(to, from, value);
    if (!hasFlag(from, SNAPSHOT_NOT_LAST)) c.keysSet++;
  }
  return to;
}

export function requestCount(): u32 {
  return codec().requests;
}

export function keysSet(): u32 {
  return codec().keysSet;
}
