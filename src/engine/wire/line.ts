/** Parses RESP header lines: a type byte, a number, CR LF. */
import { parsedInteger, readSigned } from "../base/decimal";
import { Pair, pair } from "../base/pair";

/** Stand-ins for a line's number. Both exceed every limit on counts and lengths. */
export const LINE_NEGATIVE: u32 = 0xfffffffe;
const LINE_INVALID: u32 = 0xffffffff;

/** Longest argument whose length has two digits. */
export const SHORT_ARGUMENT_MAX: u32 = 99;

/**
 * Parses `$` and a length from 1 to SHORT_ARGUMENT_MAX. Returns (start of the bytes, length); the start is 0 for any
 * other line, and if the argument is incomplete.
 */
@inline
export function readShortArgument(at: usize, end: usize): Pair {
  const word = load<u32>(at);
  let length = ((word >> 8) & 0xff) - 0x30;
  let data = at + 4;
  if ((word & 0xff) != 0x24 || length - 1 >= 9) return 0;
  const second = ((word >> 16) & 0xff) - 0x30;
  if (second != <u32>(0x0d - 0x30)) {
    if (second > 9 || word >> 24 != 0x0d) return 0;
    length = length * 10 + second;
    data++;
  }
  return data + length + 2 <= end ? pair(<u32>data, length) : 0;
}

/** Parses the line at `at`. Returns (start of the next line, number); the start is 0 if the line is incomplete. */
@inline
export function readLine(at: usize, end: usize): Pair {
  // Fast path: nearly all lines have one to four digits.
  let p = at + 1;
  if (p + 6 < end) {
    let digit = <u32>load<u8>(p) - 0x30;
    if (digit - 1 < 9) {
      let n = digit;
      for (let i = 0; i < 4; i++) {
        digit = <u32>load<u8>(++p) - 0x30;
        if (digit > 9) break;
        n = n * 10 + digit;
      }
      if (load<u8>(p) == 0x0d) return pair(<u32>p + 2, n);
    }
  }
  return readSlowly(at, end);
}

function readSlowly(at: usize, end: usize): Pair {
  let p = at + 1;
  while (p < end && load<u8>(p) != 0x0d) p++;
  if (p + 1 >= end) return pair(0, 0);
  const isValid = readSigned(at + 1, <u32>(p - at - 1)) && parsedInteger() < <i64>LINE_NEGATIVE;
  if (!isValid) return pair(<u32>p + 2, LINE_INVALID);
  return pair(<u32>p + 2, parsedInteger() < 0 ? LINE_NEGATIVE : <u32>parsedInteger());
}
