/**
 * The payload of DUMP and RESTORE: a value in RDB encoding, with a footer.
 *
 *   u8 type | value | u16 version of the format | u64 checksum of all before
 */
import { BAD_PAYLOAD, NO_HASHES, NO_MODULES, NO_SETS } from "../generated/texts";
import { RDB_FOOTER, RDB_KEY_META } from "../layout/rdb";
import { crc64 } from "../snapshot/rdb/crc64";
import { openChunk, readByte } from "../snapshot/rdb/read";
import { beginSkip, KEY_META_LAYOUT, skip } from "../snapshot/rdb/skip";

/** Bytes that one step adds to the checksum. */
export const SUMMED_PER_STEP: u32 = 128 * 1024;

/** Writes the footer at `to`, and returns its end. `crc` covers the payload before `from`. */
export function writeFooter(from: usize, to: usize, version: u32, crc: u64): usize {
  store<u16>(to, version);
  store<u64>(to, crc64(crc, from, <u32>(to - from) + 2), 2);
  return to + RDB_FOOTER;
}

/** Reads the type byte, skipping any Redis module metadata before it. The value follows in the open chunk. */
export function readPayloadType(from: usize, end: usize): u32 {
  if (from == end) return u32.MAX_VALUE;
  openChunk(from, end);
  const type = readByte();
  if (type != RDB_KEY_META) return type;
  beginSkip(KEY_META_LAYOUT);
  return skip(end) ? readByte() : type;
}

/** The error for an unsupported type, numbered as in rdb.h. */
export function problemOfType(type: u32): u32 {
  switch (type) {
    case 34: case 35: return NO_SETS;
    case 23: case 29: case 31: return NO_HASHES;
    case 6: return NO_MODULES;
    default: return BAD_PAYLOAD;
  }
}
