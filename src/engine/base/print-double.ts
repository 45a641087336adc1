/**
 * Prints doubles with the text of Redis 7.2 and later. The digits are those of Grisu2 (Loitsch, 2010): they always
 * parse back to the same double, but are not always the shortest, so no other algorithm gives the same text.
 */
import { moveBytes } from "./bytes";
import { writeUnsigned } from "./decimal";
import { multiplyHigh, POWER_STEP, powerExponent, powerMantissa, tabledPower } from "./powers-of-ten";

/** Bytes that `writeDouble` may write. */
export const DOUBLE_TEXT_MAX: u32 = 32;

/** Integers up to 2^62 are printed with all their digits. */
const INTEGER_MAX: f64 = 4611686018427387904;
const HIDDEN_BIT: u64 = 1 << 52;

/** Returns the end of the output. */
export function writeDouble(to: usize, x: f64): usize {
  if (reinterpret<i64>(x) < 0 && !isNaN(x)) store<u8>(to++, 0x2d);
  x = abs(x);
  if (x <= INTEGER_MAX && trunc(x) == x) return writeUnsigned(to, <i64>x);
  if (isFinite(x)) return layOut(to, grisuDigits(reinterpret<u64>(x)), digitsPower);
  store<u32>(to, isNaN(x) ? 0x6e616e : 0x666e69); // nan, inf
  return to + 3;
}

/** The tabled power that leaves a 64-bit mantissa with 32 to 60 fraction bits. If two do, the estimate decides. */
@inline
function scalingPower(exponent: i32): i32 {
  let power = tabledPower(<i32>(<f64>(-87 - exponent) * 0.30102999566398114));
  while (exponent + powerExponent(power) + 64 < -60) power += POWER_STEP;
  while (exponent + powerExponent(power) + 64 > -32) power -= POWER_STEP;
  return power;
}

/** The power of ten by which the last result of `grisuDigits` is to be multiplied. */
export let digitsPower: i32 = 0;

/** The digits of a positive, finite double. */
export function grisuDigits(bits: u64): u64 {
  const biased = <i32>(bits >> 52);
  const mantissa = biased == 0 ? bits : (bits & (HIDDEN_BIT - 1)) | HIDDEN_BIT;
  const shift = clz(mantissa);
  const exponent = max(biased, 1) - 1075 - <i32>shift;
  const value = mantissa << shift;
  const halfGap = <u64>1 << (shift - 1);
  const scaling = scalingPower(exponent);
  const factor = powerMantissa(scaling);

  // In fixed point: everything from `top - width` to `top` parses to the double, which is at `top - target`.
  const top = multiplyHigh(value + halfGap, factor) - 1;
  let width = top - multiplyHigh(value - (mantissa == HIDDEN_BIT ? halfGap >> 1 : halfGap), factor) - 1;
  let target = top - multiplyHigh(value, factor);
  const point = <u64>-(exponent + powerExponent(scaling) + 64);

  // Find the shortest prefix of `top` in that interval. Invariant: top = digits * unit + rest.
  let unit = <u64>1 << point;
  let digits = top >> point;
  let rest = top & (unit - 1);
  let power = -scaling;
  if (rest <= width) {
    for (; rest + (digits % 10) * unit <= width; power++) {
      rest += (digits % 10) * unit;
      digits /= 10;
      unit *= 10;
    }
  } else {
    for (; rest >= width; power--) {
      digits = digits * 10 + ((rest * 10) >> point);
      rest = (rest * 10) & (unit - 1);
      width *= 10;
      target *= 10;
    }
  }
  // Among the numbers of that length, take the nearest.
  for (; rest < target && target - rest > unit >> 1 && width - rest >= unit; rest += unit) digits--;
  digitsPower = power;
  return digits;
}

/** Writes `digits` * 10^power. */
function layOut(to: usize, digits: u64, power: i32): usize {
  let end = writeUnsigned(to, digits);
  const count = <i32>(end - to);
  const whole = count + power;
  if (power >= 0 && power < 8) return writeZeros(end, power);
  if (power < 0 && (power > -7 || abs(whole - 1) < 4)) {
    if (whole > 0) return insertPoint(to + whole, end);
    const prefix = 2 - whole;
    moveBytes(to + prefix, to, count);
    writeZeros(to, prefix);
    store<u8>(to + 1, 0x2e);
    return end + prefix;
  }
  if (count > 1) end = insertPoint(to + 1, end);
  store<u16>(end, whole < 1 ? 0x2d65 : 0x2b65); // e-, e+
  return writeUnsigned(end + 2, abs(whole - 1));
}

export function insertPoint(at: usize, end: usize): usize {
  moveBytes(at + 1, at, <u32>(end - at));
  store<u8>(at, 0x2e);
  return end + 1;
}

export function writeZeros(to: usize, count: i32): usize {
  for (; count > 0; count--) store<u8>(to++, 0x30);
  return to;
}
