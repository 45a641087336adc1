/**
 * Numbers in normalized text. One without point and exponent is an integer from -2^63 to 2^64 - 1; any other is a
 * double.
 */
import { moveBytes } from "../../../base/bytes";
import { digitCount, readSigned, writeSigned, writeUnsigned } from "../../../base/decimal";
import { parseLooseDouble } from "../../../base/parse-double";
import { digitsPower, grisuDigits, insertPoint, writeZeros } from "../../../base/print-double";
import {
  CONVERSION_COST, DECODED_BYTE_COST, LONG_CONVERSION_COST, LONG_NUMBER, LONG_NUMBER_BYTE_COST,
} from "../../../layout/json";
import { charge } from "../work";
import { byteAt, isDigit, MINUS, POINT, skipValue, ZERO } from "./scan";

/** A double is written without an exponent if it has up to this many digits before the point, or zeros after it. */
export const WHOLE_DIGITS_MAX: i32 = 16;
export const LEADING_ZEROS_MAX: i32 = 4;
export const EXPONENT: u32 = 0x65;

export function isInteger(value: usize): bool {
  let at = value + 1;
  while (isDigit(byteAt(at))) at++;
  charge(<u32>(at - value));
  return byteAt(at) != POINT && (byteAt(at) | 0x20) != EXPONENT;
}

/** Whether the number is an integer that fits 64 bits with a sign. `parsedInteger` then has it. */
export function readLong(value: usize): bool {
  return readSigned(value, <u32>(skipValue(value) - value));
}

/** The absolute value of an integer. */
export function magnitudeOf(value: usize): u64 {
  let n: u64 = 0;
  let at = value + <usize>(byteAt(value) == MINUS);
  while (isDigit(byteAt(at))) n = n * 10 + (byteAt(at++) - ZERO);
  charge(<u32>(at - value) * DECODED_BYTE_COST);
  return n;
}

export function doubleOf(value: usize): f64 {
  return doubleBetween(value, skipValue(value));
}

/** NaN if the text is too long, and infinite if the number is too large. */
export function doubleBetween(start: usize, end: usize): f64 {
  const length = <u32>(end - start);
  charge(length > LONG_NUMBER ? LONG_CONVERSION_COST + length * LONG_NUMBER_BYTE_COST : CONVERSION_COST);
  return parseLooseDouble(start, length);
}

/** Negative, 0 or positive. Two integers are compared exactly. */
export function compareNumbers(a: usize, b: usize): i32 {
  if (!isInteger(a) || !isInteger(b)) {
    const x = doubleOf(a);
    const y = doubleOf(b);
    return <i32>(x > y) - <i32>(x < y);
  }
  const sign = byteAt(a) == MINUS ? -1 : 1;
  if ((byteAt(a) == MINUS) != (byteAt(b) == MINUS)) return sign;
  const first = magnitudeOf(a);
  const second = magnitudeOf(b);
  return sign * (<i32>(first > second) - <i32>(first < second));
}

/** Writes a finite double, so that it reads back as the same one. It may use 32 bytes. Returns the end. */
export function writeFloat(to: usize, x: f64): usize {
  charge(CONVERSION_COST);
  if (reinterpret<i64>(x) < 0) store<u8>(to++, MINUS);
  x = abs(x);
  if (x < 1e15 && trunc(x) == x) return writeWhole(writeUnsigned(to, <u64>x));
  const digits = grisuDigits(reinterpret<u64>(x));
  const power = digitsPower;
  // Grisu2 sometimes gives 16 or 17 digits where fewer are enough.
  for (let cut = <i32>digitCount(digits) - 15; cut > 0; cut--) {
    const unit = <u64>10 ** <u64>cut;
    const rounded = (digits + unit / 2) / unit;
    if (doubleBetween(to, writeExponent(writeUnsigned(to, rounded), power + cut)) == x) {
      return layOut(to, rounded, power + cut);
    }
  }
  return layOut(to, digits, power);
}

/** Writes `digits` * 10^power in the notation of Redis's JSON. */
function layOut(to: usize, digits: u64, power: i32): usize {
  for (; digits % 10 == 0; power++) digits /= 10;
  const end = writeUnsigned(to, digits);
  const count = <i32>(end - to);
  const whole = count + power;
  if (whole > WHOLE_DIGITS_MAX || whole < -LEADING_ZEROS_MAX) {
    return writeExponent(count > 1 ? insertPoint(to + 1, end) : end, whole - 1);
  }
  if (power >= 0) return writeWhole(writeZeros(end, power));
  if (whole > 0) return insertPoint(to + whole, end);
  const zeros = 1 - whole;
  moveBytes(to + zeros, to, count);
  writeZeros(to, zeros);
  return insertPoint(to + 1, end + zeros);
}

function writeWhole(end: usize): usize {
  store<u16>(end, POINT | (ZERO << 8));
  return end + 2;
}

function writeExponent(end: usize, power: i32): usize {
  store<u8>(end, EXPONENT);
  return writeSigned(end + 1, power);
}
