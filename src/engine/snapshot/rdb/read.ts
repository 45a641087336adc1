/**
 * Lengths and strings as Redis writes them, read from a piece of a file that may end anywhere. Who reads beyond its end gets
 * something, and finds `isShort` set.
 */
import { writeSigned } from "../../base/decimal";
import { CODEC_STRING_MAX } from "../../layout/codec";
import { RDB_INT16, RDB_INT32, RDB_INT8, RDB_LENGTH_14, RDB_LENGTH_32, RDB_LENGTH_64, RDB_LZF } from "../../layout/rdb";
import { decompress } from "./lzf";

// The reader's state is in globals: every read updates it, and callers check for errors once, after several reads.
let at: usize = 0;
let pieceEnd: usize = 0;
let isShort: bool = false;
let isDamaged: bool = false;
let missing: u32 = 0;
/** readLength: instead of a length there was one of the special strings (RDB_INT8...), 0 if not. */
let special: u32 = 0;

export function openPiece(from: usize, end: usize): void {
  at = from;
  pieceEnd = end;
  isShort = false;
  isDamaged = false;
  missing = 0;
}

/** Something is there that can't be. */
export function damage(): void {
  isDamaged = true;
}

@inline
export function hasBytes(count: u32): bool {
  if (at + count <= pieceEnd) return true;
  isShort = true;
  missing = count - <u32>(pieceEnd - at);
  return false;
}

export function readByte(): u32 {
  if (!hasBytes(1)) return 0;
  return load<u8>(at++);
}

/** Passes over bytes; returns where they begin. */
@inline
export function readBytes(count: u32): usize {
  if (!hasBytes(count)) return 0;
  at += count;
  return at - count;
}

export function readLength(): u64 {
  special = 0;
  const first = readByte();
  if (first < RDB_LENGTH_14) return first;
  if (first < RDB_LENGTH_32) return ((first & 63) << 8) | readByte();
  if (first == RDB_LENGTH_32) {
    const from = readBytes(4);
    return from == 0 ? 0 : bswap<u32>(load<u32>(from));
  }
  if (first == RDB_LENGTH_64) {
    const from = readBytes(8);
    return from == 0 ? 0 : bswap<u64>(load<u64>(from));
  }
  if (first >= RDB_INT8 && first <= RDB_LZF) special = first;
  else isDamaged = true;
  return 0;
}

/** A length where no string may be. */
export function readPlainLength(): u64 {
  const length = readLength();
  if (special != 0) isDamaged = true;
  return length;
}

let data: usize = 0;
let length: u32 = 0;

@inline
function checkedLength(long: u64): u32 {
  if (long <= CODEC_STRING_MAX) return <u32>long;
  isDamaged = true;
  return 0;
}

/** Bytes that a compressed string has in the file. */
let packed: u32 = 0;
/** Longest text of a number. */
const NUMBER_BYTES: u32 = 11;

/** Reads a string; false when the piece is too short or damaged. `room` is for one that must be made first. */
@inline
export function readString(room: usize): bool {
  return readHead() && readBody(room);
}

/** Reads what comes before a string; `length` is then what it will take at most. */
export function readHead(): bool {
  const long = readLength();
  if (special == 0) {
    length = checkedLength(long);
  } else if (special == RDB_LZF) {
    packed = checkedLength(readPlainLength());
    length = checkedLength(readPlainLength());
    special = RDB_LZF;
    // No two bytes of it stand for more than 264, so that a wrong length is found before there is room made for it.
    if (length > <u64>packed * 132) isDamaged = true;
  } else {
    length = NUMBER_BYTES;
  }
  return !isShort && !isDamaged;
}

/** Reads the rest of it. */
export function readBody(room: usize): bool {
  if (special == 0) {
    data = at;
    if (!hasBytes(length)) return false;
    at += length;
    return true;
  }
  data = room;
  if (special != RDB_LZF) return readInteger(room);
  const from = readBytes(packed);
  if (isShort) return false;
  if (!decompress(from, packed, room, length)) isDamaged = true;
  return !isDamaged;
}

function readInteger(room: usize): bool {
  const bytes: u32 = 1 << (special - RDB_INT8);
  const from = readBytes(bytes);
  if (from == 0) return false;
  let value: i64 = 0;
  if (special == RDB_INT8) value = load<i8>(from);
  else if (special == RDB_INT16) value = load<i16>(from);
  else if (special == RDB_INT32) value = load<i32>(from);
  length = <u32>(writeSigned(room, value) - room);
  return true;
}

/** Passes over a string that may be longer than any that is read; returns how many of its bytes are still to come. */
export function passString(): u64 {
  const long = readLength();
  if (isShort || isDamaged) return 0;
  if (special == 0) return long;
  if (special != RDB_LZF) return <u64>1 << (special - RDB_INT8);
  const bytes = readPlainLength();
  readPlainLength();
  return bytes;
}

/** Address of the next byte. */
@inline
export function readPosition(): usize {
  return at;
}

/** Whether a read went past the end of the chunk. */
@inline
export function inputIsShort(): bool {
  return isShort;
}

/** Whether a read found invalid data. */
@inline
export function inputIsCorrupt(): bool {
  return isDamaged;
}

/** The minimum number of bytes that a short chunk lacks. */
@inline
export function inputShortfall(): u32 {
  return missing;
}

/** The string last read: in the chunk, or in the caller's buffer if it was an integer or compressed. */
@inline
export function lastStringData(): usize {
  return data;
}

@inline
export function lastStringLength(): u32 {
  return length;
}
