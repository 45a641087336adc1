/**
 * An item: one key and its value, in a block of the ITEMS heap.
 *
 *   word 0   bits 0-2    type; 0 = the block is free
 *            bit  3      HAS_EXTENSION: memcached's fields, and tags (keyspace/extension.ts)
 *            bit  4      RAW: edited in place, so it never counts as a short or an integer string
 *                        for a hash, FIELD_TIMER: it has expiring fields (expiry/field-timer.ts)
 *            bit  5      ERA: of its queue entry; entries of another era are stale (eviction/queues.ts)
 *            bit  6      HAS_EXPIRY_FIELDS
 *            bit  7      VOLATILE: it expires (implies HAS_EXPIRY_FIELDS)
 *            bit  8      SEPARATE: the value is stored in a blob
 *            bits 9-10   access count, 0-3        \
 *            bit  11     MAIN: in the main queue   |  eviction/
 *            bits 12-14  tag of its queue entry    |
 *            bit  15     QUEUED                   /
 *            bits 16-22  length of the key; 127 = the length is stored before the key
 *            bit  23     COMPRESSED: the value's bytes are a compressed string (layout/compression.ts)
 *            bits 24-31  physical database
 *   word 1   bits 0-13   length of a value that is not separate
 *            bit  14     mark: whether the current snapshot has saved it (engine/snapshot/copy-on-write.ts)
 *            bits 15-31  use stamp: the time of the last access (keyspace/last-use.ts)
 *   [ i64 expiry in ms | u32 previous | u32 next in its wheel slot ]       if HAS_EXPIRY_FIELDS
 *     bit 0 of `previous`: ANNOUNCED, its expiry has been reported already (expiry/announce.ts)
 *   [ u64 CAS id | u32 client's flags | u32 marks and tag set ]            if HAS_EXTENSION
 *   [ u32 length of the key ]                                              if 127
 *   key bytes
 *   value bytes, or u32 address of the value's block                       if SEPARATE
 */
import { moveBytes } from "../base/bytes";
import { state } from "../state";
import { blobData, blobLength } from "./blob";

export const HEADER: u32 = 8;
export const EXPIRY_FIELDS: u32 = 16;
export const EXTENSION_FIELDS: u32 = 16;

export const TYPE_MASK: u32 = 7;
export const TYPE_STRING: u32 = 1;
export const TYPE_LIST: u32 = 2;
export const TYPE_SET: u32 = 3;
export const TYPE_ZSET: u32 = 4;
export const TYPE_HASH: u32 = 5;
export const TYPE_STREAM: u32 = 6;
/** All further types (module/value.ts). */
export const TYPE_MODULE: u32 = 7;

export const HAS_EXTENSION: u32 = 1 << 3;
export const RAW: u32 = 1 << 4;
export const FIELD_TIMER: u32 = RAW;
export const ERA: u32 = 1 << 5;
export const HAS_EXPIRY_FIELDS: u32 = 1 << 6;
export const VOLATILE: u32 = 1 << 7;
export const SEPARATE: u32 = 1 << 8;
export const COUNT_ONE: u32 = 1 << 9;
export const COUNT_MASK: u32 = 3 << 9;
export const MAIN: u32 = 1 << 11;
export const TAG_SHIFT: u32 = 12;
export const TAG_MASK: u32 = 7 << TAG_SHIFT;
export const QUEUED: u32 = 1 << 15;
export const QUEUE_BITS: u32 = COUNT_MASK | MAIN | TAG_MASK | QUEUED | ERA;
export const COMPRESSED: u32 = 1 << 23;

export const ANNOUNCED: u32 = 1;
const LONG_KEY: u32 = 127;
const INLINE_MASK: u32 = 0x3fff;
/** Its meaning flips at each cut: an item whose bit equals `state().snapshotMark` needs no saving. */
export const MARK: u32 = 1 << 14;
const BELOW_STAMP: u32 = INLINE_MASK | MARK;
const STAMP_SHIFT: u32 = 15;

/**
 * Maximum size of an item with an inline value; the value's length then fits INLINE_MASK. Longer values go into a blob,
 * which can grow and be pinned.
 */
export const INLINE_ITEM_MAX: u32 = 16384;

@inline
export function flagsOf(item: usize): u32 {
  return load<u32>(item);
}

@inline
export function setFlags(item: usize, flags: u32): void {
  store<u32>(item, flags);
}

@inline
export function typeOf(item: usize): u32 {
  return load<u32>(item) & TYPE_MASK;
}

@inline
export function databaseOf(item: usize): u32 {
  return load<u8>(item, 3);
}

@inline
export function setDatabase(item: usize, physical: u32): void {
  store<u8>(item, physical, 3);
}

