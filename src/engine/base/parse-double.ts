/**
 * Parses doubles with the grammar of C's strtod, correctly rounded. Redis accepts NaN nowhere, so that is the result
 * for invalid text. Uses SCRATCH_DIGITS.
 *
 * There are three methods, from fast to general (Clinger, 1990): one exact floating-point operation, 64-bit arithmetic
 * with an error bound, and big numbers.
 */
import { SCRATCH_DIGITS } from "../layout/memory";
import { anyBelow, bitLength, bitsFrom, isZero, multiplyAdd, scaleByTen, setNumber } from "./bignum";
import { isInfinity } from "./long-double";
import {
  EXACT_POWER_MAX, exactPower, multiplyHigh, POWER_FIRST, powerExponent, powerMantissa, tabledPower,
} from "./powers-of-ten";

/** Longer text is invalid, which bounds the time. The exact decimal form of any double is much shorter. */
const TEXT_MAX: u32 = 5 * 1024;
/** Larger exponents give infinity or zero, whatever the digits. */
const EXPONENT_MAX: i32 = 100000;
const NO_EXPONENT: i32 = i32.MIN_VALUE;
/** Rounding depends on no more than 768 significant digits, and on whether any later one is not 0. */
const DIGITS_MAX: i32 = 770;
/** Error bounds of `approximate` in units of the 63rd bit: from its products, and also from dropped digits. */
const ROUNDING_ERROR: u64 = 4;
const TRUNCATION_ERROR: u64 = 14;

/** A score, weight or coordinate. Invalid also if it overflows, or underflows to zero. */
export function parseDouble(at: usize, length: u32): f64 {
  return length > TEXT_MAX ? NaN : parse(at, at + length, false);
}

/** A bound of a range. It may be out of range, begin with white space, end at a zero byte, or be empty for 0. */
export function parseLooseDouble(at: usize, length: u32): f64 {
  if (length > TEXT_MAX) return NaN;
  let end = at;
  while (end < at + length && load<u8>(end) != 0) end++;
  if (end == at) return 0;
  while (at < end && (load<u8>(at) == 0x20 || <u32>load<u8>(at) - 9 < 5)) at++;
  return parse(at, end, true);
}

function parse(at: usize, end: usize, saturates: bool): f64 {
  if (at == end) return NaN;
  const sign = load<u8>(at);
  if (sign == 0x2d || sign == 0x2b) at++;
  const isHex = end - at > 2 && (load<u16>(at) | 0x2000) == 0x7830;
  const magnitude = isHex ? parseHex(at + 2, end, saturates) : parseDecimal(at, end, saturates);
  return sign == 0x2d ? -magnitude : magnitude;
}

function parseDecimal(start: usize, end: usize, saturates: bool): f64 {
  // The value is about `leading` * 10^power. `leading` takes 19 digits.
  let leading: u64 = 0;
  let power: i32 = 0;
  let dropped: u32 = 0;
  let point: usize = 0;
  let at = start;
  for (; at < end; at++) {
    const digit = <u32>load<u8>(at) - 0x30;
    if (digit > 9) {
      if (load<u8>(at) != 0x2e || point != 0) break;
      point = at;
    } else if (leading < 1000000000000000000) {
      leading = leading * 10 + digit;
    } else {
      dropped |= digit;
      power++;
    }
  }
  if (at - start == <usize>(point != 0)) return isInfinity(start, end) ? Infinity : NaN;
  let exponent = at == end ? 0 : parseExponent(at, end, 0x65);
  if (exponent == NO_EXPONENT) return NaN;
  if (leading == 0) return 0;
  if (point != 0) exponent -= <i32>(at - point - 1);
  power += exponent;
  if (leading >> 53 == 0 && abs(power) <= EXACT_POWER_MAX) {
    return power < 0 ? <f64><i64>leading / exactPower(-power) : <f64><i64>leading * exactPower(power);
  }
  const x = approximate(leading, power, dropped == 0 ? ROUNDING_ERROR : TRUNCATION_ERROR);
  return checkRange(isNaN(x) ? convertExactly(start, at, exponent) : x, saturates);
}

