/**
 * Parses decimals as memcached does with strtoull and strtoll. Leading white space and a sign are allowed, and anything
 * after trailing white space is ignored.
 */

/** A global, because the number needs all 64 bits and the parser also returns whether it is valid. */
let unsigned: u64 = 0;

/** The result of the last successful `readCUnsigned`. */
@inline
export function parsedUnsigned(): u64 {
  return unsigned;
}

/** A global for the same reason. */
let signed: i64 = 0;

/** The result of the last successful `readCSigned`. */
@inline
export function parsedSigned(): i64 {
  return signed;
}

let magnitude: u64 = 0;
let negative: bool = false;

@inline
export function isSpace(c: u32): bool {
  return c == 0x20 || c - 9 < 5;
}

function read(at: usize, length: u32): bool {
  const end = at + length;
  while (at < end && isSpace(load<u8>(at))) at++;
  negative = false;
  if (at < end && (load<u8>(at) == 0x2d || load<u8>(at) == 0x2b)) {
    negative = load<u8>(at) == 0x2d;
    at++;
  }
  const first = at;
  let n: u64 = 0;
  while (at < end) {
    const digit: u32 = <u32>load<u8>(at) - 0x30;
    if (digit > 9) break;
    if (n > 1844674407370955161 || (n == 1844674407370955161 && digit > 5)) return false;
    n = n * 10 + digit;
    at++;
  }
  magnitude = n;
  return at != first && (at == end || isSpace(load<u8>(at)));
}

export function readCUnsigned(at: usize, length: u32): bool {
  if (!read(at, length)) return false;
  unsigned = negative ? <u64>0 - magnitude : magnitude;
  return !negative || <i64>unsigned >= 0;
}

export function readCSigned(at: usize, length: u32): bool {
  if (!read(at, length) || magnitude > <u64>i64.MAX_VALUE + <u64>negative) return false;
  signed = negative ? -(<i64>magnitude) : <i64>magnitude;
  return true;
}
