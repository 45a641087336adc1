/**
 * Reads RDB lengths and strings from a chunk that may end at any byte. A read past the end returns a meaningless value
 * and sets `inputIsShort`.
 */
import { moveBytes } from "../../base/bytes";
import { writeSigned } from "../../base/decimal";
import { CODEC_STRING_MAX } from "../../layout/codec";
import { RDB_INT16, RDB_INT32, RDB_INT8, RDB_LENGTH_14, RDB_LENGTH_32, RDB_LENGTH_64, RDB_LZF } from "../../layout/rdb";
import { codecArea } from "./areas";
import { decompress } from "./lzf";
import { digitsOf, setStored, StoredString } from "./stored-string";

// The reader's state is in globals: every read updates it, and callers check for errors once, after several reads.
let at: usize = 0;
let chunkEnd: usize = 0;
let isShort: bool = false;
let isDamaged: bool = false;
let missing: u32 = 0;
/** The special encoding (RDB_INT8...) that `readLength` found instead of a length, or 0. */
let special: u32 = 0;

export function openChunk(from: usize, end: usize): void {
  at = from;
  chunkEnd = end;
  isShort = false;
  isDamaged = false;
  missing = 0;
}

/** Flags the input as corrupt. */
export function flagCorrupt(): void {
  isDamaged = true;
}

@inline
export function expectValid(isValid: bool): void {
  if (!isValid) isDamaged = true;
}

@inline
export function hasBytes(count: u32): bool {
  if (count <= <u32>(chunkEnd - at)) return true;
  if (!isShort) missing = count - <u32>(chunkEnd - at);
  isShort = true;
  return false;
}

export function readByte(): u32 {
  if (!hasBytes(1)) return 0;
  return load<u8>(at++);
}

/** Consumes `count` bytes. Returns their address, or 0 if the chunk is too short. */
@inline
export function readBytes(count: u32): usize {
  if (!hasBytes(count)) return 0;
  at += count;
  return at - count;
}

/** Reads 8 bytes, little endian. */
export function readInt64(): i64 {
  const from = readBytes(8);
  return from == 0 ? 0 : load<i64>(from);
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

/** Reads a length where a special encoding is invalid. */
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

/** Reads a string, decoding into one of the codec's areas if necessary. Returns false if the chunk is short or corrupt. */
@inline
export function readString(area: u32): bool {
  if (!readHead()) return false;
  // A damaged length must not take memory before its bytes have arrived.
  if (special == RDB_LZF && !hasBytes(packed)) return false;
  return readBody(special == 0 ? 0 : codecArea(area, length, 0));
}

/** Reads a string's header. `lastStringLength` is then an upper bound on its length. */
export function readHead(): bool {
  const long = readLength();
  if (special == 0) {
    length = checkedLength(long);
  } else if (special == RDB_LZF) {
    packed = checkedLength(readPlainLength());
    length = checkedLength(readPlainLength());
    special = RDB_LZF;
    // Two LZF bytes expand to at most 264. This catches a corrupt length before memory is allocated for it.
    if (length > <u64>packed * 132) isDamaged = true;
  } else {
    length = NUMBER_BYTES;
  }
  return !isShort && !isDamaged;
}

/** Reads the string after `readHead`. */
export function readBody(buffer: usize): bool {
  if (special == 0) {
    data = at;
    if (!hasBytes(length)) return false;
    at += length;
    return true;
  }
  data = buffer;
  if (special != RDB_LZF) return readInteger(buffer);
  const from = readBytes(packed);
  if (isShort) return false;
  if (!decompress(from, packed, buffer, length)) isDamaged = true;
  return !isDamaged;
}

/** Reads a string without decompressing it. Returns false if the chunk is short or corrupt. */
export function readStored(stored: StoredString): bool {
  if (!readHead()) return false;
  if (special == RDB_LZF) data = readBytes(packed);
  else readBody(digitsOf(stored));
  setStored(stored, data, length);
  if (special == RDB_LZF) stored.compressed = packed;
  return !isShort;
}

/** Copies or decompresses a string. */
export function unpack(stored: StoredString, to: usize): void {
  if (stored.compressed == 0) moveBytes(to, stored.data, stored.length);
  else if (!decompress(stored.data, stored.compressed, to, stored.length)) isDamaged = true;
}

/** The address of a string's plain bytes: where it is, or `buffer` if it is compressed. */
export function plainData(stored: StoredString, buffer: usize): usize {
  if (stored.compressed == 0) return stored.data;
  unpack(stored, buffer);
  return buffer;
}

function readInteger(buffer: usize): bool {
  const bytes: u32 = 1 << (special - RDB_INT8);
  const from = readBytes(bytes);
  if (from == 0) return false;
  let value: i64 = 0;
  if (special == RDB_INT8) value = load<i8>(from);
  else if (special == RDB_INT16) value = load<i16>(from);
  else if (special == RDB_INT32) value = load<i32>(from);
  length = <u32>(writeSigned(buffer, value) - buffer);
  return true;
}

/** Reads the header of a string of any length, and returns the number of bytes to skip. */
export function skipString(): u64 {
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

/** Goes back to an earlier `readPosition`. */
@inline
export function rewindTo(position: usize): void {
  at = position;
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

@inline
export function isStopped(): bool {
  return isShort || isDamaged;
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
