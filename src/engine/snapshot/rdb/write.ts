/** Lengths and strings, as Redis writes them to files and into DUMP's answers. */
import { copyLong } from "../../base/bytes";
import { parsedInteger, readSigned } from "../../base/decimal";
import { RDB_INT16, RDB_INT32, RDB_INT8, RDB_LENGTH_14, RDB_LENGTH_32, RDB_LENGTH_64, RDB_LZF } from "../../layout/rdb";
import { compress } from "./lzf";

/** Longest text of a number of 32 bits. */
const INTEGER_MAX: u32 = 11;
/** Shorter strings are not worth compressing. */
const COMPRESSED_MIN: u32 = 21;

@inline
function lengthSize(length: u32): u32 {
  return length < 64 ? 1 : length < 16384 ? 2 : 5;
}

export function writeLength(to: usize, length: u32): usize {
  if (length < 64) {
    store<u8>(to, length);
    return to + 1;
  }
  if (length < 16384) {
    store<u16>(to, bswap<u16>(<u16>(length | (RDB_LENGTH_14 << 8))));
    return to + 2;
  }
  store<u8>(to, RDB_LENGTH_32);
  store<u32>(to, bswap<u32>(length), 1);
  return to + 5;
}

export function writeLongLength(to: usize, length: u64): usize {
  if (length <= u32.MAX_VALUE) return writeLength(to, <u32>length);
  store<u8>(to, RDB_LENGTH_64);
  store<u64>(to, bswap<u64>(length), 1);
  return to + 9;
}

/** Writes 8 bytes, little endian. */
@inline
export function writeInt64(to: usize, word: i64): usize {
  store<i64>(to, word);
  return to + 8;
}

/** Writes the integer encoding if the text is a canonical 32-bit integer. Otherwise returns 0. */
function writeInteger(to: usize, data: usize, length: u32): usize {
  if (!readSigned(data, length)) return 0;
  const number = parsedInteger();
  if (number == <i8>number) {
    store<u8>(to, RDB_INT8);
    store<i8>(to, <i8>number, 1);
    return to + 2;
  }
  if (number == <i16>number) {
    store<u8>(to, RDB_INT16);
    store<i16>(to, <i16>number, 1);
    return to + 3;
  }
  if (number != <i32>number) return 0;
  store<u8>(to, RDB_INT32);
  store<i32>(to, <i32>number, 1);
  return to + 5;
}

/** Writes a string if it gets shorter by compression; 0 if not. */
function writeCompressed(to: usize, data: usize, length: u32): usize {
  const most = length - 4;
  const sizes = lengthSize(length);
  const head = 1 + lengthSize(most) + sizes;
  const bytes = compress(data, length, to + head, most);
  return bytes == 0 ? 0 : writeLzf(to, to + head, bytes, length);
}

/** Writes what precedes the `bytes` of LZF of a string of `length` bytes. */
export function writeLzfHead(to: usize, bytes: u32, length: u32): usize {
  store<u8>(to, RDB_LZF);
  return writeLength(writeLength(to + 1, bytes), length);
}

/** Writes a string of `length` bytes that is compressed already. */
export function writeLzf(to: usize, data: usize, bytes: u32, length: u32): usize {
  const body = writeLzfHead(to, bytes, length);
  if (body != data) memory.copy(body, data, bytes);
  return body + bytes;
}

/** Writes a string in its shortest encoding, in at most `length` + RDB_STRING_HEAD bytes. */
export function writeString(to: usize, data: usize, length: u32): usize {
  if (length <= INTEGER_MAX) {
    const end = writeInteger(to, data, length);
    if (end != 0) return end;
  } else if (length >= COMPRESSED_MIN) {
    const end = writeCompressed(to, data, length);
    if (end != 0) return end;
  }
  const body = writeLength(to, length);
  copyLong(body, data, length);
  return body + length;
}
