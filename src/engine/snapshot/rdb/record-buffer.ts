/** The decoder's output: a buffer of records for each shard, which the host supplies and drains. */
import { copyBytes } from "../../base/bytes";
import { shardAmong } from "../../index/placement";
import { TYPE_STRING } from "../../keyspace/item";
import { CODEC_TAGS, DECODE_FULL, DECODE_LONG, DECODE_MORE } from "../../layout/codec";
import {
  SNAPSHOT_BLOB, SNAPSHOT_CAS, SNAPSHOT_CLIENT_FLAGS, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENDED, SNAPSHOT_EXTENSION,
  SNAPSHOT_HEADER, SNAPSHOT_HEAT, SNAPSHOT_KEY_BYTES, SNAPSHOT_MARKS, SNAPSHOT_SIZE, SNAPSHOT_TAG_BYTES, SNAPSHOT_TAGS,
  SNAPSHOT_TYPE, SNAPSHOT_VALUE_BYTES,
} from "../../layout/snapshot";
import { codecArea } from "./areas";
import { mixBytes } from "./digest";
import { addFlag, countRecord, hashHead } from "./record";
import { codec, RECORD_BUFFERS } from "./state";

/** Values of this length or more are handed over separately, which bounds the record buffers. */
export const LONG_VALUE: u32 = 32 * 1024;

@unmanaged
export class RecordBuffer {
  start: usize;
  /** The write position. */
  at: usize;
  end: usize;
}

@inline
export function recordBuffer(shard: u32): RecordBuffer {
  return changetype<RecordBuffer>(RECORD_BUFFERS + shard * <u32>offsetof<RecordBuffer>());
}

/** Sets a shard's record buffer. */
export function setRoom(shard: u32, from: usize, end: usize): void {
  const buffer = recordBuffer(shard);
  buffer.start = from;
  buffer.at = from;
  buffer.end = end;
}

/** End of the records that have been written for a shard. */
export function roomEnd(shard: u32): usize {
  return recordBuffer(shard).at;
}

/** Writes a record up to its value, with the attributes that the file has given for the key. */
export function beginRecord(record: usize, type: u32, size: u32, key: usize, keyBytes: u32, valueBytes: u32): void {
  const c = codec();
  store<u32>(record, size, SNAPSHOT_SIZE);
  store<u32>(record, type | (c.database << 8) | (c.isExtended != 0 ? SNAPSHOT_EXTENDED << 16 : 0), SNAPSHOT_TYPE);
  store<u8>(record, c.heat, SNAPSHOT_HEAT);
  store<u32>(record, keyBytes, SNAPSHOT_KEY_BYTES);
  store<u32>(record, valueBytes, SNAPSHOT_VALUE_BYTES);
  store<i64>(record, c.expiry, SNAPSHOT_EXPIRY);
  let to = record + SNAPSHOT_HEADER;
  if (c.isExtended != 0) {
    store<u64>(record, c.cas, SNAPSHOT_CAS);
    store<u32>(record, c.clientFlags, SNAPSHOT_CLIENT_FLAGS);
    store<u32>(record, c.marks, SNAPSHOT_MARKS);
    store<u16>(record, c.tagBytes, SNAPSHOT_TAG_BYTES);
    memory.copy(record + SNAPSHOT_TAGS, codecArea(CODEC_TAGS, 0, 0), c.tagBytes);
    to += SNAPSHOT_EXTENSION + c.tagBytes;
  }
  copyBytes(to, key, keyBytes);
}

@inline
export function forgetAttributes(): void {
  const c = codec();
  c.expiry = 0;
  c.isExtended = 0;
  c.heat = 0;
}

/** Whether the current key has expired. If so, it is counted and done with. */
@inline
export function dropIfExpired(): bool {
  const c = codec();
  if (c.now == 0 || c.expiry == 0 || c.expiry >= c.now) return false;
  c.expired++;
  forgetAttributes();
  return true;
}

/** Hands the host the record at the write position, with a separate value. The next record overwrites it. */
export function handOver(record: usize, value: usize, valueBytes: u32): u32 {
  const c = codec();
  addFlag(record, SNAPSHOT_BLOB);
  c.first = <u32>record;
  c.firstBytes = load<u32>(record, SNAPSHOT_SIZE);
  c.second = <u32>value;
  c.secondBytes = valueBytes;
  return DECODE_LONG;
}

/** Writes the record of a string. Returns DECODE_..., where DECODE_MORE means continue. */
@inline
export function putStringRecord(key: usize, keyBytes: u32, value: usize, valueBytes: u32, flags: u32): u32 {
  const c = codec();
  const isLong = valueBytes >= LONG_VALUE;
  const base = SNAPSHOT_HEADER + (c.isExtended != 0 ? SNAPSHOT_EXTENSION + c.tagBytes : 0) + keyBytes;
  const size = (base + (isLong ? 4 : valueBytes) + 7) & ~7;
  c.shard = shardAmong(key, keyBytes, c.shards);
  c.firstBytes = size;
  const buffer = recordBuffer(c.shard);
  const record = buffer.at;
  if (record + size > buffer.end) return DECODE_FULL;
  beginRecord(record, TYPE_STRING, size, key, keyBytes, valueBytes);
  if (flags != 0) addFlag(record, flags);
  countRecord(mixBytes(hashHead(record), value, valueBytes));
  forgetAttributes();
  if (isLong) return handOver(record, value, valueBytes);
  copyBytes(record + base, value, valueBytes);
  buffer.at += size;
  return DECODE_MORE;
}