@inline
function prefixSize(flags: u32): u32 {
  return HEADER + ((flags & HAS_EXPIRY_FIELDS) >> 2) + ((flags & HAS_EXTENSION) << 1);
}

@inline
export function keyLength(item: usize): u32 {
  const length = <u32>load<u8>(item, 2) & LONG_KEY;
  if (length != LONG_KEY) return length;
  return load<u32>(item + prefixSize(load<u32>(item)));
}

@inline
export function keyOf(item: usize): usize {
  const at = item + prefixSize(load<u32>(item));
  return (<u32>load<u8>(item, 2) & LONG_KEY) == LONG_KEY ? at + 4 : at;
}

/** Where the value (or the address of its block) begins. */
@inline
export function valueField(item: usize): usize {
  return keyOf(item) + keyLength(item);
}

/** Block of a separate value. */
@inline
export function blobOfItem(item: usize): usize {
  return load<u32>(valueField(item));
}

@inline
export function inlineLength(item: usize): u32 {
  return load<u32>(item, 4) & INLINE_MASK;
}

@inline
export function setInlineLength(item: usize, length: u32): void {
  store<u32>(item, (load<u32>(item, 4) & ~INLINE_MASK) | length, 4);
}

/** The bytes of a string as they are stored, which may be compressed; or another type's inline value. */
@inline
export function storedData(item: usize): usize {
  return (flagsOf(item) & SEPARATE) != 0 ? blobData(blobOfItem(item)) : valueField(item);
}

@inline
export function storedLength(item: usize): u32 {
  return (flagsOf(item) & SEPARATE) != 0 ? blobLength(blobOfItem(item)) : inlineLength(item);
}

/** Bytes of the item that are in use; its block may be larger. */
export function itemBytes(item: usize): u32 {
  return <u32>(valueField(item) - item) + ((load<u32>(item) & SEPARATE) != 0 ? 4 : inlineLength(item));
}

/** Bytes of header, expiry and key, of an item without an extension. */
@inline
export function overhead(keyBytes: u32, expiry: bool): u32 {
  return HEADER + (expiry ? EXPIRY_FIELDS : 0) + (keyBytes >= LONG_KEY ? 4 : 0) + keyBytes;
}

/** Writes the header and key. The caller writes the value and expiry. */
@inline
export function formatItem(item: usize, flags: u32, database: u32, key: usize, keyBytes: u32, stamp: u32): void {
  const stored = keyBytes >= LONG_KEY ? LONG_KEY : keyBytes;
  store<u32>(item, flags | (stored << 16) | (database << 24));
  store<u32>(item, (stamp << STAMP_SHIFT) | state().snapshotMark, 4);
  let at = item + prefixSize(flags);
  if (stored == LONG_KEY) {
    store<u32>(at, keyBytes);
    at += 4;
  }
  moveBytes(at, key, keyBytes);
}

@inline
export function expiryOf(item: usize): i64 {
  return load<i64>(item, HEADER);
}

@inline
export function setExpiryField(item: usize, at: i64): void {
  store<i64>(item, at, HEADER);
}

/** `flags`: the bits of the word that are no part of the address. */
@inline
export function wheelPrevious(item: usize, flags: u32): u32 {
  return load<u32>(item, HEADER + 8) & ~flags;
}

/** For an item with VOLATILE. */
@inline
export function isAnnounced(item: usize): bool {
  return (load<u32>(item, HEADER + 8) & ANNOUNCED) != 0;
}

@inline
export function setAnnounced(item: usize, on: bool): void {
  store<u32>(item, wheelPrevious(item, ANNOUNCED) | (on ? ANNOUNCED : 0), HEADER + 8);
}

@inline
export function wheelNext(item: usize): u32 {
  return load<u32>(item, HEADER + 12);
}

@inline
export function setWheelPrevious(item: usize, other: u32, flags: u32): void {
  store<u32>(item, other | (load<u32>(item, HEADER + 8) & flags), HEADER + 8);
}

@inline
export function setWheelNext(item: usize, other: u32): void {
  store<u32>(item, other, HEADER + 12);
}

@inline
export function useStamp(item: usize): u32 {
  return load<u32>(item, 4) >> STAMP_SHIFT;
}

/** For the LRM policies (eviction/queues.ts). */
export function markModified(item: usize, stamp: u32): void {
  setFlags(item, (flagsOf(item) & ~COUNT_MASK) | COUNT_ONE);
  setUseStamp(item, stamp);
}

@inline
export function setUseStamp(item: usize, stamp: u32): void {
  store<u32>(item, (load<u32>(item, 4) & BELOW_STAMP) | (stamp << STAMP_SHIFT), 4);
}

@inline
export function markOf(item: usize): u32 {
  return load<u32>(item, 4) & MARK;
}

@inline
export function flipMark(item: usize): void {
  store<u32>(item, load<u32>(item, 4) ^ MARK, 4);
}
