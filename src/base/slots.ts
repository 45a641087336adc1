/**
 * Redis Cluster hash slots. Cluster clients route by them, and they choose a key's group and shard, as in
 * engine/index/placement.ts.
 */
import { BIN_SLOTS, SLOTS } from '../engine/layout/placement.js';

export { SLOTS };

/** CRC-16/XMODEM: polynomial 0x1021, initial value 0, no reflection. */
const TABLE = Uint16Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 8;
  for (let bit = 0; bit < 8; bit++) crc = (crc & 0x8000) === 0 ? crc << 1 : (crc << 1) ^ 0x1021;
  return crc;
});

const OPEN = 0x7b;
const CLOSE = 0x7d;

export function crc16(bytes: Uint8Array): number {
  let crc = 0;
  for (const byte of bytes) crc = ((crc << 8) ^ (TABLE[(crc >> 8) ^ byte] as number)) & 0xffff;
  return crc;
}

/** The slot of a key. If the key has a non-empty hash tag (its first `{...}`), only the tag is hashed. */
export function slotOf(key: Uint8Array): number {
  const open = key.indexOf(OPEN);
  const close = open < 0 ? -1 : key.indexOf(CLOSE, open + 1);
  return crc16(close > open + 1 ? key.subarray(open + 1, close) : key) % SLOTS;
}

/** `slotOf` for a string of one byte per character. */
export function slotOfText(key: string): number {
  let crc = 0;
  for (let i = 0, end = key.length, seeksTag = true; i < end; i++) {
    const byte = key.charCodeAt(i);
    crc = ((crc << 8) ^ (TABLE[(crc >> 8) ^ byte] as number)) & 0xffff;
    if (byte !== OPEN || !seeksTag) continue;
    seeksTag = false;
    const close = key.indexOf('}', i);
    if (close <= i + 1) continue;
    crc = 0;
    end = close;
  }
  return crc % SLOTS;
}

export function shardOfSlot(slot: number, shards: number): number {
  return Math.floor(slot / BIN_SLOTS) % shards;
}