function parseHex(start: usize, end: usize, saturates: bool): f64 {
  let leading: u64 = 0;
  let shift: i32 = 0;
  let hasPoint = false;
  let at = start;
  for (; at < end; at++) {
    const c: u32 = load<u8>(at);
    if (c == 0x2e && !hasPoint) {
      hasPoint = true;
      continue;
    }
    if (c - 0x30 > 9 && (c | 0x20) - 0x61 > 5) break;
    const digit = c <= 0x39 ? c - 0x30 : (c | 0x20) - 0x57;
    if (hasPoint) shift -= 4;
    if (leading >> 60 == 0) {
      leading = (leading << 4) | digit;
    } else {
      leading |= <u64>(digit != 0);
      shift += 4;
    }
  }
  const exponent = at == end ? 0 : parseExponent(at, end, 0x70);
  if (at - start == <usize>hasPoint || exponent == NO_EXPONENT) return NaN;
  return leading == 0 ? 0 : checkRange(nearestDouble(leading, exponent + shift), saturates);
}

/** Parses the rest of the text as `letter` in any case and a signed integer. Else NO_EXPONENT. */
function parseExponent(at: usize, end: usize, letter: u8): i32 {
  if ((load<u8>(at++) | 0x20) != letter || at == end) return NO_EXPONENT;
  const sign = load<u8>(at);
  if ((sign == 0x2d || sign == 0x2b) && ++at == end) return NO_EXPONENT;
  let n: i32 = 0;
  for (; at < end; at++) {
    const digit = <u32>load<u8>(at) - 0x30;
    if (digit > 9) return NO_EXPONENT;
    n = min<i32>(n * 10 + digit, EXPONENT_MAX);
  }
  return sign == 0x2d ? -n : n;
}

function checkRange(x: f64, saturates: bool): f64 {
  return saturates || (x != 0 && x != Infinity) ? x : NaN;
}

/** `leading` * 10^power, or NaN if that is too near the middle between two doubles to decide. */
function approximate(leading: u64, power: i32, error: u64): f64 {
  if (power < POWER_FIRST) return 0;
  if (power > 308) return Infinity;
  const tabled = tabledPower(power);
  const rest = <u64>exactPower(power - tabled);
  const partial = multiplyHigh(leading << clz(leading), rest << clz(rest));
  const product = multiplyHigh(partial << clz(partial), powerMantissa(tabled));
  const exponent = powerExponent(tabled) + 129 - <i32>(clz(leading) + clz(rest) + clz(partial));
  const low = nearestDouble((product >> 1) - error, exponent);
  return low == nearestDouble((product >> 1) + error, exponent) ? low : NaN;
}

/** The digits from `at` to `end`, read as an integer without their point, times 10^power. */
function convertExactly(at: usize, end: usize, power: i32): f64 {
  setNumber(0, SCRATCH_DIGITS);
  let digits: i32 = 0;
  let dropped: u32 = 0;
  for (; at < end; at++) {
    const digit = <u32>load<u8>(at) - 0x30;
    if (digit > 9) continue;
    if (digits < DIGITS_MAX) {
      multiplyAdd(10, digit);
      if (!isZero()) digits++;
    } else {
      dropped |= digit;
      power++;
    }
  }
  multiplyAdd(10, <u32>(dropped != 0));
  const exponent = scaleByTen(power - 1);
  const low = bitLength() - 64;
  return nearestDouble(bitsFrom(low) | <u64>anyBelow(low), exponent + low);
}

/** Rounds `mantissa` * 2^exponent to nearest, ties to even. The mantissa is not 0. */
function nearestDouble(mantissa: u64, exponent: i32): f64 {
  const biased = exponent + 1023 + 63 - <i32>clz(mantissa);
  if (biased > 2046) return Infinity;
  // Subnormal numbers have fewer bits.
  const bits = 53 + min(biased - 1, 0);
  if (bits < 0) return 0;
  mantissa <<= clz(mantissa);
  let kept = (mantissa >> 1) >> <u64>(63 - bits);
  if (((mantissa << <u64>bits) | (kept & 1)) > 0x8000000000000000) kept++;
  // The leading bit, and a carry from rounding, add to the exponent field.
  return reinterpret<f64>((<u64>max(biased - 1, 0) << 52) + kept);
}
