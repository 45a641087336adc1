/** In the acceptor: checks the records of a chunk (layout/transfer.ts), and makes `_import` frames of them. */
import { copyBytes } from "../base/bytes";
import { IMPORT } from "../generated/commands";
import { hashOf } from "../index/hash";
import { shardAmong } from "../index/placement";
import { TYPE_STRING } from "../keyspace/item";
import {
  ARG_LENGTH, BATCH_HEADER, BATCH_PROTOCOL, EXTERNAL_MIN, FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER,
  FRAME_SIZE, PROTOCOL_RESP2,
} from "../layout/batch";
import { SCRATCH_LIST, SCRATCH_TEXT } from "../layout/memory";
import { DATABASES_MAX } from "../layout/placement";
import {
  SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENDED, SNAPSHOT_FLAGS, SNAPSHOT_HEADER, SNAPSHOT_KEY_BYTES,
  SNAPSHOT_NOT_FIRST, SNAPSHOT_NOT_LAST, SNAPSHOT_PAYLOAD, SNAPSHOT_RAW, SNAPSHOT_SIZE, SNAPSHOT_TAGS,
  SNAPSHOT_VALUE_BYTES,
} from "../layout/snapshot";
import {
  RECORDS_MALFORMED, RECORDS_NO_MEMORY, TOTAL_BYTES, TRANSFER_ADDS, TRANSFER_PARTIAL, TRANSFER_TOKEN,
} from "../layout/transfer";
import { hasFlag, isExtended, recordKey, recordType, recordValue, tagBytesOf } from "../snapshot/rdb/record";
import { isValidEncoding } from "../tags/encoded";
import { claimFrame, detachParcels, Parcels } from "../wire/parcels";
import { framer } from "../wire/staging";

const PIECE: u32 = SNAPSHOT_NOT_FIRST | SNAPSHOT_NOT_LAST;
const OF_STRING: u32 = SNAPSHOT_EXTENDED | SNAPSHOT_RAW;
/** The header that the batches get. */
const BATCH: usize = SCRATCH_TEXT;

let begun: u64 = 0;

@inline
function parcels(): Parcels {
  return changetype<Parcels>(SCRATCH_LIST);
}

/**
 * Puts the records from `at` on into parcels (layout/reroute.ts), which `recordParcels` must take at once. Returns
 * RECORDS_..., or where it has stopped: at `end`, or at a well-formed piece.
 */
export function routeRecords(at: usize, end: usize, token: u32): usize {
  parcels().shards = framer().shards;
  detachParcels(parcels());
  begun = 0;
  memory.fill(BATCH, 0, BATCH_HEADER);
  store<u8>(BATCH, PROTOCOL_RESP2, BATCH_PROTOCOL);
  for (; at < end; at += load<u32>(at, SNAPSHOT_SIZE)) {
    if (!isWellFormed(at, <u32>(end - at))) return RECORDS_MALFORMED;
    if (hasFlag(at, PIECE)) break;
    if (!addFrame(at, token)) return RECORDS_NO_MEMORY;
    if (hasFlag(at, TRANSFER_PARTIAL) && !hasFlag(at, TRANSFER_ADDS)) begun += totalOf(at);
  }
  return at;
}

/** The first parcel, or 0. The caller frees them. */
export function recordParcels(): u32 {
  return detachParcels(parcels());
}

/** The whole length of the long strings that those frames begin. Their memory is taken at once. */
export function begunBytes(): f64 {
  return <f64>begun;
}

function isWellFormed(record: usize, left: u32): bool {
  if (left < SNAPSHOT_HEADER || (isExtended(record) && left < SNAPSHOT_TAGS)) return false;
  const keyBytes: u64 = load<u32>(record, SNAPSHOT_KEY_BYTES);
  const valueBytes: u64 = load<u32>(record, SNAPSHOT_VALUE_BYTES);
  const size: u64 = load<u32>(record, SNAPSHOT_SIZE);
  if (size > left || size != ((<u64>(recordKey(record) - record) + keyBytes + valueBytes + 7) & ~7)) return false;
  if (<u32>load<u8>(record, SNAPSHOT_DATABASE) >= DATABASES_MAX || load<i64>(record, SNAPSHOT_EXPIRY) < 0) return false;
  if (tagBytesOf(record) != 0 && !isValidEncoding(record + SNAPSHOT_TAGS, tagBytesOf(record))) return false;
  const flags: u32 = load<u8>(record, SNAPSHOT_FLAGS);
  if ((flags & SNAPSHOT_NOT_FIRST) != 0) return (flags & ~PIECE) == 0 && keyBytes == 0;
  if (recordType(record) == 0) return flags == 0 && valueBytes == 0;
  if (recordType(record) != TYPE_STRING) return false;
  if ((flags & SNAPSHOT_PAYLOAD) != 0) return (flags & ~(SNAPSHOT_PAYLOAD | TRANSFER_ADDS | SNAPSHOT_NOT_LAST)) == 0;
  if ((flags & TRANSFER_PARTIAL) == 0) return (flags & ~OF_STRING) == 0;
  if ((flags & ~(OF_STRING | TRANSFER_PARTIAL | TRANSFER_ADDS)) != 0) return false;
  if (valueBytes < TOTAL_BYTES + ((flags & TRANSFER_ADDS) != 0 ? 0 : EXTERNAL_MIN)) return false;
  return totalOf(record) <= ARG_LENGTH && <u64>totalOf(record) >= valueBytes - TOTAL_BYTES;
}

@inline
function totalOf(record: usize): u32 {
  return load<u32>(recordValue(record));
}

@inline
function argumentSize(length: u32): u32 {
  return 4 + ((length + 3) & ~3);
}

function putArgument(to: usize, from: usize, length: u32): usize {
  store<u32>(to + argumentSize(length) - 4, 0);
  store<u32>(to, length);
  copyBytes(to + 4, from, length);
  return to + argumentSize(length);
}

function addFrame(record: usize, token: u32): bool {
  const key = recordKey(record);
  const keyBytes = load<u32>(record, SNAPSHOT_KEY_BYTES);
  const headBytes = <u32>(key - record);
  const valueBytes = load<u32>(record, SNAPSHOT_VALUE_BYTES);
  const size = (FRAME_HEADER + argumentSize(keyBytes) + argumentSize(headBytes) + argumentSize(valueBytes) + 7) & ~7;
  const frame = claimFrame(parcels(), shardAmong(key, keyBytes, parcels().shards), BATCH, size);
  if (frame == 0) return false;
  store<u32>(frame + size - 4, 0);
  store<u32>(frame, size, FRAME_SIZE);
  store<u32>(frame, IMPORT, FRAME_COMMAND);
  store<u64>(frame, 3, FRAME_ARGC);
  store<u64>(frame, hashOf(key, keyBytes), FRAME_HASH);
  const head = putArgument(frame + FRAME_HEADER, key, keyBytes);
  putArgument(putArgument(head, record, headBytes), recordValue(record), valueBytes);
  store<u32>(head + 4, token, TRANSFER_TOKEN);
  return true;
}
