/**
 * Which shard owns a key. Keys with the same hash tag have the same slot, and so share a shard at any shard count.
 *
 *   slot    CRC-16/XMODEM of the key's hash tag, or of the whole key, modulo 16384, as in Redis Cluster
 *   bin     slot / 128
 *   shard   bin modulo the number of shards
 */
import { SLOT_CRC, SLOT_CRC_SIZE } from "../layout/memory";
import { BIN_SLOTS, SLOTS } from "../layout/placement";

const POLYNOMIAL: u32 = 0x1021;
const TABLE: u32 = 256 * 2;
const OPEN: u8 = 0x7b;
const CLOSE: u8 = 0x7d;

@inline
export function shardAmong(key: usize, length: u32, shards: u32): u32 {
  return shards == 1 ? 0 : (hashSlotOf(key, length) / BIN_SLOTS) % shards;
}

/** The hash tag is the text between the first `{` and the next `}`, unless that is empty. */
export function hashSlotOf(key: usize, length: u32): u32 {
  let end = key + length;
  const tag = findByte(key, end, OPEN) + 1;
  if (tag < end) {
    const close = findByte(tag, end, CLOSE);
    if (close != end && close != tag) {
      key = tag;
      end = close;
    }
  }
  return crc16(key, end) % SLOTS;
}

export function hasHashTag(key: usize, length: u32): bool {
  const end = key + length;
  const tag = findByte(key, end, OPEN) + 1;
  return tag < end && load<u8>(tag) != CLOSE && findByte(tag, end, CLOSE) != end;
}

/** Address of the first `byte`, or `end`. May read before `at`, but never past `end`, where the memory may end. */
@inline
function findByte(at: usize, end: usize, byte: u8): usize {
  const wanted = i8x16.splat(byte);
  for (; end - at > 16; at += 16) {
    const bits = i8x16.bitmask(i8x16.eq(v128.load(at), wanted));
    if (bits != 0) return at + ctz(bits);
  }
  const last = i8x16.bitmask(i8x16.eq(v128.load(end - 16), wanted)) | 0x10000;
  return at + ctz(last >> (16 - <i32>(end - at)));
}

/** Slicing-by-8. The CRC is kept with its bytes swapped, so that it lines up with little-endian words. */
@inline
function crc16(at: usize, end: usize): u32 {
  if (load<u16>(SLOT_CRC + SLOT_CRC_SIZE - 2) == 0) makeTables();
  // Leading zeros do not change this CRC, so the odd bytes at the start count as a whole word.
  const odd = (end - at) & 7;
  at += odd;
  let crc: u32 = odd == 0 ? 0 : crcOfWord(load<u64>(at - 8) & ~(u64.MAX_VALUE >> (<u64>odd << 3)));
  for (; at < end; at += 8) crc = crcOfWord(load<u64>(at) ^ crc);
  return swapBytes(crc);
}

@inline
function crcOfWord(word: u64): u32 {
  return tableEntry(word, 7) ^ tableEntry(word, 6) ^ tableEntry(word, 5) ^ tableEntry(word, 4)
    ^ tableEntry(word, 3) ^ tableEntry(word, 2) ^ tableEntry(word, 1) ^ tableEntry(word, 0);
}

@inline
function tableEntry(word: u64, position: u32): u32 {
  return load<u16>(SLOT_CRC + (7 - position) * TABLE + ((<u32>(word >> (position << 3)) & 255) << 1));
}

@inline
function swapBytes(crc: u32): u32 {
  return ((crc & 255) << 8) | ((crc >> 8) & 255);
}

/** Table `n` has the CRC of each byte followed by `n` zeros. The last entry is written last, and is not 0. */
function makeTables(): void {
  for (let byte: u32 = 0; byte < 256; byte++) {
    let crc = byte << 8;
    for (let table: u32 = 0; table < 8; table++) {
      for (let bit = 0; bit < 8; bit++) crc = (crc << 1) ^ ((crc & 0x8000) != 0 ? POLYNOMIAL : 0);
      store<u16>(SLOT_CRC + table * TABLE + (byte << 1), swapBytes(crc));
    }
  }
}
