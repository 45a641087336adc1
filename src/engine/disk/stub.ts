/**
 * A *cold* key has its value in the disk cache's file, as a *record*. Its item is a *stub*: a compressed string without
 * any LZF (layout/compression.ts), whatever type the value has. So code that moves, expires or frees items need not know
 * of it, and code that expands one by mistake traps. Commands get the value through `find` (keyspace/keys.ts).
 */
import { xxh3 } from "../base/xxh3";
import { hashOf } from "../index/hash";
import {
  COMPRESSED, databaseOf, flagsOf, keyLength, keyOf, SEPARATE, TYPE_HASH, TYPE_STRING, typeOf, valueField,
} from "../keyspace/item";
import { COMPRESSED_BYTES } from "../layout/compression";
import { COLD_BYTES, COLD_KEYS, COLD_PLAIN_BYTES, STUB_BYTES } from "../layout/disk";
import { MIB, PAGE } from "../layout/memory";
import { sizeOf } from "../memory/heap";
import { DISK_CHECKSUM, DISK_STUB_BYTES } from "../state";
import { addDiskCount } from "./counts";

/** What a record has: a string as it was stored, a packed hash, or the entries of a trie (hash-record.ts). */
export const FORM_PLAIN: u8 = 0;
export const FORM_COMPRESSED: u8 = 1;
export const FORM_PACKED: u8 = 2;
export const FORM_TRIE: u8 = 3;

/** What a key takes in the index, on average. */
export const INDEX_BYTES: u32 = 8;
/** A stub must take at most 1/GAIN of the item's memory. With a short key, that means values from about 200 bytes. */
const GAIN: u32 = 4;
/** Stubs get at most this part of a shard's memory, and of a database's quota. */
export const STUB_SHARE: f32 = 0.5;
/** How far the values that requests are using may exceed a shard's memory. */
export const EXCESS_PAGES_MAX: u32 = 256 * MIB / PAGE;

@unmanaged
export class Stub {
  /** The length of the string in plain form, or an upper bound on the content of the hash. */
  length: u32;
  /** Always 0. */
  lzfBytes: u32;
  /** The bytes that had been appended to the file before the record. No other record has the same. */
  position: f64;
  bytes: u32;
  /** It is not in the file, so it also tells the record from any older or newer one at its place. */
  checksum: u32;
  form: u8;
  /** The slot of its last read (load.ts). */
  slot: u8;
}

@inline
export function isCold(item: usize): bool {
  return (flagsOf(item) & (COMPRESSED | SEPARATE)) == COMPRESSED && load<u32>(valueField(item), COMPRESSED_BYTES) == 0;
}

@inline
export function stubOf(item: usize): Stub {
  if (offsetof<Stub>("lzfBytes") != COMPRESSED_BYTES) ERROR("A stub begins like a compressed value.");
  return changetype<Stub>(valueField(item));
}

/** The size of the stub that would take an item's place. */
@inline
export function stubSizeFor(item: usize): u32 {
  return <u32>(valueField(item) - item + offsetof<Stub>());
}

@inline
export function isTooSmallForFile(item: usize, weight: u32): bool {
  return weight < GAIN * stubSizeFor(item);
}

/** The type that clients see. */
@inline
export function typeOfValue(item: usize): u32 {
  return !isCold(item) ? typeOf(item) : stubOf(item).form >= FORM_PACKED ? TYPE_HASH : TYPE_STRING;
}

export function checksumOf(record: usize, bytes: u32): u64 {
  return xxh3(record, bytes, DISK_CHECKSUM);
}

/** Stands for a key together with the bytes of its record. */
export function fingerprintOf(item: usize, checksum: u64): u64 {
  return hashOf(keyOf(item), keyLength(item)) ^ checksum;
}

/** The memory of a physical database's cold keys. */
@inline
export function stubBytesIn(physical: u32): u32 {
  return load<u32>(DISK_STUB_BYTES + (physical << 2));
}

/** Call with `sign` 1 when a stub enters the index, and with -1 before it leaves. */
export function countStub(item: usize, sign: i32): void {
  const bytes = sign * <i32>(sizeOf(item) + INDEX_BYTES);
  assert(isCold(item) && <i64>stubBytesIn(databaseOf(item)) + bytes >= 0);
  store<u32>(DISK_STUB_BYTES + (databaseOf(item) << 2), stubBytesIn(databaseOf(item)) + bytes);
  addDiskCount(STUB_BYTES, bytes);
  addDiskCount(COLD_KEYS, sign);
  addDiskCount(COLD_BYTES, <f64>sign * stubOf(item).bytes);
  addDiskCount(COLD_PLAIN_BYTES, <f64>sign * stubOf(item).length);
}
