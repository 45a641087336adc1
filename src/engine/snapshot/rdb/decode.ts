/**
 * Decodes an RDB file into snapshot records. The host supplies chunks, each starting where the last call stopped
 * (`codecConsumed`), and drains a shard's record buffer when it is full. The file is known to be intact only at its
 * end, so clients must not see the data before then.
 */
import { moveBytes } from "../../base/bytes";
import { MARKS } from "../../keyspace/extension";
import { TYPE_MODULE, TYPE_STREAM } from "../../keyspace/item";
import {
  CODEC_KEY, CODEC_STRING_MAX, CODEC_TAGS, CODEC_VALUE, DECODE_AUX, DECODE_DAMAGED, DECODE_DATABASE, DECODE_END,
  DECODE_FULL, DECODE_LIBRARY, DECODE_MORE, DECODE_REFUSED, DECODE_SIZE, DECODE_TOO_LARGE, DECODE_UNKNOWN,
} from "../../layout/codec";
import {
  RDB_AUX, RDB_ENTERPRISE_LRU, RDB_ENTERPRISE_SLOT, RDB_EOF, RDB_EXPIRETIME, RDB_EXPIRETIME_MS, RDB_FOOTER, RDB_FREQ,
  RDB_FUNCTION2, RDB_HASH_TEMPLATE, RDB_IDLE, RDB_KEY_META, RDB_MODULE_AUX, RDB_RESIZEDB, RDB_SELECTDB, RDB_SLOT_IMPORT,
  RDB_SLOT_INFO, RDB_STRING,
} from "../../layout/rdb";
import { SNAPSHOT_EXTENSION, SNAPSHOT_PAYLOAD } from "../../layout/snapshot";
import { hasLevel, levelOfRdbType } from "../../level";
import { codecArea } from "./areas";
import { beginElements, decodeElements } from "./decode-elements";
import { isEmptyModuleRecord, peekRefusal } from "./foreign-modules";
import { heatOfFrequency, heatOfIdleTime } from "./frequency";
import { peekModule } from "./module-reader";
import {
  inputIsCorrupt, inputIsShort, inputShortfall, isStopped, lastStringData, lastStringLength, openChunk, readByte,
  readBytes, readPlainLength, readPosition, readString,
} from "./read";
import { EXTENSION_NAME, EXTENSION_NAME_BYTES, EXTENSION_NAME_LAST } from "./record";
import { dropIfExpired, forgetAttributes, putStringRecord } from "./record-buffer";
import {
  beginSkip, KEY_META_LAYOUT, layoutOf, MODULE_AUX_LAYOUT, skip, SLOT_IMPORT_LAYOUT, SLOT_LAYOUT,
  TEMPLATE_LAYOUT,
} from "./skip";
import { codec, SKIPPED } from "./state";
import { typeOfRdbType } from "./types";
import { isValidEncoding } from "../../tags/encoded";

/** Starts decoding; call after `initCodec`. With `now` 0, expired keys are kept. */
export function beginDecode(shards: u32, databases: u32, now: f64, isValkey: bool, forRequests: bool): void {
  const c = codec();
  c.forRequests = forRequests;
  c.isValkey = isValkey;
  c.shards = shards;
  c.databases = databases;
  c.now = <i64>now;
  c.database = 0;
}

/** Number of skipped values of an RDB type (0 to 255). */
export function passedValues(type: u32): u32 {
  return load<u32>(SKIPPED + (type << 2));
}

/**
 * Details of the last result. DECODE_FULL: the record's size. DECODE_AUX: name and value. DECODE_LONG: record and
 * value. DECODE_SIZE: database and key count. DECODE_LIBRARY: the source, as the second. DECODE_REFUSED: key and
 * reason.
 */
export function foundFirst(): u32 {
  return codec().first;
}

export function foundFirstBytes(): u32 {
  return codec().firstBytes;
}

export function foundSecond(): u32 {
  return codec().second;
}

export function foundSecondBytes(): u32 {
  return codec().secondBytes;
}

export function foundShard(): u32 {
  return codec().shard;
}

export function expiredKeys(): f64 {
  return <f64>codec().expired;
}

/** The minimum number of bytes that the chunk lacks. */
export function missingBytes(): u32 {
  return inputShortfall();
}

