/**
 * Compressed values (layout/compression.ts). One never changes: an edit stores the string in plain form first
 * (form.ts). Its id tells it from all others of the server, so whatever is remembered under an id stays right.
 */
import { COMPRESSED, flagsOf, storedData } from "../keyspace/item";
import {
  COMPRESS_SHORT_MAX, COMPRESSED_BLOCK, COMPRESSED_BYTES, COMPRESSED_HEADER, COMPRESSED_ID, COMPRESSED_LENGTH,
  COMPRESSED_SLOT_BITS,
} from "../layout/compression";
import { EXPANDED, PAGE } from "../layout/memory";
import { STAT_EXPANSIONS } from "../layout/stats";
import { noteRunSize } from "../memory/largest";
import { longAreaPage } from "../memory/commit";
import { mixBytes } from "../snapshot/rdb/digest";
import { decompress } from "../snapshot/rdb/lzf";
import { state } from "../state";
import { count } from "../stats";

const SLOT_BITS: u64 = COMPRESSED_SLOT_BITS;
const SHARD_BITS: u64 = 6;
const RECENT: u64 = 256;

@inline
export function isCompressed(item: usize): bool {
  return (flagsOf(item) & COMPRESSED) != 0;
}

/** The length of an item's compressed string in plain form. */
export function expandedLength(item: usize): u32 {
  return plainLength(storedData(item));
}

/** Writes the header before `bytes` of LZF. */
export function formatCompressed(value: usize, length: u32, bytes: u32): void {
  const s = state();
  assert(<u64>s.shard >> SHARD_BITS == 0);
  store<u32>(value, length, COMPRESSED_LENGTH);
  store<u32>(value, bytes, COMPRESSED_BYTES);
  // RENAME and COPY bring the bytes to other shards as they are.
  store<u64>(value, ((++s.lastCompressedId << SHARD_BITS) | s.shard) << SLOT_BITS, COMPRESSED_ID);
}

/** Whether it is among the last strings that this shard has compressed. */
export function isRecent(item: usize): bool {
  return state().lastCompressedId - (load<u64>(storedData(item), COMPRESSED_ID) >> (SLOT_BITS + SHARD_BITS)) < RECENT;
}

@inline
export function plainLength(value: usize): u32 {
  return load<u32>(value, COMPRESSED_LENGTH);
}

@inline
export function isLong(value: usize): bool {
  return plainLength(value) > COMPRESS_SHORT_MAX;
}

/** The bytes after the LZF of a value with this length. */
export function blockTableBytes(length: u32): u32 {
  return length > COMPRESS_SHORT_MAX ? 4 * ((length + COMPRESSED_BLOCK - 1) / COMPRESSED_BLOCK) : 0;
}

export function expand(value: usize, to: usize): void {
  expandUncounted(value, to);
  count(STAT_EXPANSIONS);
}

function expandUncounted(value: usize, to: usize): void {
  // A wrong value must never reach a client.
  if (!decompress(value + COMPRESSED_HEADER, load<u32>(value, COMPRESSED_BYTES), to, plainLength(value))) unreachable();
}

/** Writes the blocks of a long value from the one that begins at the plain offset `from`, until they reach `end`. */
export function expandBlocks(value: usize, from: u32, end: u32, to: usize): void {
  const lzf = value + COMPRESSED_HEADER;
  const bytes = load<u32>(value, COMPRESSED_BYTES);
  const last = (end + COMPRESSED_BLOCK - 1) / COMPRESSED_BLOCK;
  const stop = min(last * COMPRESSED_BLOCK, plainLength(value));
  const lzfFrom = load<u32>(lzf + bytes + 4 * (from / COMPRESSED_BLOCK));
  const lzfEnd = stop == plainLength(value) ? bytes : load<u32>(lzf + bytes + 4 * last);
  if (!decompress(lzf + lzfFrom, lzfEnd - lzfFrom, to, stop - from)) unreachable();
}

/** `mixBytes` of a value's plain bytes, which pass through an `area` of COMPRESS_SHORT_MAX bytes. It needs no lock. */
export function mixExpanded(hash: u64, value: usize, area: usize): u64 {
  const length = plainLength(value);
  if (!isLong(value)) {
    expandUncounted(value, area);
    return mixBytes(hash, area, length);
  }
  for (let from: u32 = 0; from < length; from += COMPRESSED_BLOCK) {
    expandBlocks(value, from, from + 1, area);
    hash = mixBytes(hash, area, min(length - from, COMPRESSED_BLOCK));
  }
  return hash;
}

/** Expands a value outside the heap. Returns the address. */
export function expandInArea(value: usize): usize {
  const area: usize = isLong(value) ? takeLongArea() : EXPANDED;
  expand(value, area);
  return area;
}

/** The area stays in place until the next batch. */
function takeLongArea(): usize {
  const s = state();
  // Only a value from another shard can find the area taken, by a heap that had used up its addresses before.
  if (s.topPage > longAreaPage()) unreachable();
  s.usesLongArea = true;
  return longAreaPage() * PAGE;
}

export function bytesSavedBy(value: usize): i32 {
  return plainLength(value) - COMPRESSED_HEADER - load<u32>(value, COMPRESSED_BYTES) - blockTableBytes(plainLength(value));
}

function countValue(value: usize, sign: i32): void {
  const s = state();
  s.compressedValues += sign;
  s.savedBytes += sign * bytesSavedBy(value);
  if (isLong(value)) s.longValues += sign;
}

/** Call when an item with COMPRESSED enters the index. */
export function countCompressed(item: usize): void {
  countValue(storedData(item), 1);
}

export function uncountCompressed(item: usize): void {
  countValue(storedData(item), -1);
}

/** Call with `sign` 1 for a new text with a compressed value, and with -1 before it is freed. */
export function countCompressedField(value: usize, sign: i32): void {
  countValue(value, sign);
  state().compressedFields += sign;
  noteRunSize(plainLength(value));
}

/** This and the next two may be read without the shard's lock. */
export function compressedValues(): u32 {
  return state().compressedValues;
}

export function savedBytes(): f64 {
  return <f64>max<i64>(0, state().savedBytes);
}

