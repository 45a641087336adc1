/** Parses RESP header lines: a type byte, a number, CR LF. */
import { parsedInteger, readSigned } from "../base/decimal";
import { Pair, pair } from "../base/pair";

/** Stand-ins for a line's number. Both exceed every limit on counts and lengths. */
export const LINE_NEGATIVE: u32 = 0xfffffffe;
const LINE_INVALID: u32 = 0xffffffff;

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