/** Decodes a chunk, and returns why it stopped (DECODE_...). */
export function decode(from: usize, end: usize): u32 {
  const c = codec();
  openChunk(from, end);
  while (true) {
    c.consumed = <u32>readPosition();
    if (c.step != 0) {
      const start = readPosition();
      const isSkipped = skip(end);
      if (c.payloadBytes != 0 && !extendPayload(start, c.consumed - <u32>start)) return DECODE_TOO_LARGE;
      if (!isSkipped) return inputIsCorrupt() ? DECODE_DAMAGED : DECODE_MORE;
    }
    c.consumed = <u32>readPosition();
    const reason = c.isInValue ? decodeElements() : c.payloadBytes != 0 ? endPayload() : decodeOpcode();
    if (inputIsShort()) return DECODE_MORE;
    if (inputIsCorrupt()) return DECODE_DAMAGED;
    if (reason == DECODE_FULL || reason == DECODE_UNKNOWN) return reason;
    if (reason != DECODE_MORE) {
      c.consumed = <u32>readPosition();
      return reason;
    }
  }
}

/** Decodes an opcode and its operands. Here DECODE_MORE means continue. */
function decodeOpcode(): u32 {
  const c = codec();
  const type = readByte();
  if (inputIsShort()) return DECODE_MORE;
  if (type == RDB_STRING) return decodeString();
  switch (type) {
    case RDB_EOF: return DECODE_END;
    case RDB_AUX: return decodeAux();
    case RDB_SELECTDB: return selectDatabase();
    case RDB_EXPIRETIME_MS: {
      const from = readBytes(8);
      if (from != 0) c.expiry = load<i64>(from);
      return DECODE_MORE;
    }
    case RDB_EXPIRETIME: {
      const from = readBytes(4);
      if (from != 0) c.expiry = <i64>load<i32>(from) * 1000;
      return DECODE_MORE;
    }
    case RDB_RESIZEDB: return readSize();
    case RDB_IDLE: c.heat = heatOfIdleTime(readPlainLength()); return DECODE_MORE;
    case RDB_FREQ: c.heat = heatOfFrequency(readByte()); return DECODE_MORE;
    case RDB_ENTERPRISE_LRU: case RDB_ENTERPRISE_SLOT: readPlainLength(); return DECODE_MORE;
    case RDB_MODULE_AUX: skipModuleRecord(); return DECODE_MORE;
    case RDB_FUNCTION2: return decodeLibrary();
    case RDB_SLOT_INFO: beginSkip(SLOT_LAYOUT); return DECODE_MORE;
    default: return decodeSpecial(type);
  }
}

function readSize(): u32 {
  const keys = readPlainLength();
  readPlainLength();
  if (inputIsShort() || inputIsCorrupt()) return DECODE_MORE;
  const c = codec();
  c.first = c.database;
  c.second = <u32>min<u64>(keys, u32.MAX_VALUE);
  return DECODE_SIZE;
}

function selectDatabase(): u32 {
  const database = readPlainLength();
  if (inputIsShort() || inputIsCorrupt()) return DECODE_MORE;
  const c = codec();
  c.first = <u32>min<u64>(database, u32.MAX_VALUE);
  if (database >= c.databases) return DECODE_DATABASE;
  c.database = <u32>database;
  return DECODE_MORE;
}

function countAndSkip(type: u32, layout: string): void {
  const count = SKIPPED + (type << 2);
  store<u32>(count, load<u32>(count) + 1);
  beginSkip(layout);
}

function skipModuleRecord(): void {
  const isEmpty = isEmptyModuleRecord();
  if (isStopped()) return;
  if (isEmpty) beginSkip(MODULE_AUX_LAYOUT);
  else countAndSkip(RDB_MODULE_AUX, MODULE_AUX_LAYOUT);
}

/** Decodes opcodes specific to Redis or to Valkey. */
function decodeSpecial(type: u32): u32 {
  if (codec().isValkey != 0) {
    if (type != RDB_SLOT_IMPORT) return decodeOther(type);
    countAndSkip(type, SLOT_IMPORT_LAYOUT);
  } else if (type == RDB_KEY_META) beginSkip(KEY_META_LAYOUT);
  else if (type == RDB_HASH_TEMPLATE) beginSkip(TEMPLATE_LAYOUT);
  else return decodeOther(type);
  return DECODE_MORE;
}

/** Begins a key that is no string. It is skipped if its type is unsupported or above the feature level. */
function decodeOther(type: u32): u32 {
  const layout = layoutOf(type);
  if (layout.length == 0) {
    codec().first = type;
    return DECODE_UNKNOWN;
  }
  if (!readString(CODEC_KEY)) return DECODE_MORE;
  const key = lastStringData();
  const keyBytes = lastStringLength();
  const itemType = typeOfRdbType(type, codec().isValkey != 0);
  const isUnknown = itemType == 0 || (itemType == TYPE_MODULE && peekModule() == 0);
  const refusal = itemType == TYPE_MODULE ? peekRefusal() : 0;
  if (isStopped()) return DECODE_MORE;
  if ((isUnknown && refusal == 0) || !hasLevel(levelOfRdbType(type))) {
    countAndSkip(type, layout);
    forgetAttributes();
  } else if (dropIfExpired()) {
    beginSkip(layout);
  } else if (refusal != 0) {
    beginSkip(layout);
    forgetAttributes();
    codec().first = <u32>key;
    codec().firstBytes = keyBytes;
    codec().second = refusal;
    return DECODE_REFUSED;
  } else if ((itemType == TYPE_STREAM || itemType == TYPE_MODULE) && codec().forRequests) {
    beginPayload(type, key, keyBytes);
    beginSkip(layout);
  } else {
    beginElements(type, key, keyBytes);
  }
  return DECODE_MORE;
}

function decodeAux(): u32 {
  if (!readString(CODEC_KEY)) return DECODE_MORE;
  const name = lastStringData();
  const nameBytes = lastStringLength();
  if (!readString(CODEC_VALUE)) return DECODE_MORE;
  const c = codec();
  if (
    nameBytes == EXTENSION_NAME_BYTES && lastStringLength() >= SNAPSHOT_EXTENSION && load<u64>(name) == EXTENSION_NAME
    && load<u8>(name, 8) == EXTENSION_NAME_LAST
  ) {
    c.isExtended = 1;
    c.cas = load<u64>(lastStringData());
    c.clientFlags = load<u32>(lastStringData(), 8);
    c.marks = load<u32>(lastStringData(), 12) & MARKS;
    c.tagBytes = lastStringLength() - SNAPSHOT_EXTENSION;
    if (c.tagBytes != 0 && !isValidEncoding(lastStringData() + SNAPSHOT_EXTENSION, c.tagBytes)) return DECODE_DAMAGED;
    moveBytes(codecArea(CODEC_TAGS, c.tagBytes, 0), lastStringData() + SNAPSHOT_EXTENSION, c.tagBytes);
    return DECODE_MORE;
  }
  c.first = <u32>name;
  c.firstBytes = nameBytes;
  c.second = <u32>lastStringData();
  c.secondBytes = lastStringLength();
  return DECODE_AUX;
}

function decodeLibrary(): u32 {
  if (!readString(CODEC_VALUE)) return DECODE_MORE;
  codec().second = <u32>lastStringData();
  codec().secondBytes = lastStringLength();
  return DECODE_LIBRARY;
}

function decodeString(): u32 {
  if (!readString(CODEC_KEY)) return DECODE_MORE;
  const key = lastStringData();
  const keyBytes = lastStringLength();
  if (!readString(CODEC_VALUE)) return DECODE_MORE;
  return dropIfExpired() ? DECODE_MORE : putStringRecord(key, keyBytes, lastStringData(), lastStringLength(), 0);
}

/** No command but RESTORE recreates a stream or module value exactly, so its bytes are collected while skipped. */
function beginPayload(rdbType: u32, key: usize, keyBytes: u32): void {
  moveBytes(codecArea(CODEC_KEY, keyBytes, 0), key, keyBytes);
  store<u8>(codecArea(CODEC_VALUE, 1, 0), rdbType);
  codec().keyBytes = keyBytes;
  codec().payloadBytes = 1;
}

function extendPayload(from: usize, bytes: u32): bool {
  const c = codec();
  if (c.payloadBytes + bytes + RDB_FOOTER > CODEC_STRING_MAX) return false;
  moveBytes(codecArea(CODEC_VALUE, c.payloadBytes + bytes, c.payloadBytes) + c.payloadBytes, from, bytes);
  c.payloadBytes += bytes;
  return true;
}

function endPayload(): u32 {
  const c = codec();
  const key = codecArea(CODEC_KEY, 0, 0);
  const reason = putStringRecord(key, c.keyBytes, codecArea(CODEC_VALUE, 0, 0), c.payloadBytes, SNAPSHOT_PAYLOAD);
  if (reason != DECODE_FULL) c.payloadBytes = 0;
  return reason;
}
