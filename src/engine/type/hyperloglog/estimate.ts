/**
 * Unpacks registers, and estimates the cardinality from them with Ertl's improved raw estimator (2017). Replies equal
 * Redis's only if the floating-point operations keep this order.
 */
import { SCRATCH_DIGITS, SCRATCH_LIST } from "../../layout/memory";
import { uniteDense } from "./dense";
import { Hll, HLL_SPARSE, REGISTER_MAX, REGISTERS } from "./format";
import { uniteSparse } from "./sparse";

/** 1 / (2 ln 2). */
const ALPHA: f64 = 0.7213475204444817;
/** For each of the 64 values, four u16 counters. Neighbours use different ones, so that increments can overlap. */
const HISTOGRAM: usize = SCRATCH_DIGITS;

/** Raises the unpacked registers to those of a string of `length` bytes. Returns false if it is corrupt. */
export function uniteRegisters(unpacked: usize, hll: Hll, length: u32): bool {
  if (hll.encoding == HLL_SPARSE) return uniteSparse(unpacked, hll, length);
  uniteDense(unpacked, hll);
  return true;
}

/** Returns the registers in SCRATCH_LIST, or 0 if the string is corrupt. */
export function unpackRegisters(hll: Hll, length: u32): usize {
  clearRegisters(SCRATCH_LIST);
  return uniteRegisters(SCRATCH_LIST, hll, length) ? SCRATCH_LIST : 0;
}

export function clearRegisters(unpacked: usize): void {
  for (let i: u32 = 0; i < REGISTERS; i += 16) v128.store(unpacked + i, i8x16.splat(0));
}

export function estimateCount(unpacked: usize): i64 {
  fillHistogram(unpacked);
  const m = <f64>REGISTERS;
  let sum = m * tau(1 - frequency(REGISTER_MAX) / m);
  for (let value = REGISTER_MAX - 1; value != 0; value--) sum = (sum + frequency(value)) / 2;
  const estimate = ALPHA * m * m / (sum + m * sigma(frequency(0) / m));
  // Only forged registers overflow. Redis on x86 then replies the lowest integer.
  return estimate < <f64>i64.MAX_VALUE ? <i64>Math.round(estimate) : i64.MIN_VALUE;
}

function fillHistogram(unpacked: usize): void {
  memory.fill(HISTOGRAM, 0, 64 * 8);
  let zeros: u32 = 0;
  for (let block = unpacked; block < unpacked + REGISTERS; block += 16) {
    if (!v128.any_true(v128.load(block))) {
      zeros += 16;
      continue;
    }
    for (let at = block; at < block + 16; at += 4) {
      tally(load<u8>(at), 0, 1);
      tally(load<u8>(at, 1), 1, 1);
      tally(load<u8>(at, 2), 2, 1);
      tally(load<u8>(at, 3), 3, 1);
    }
  }
  tally(0, 0, zeros);
}

@inline
function tally(value: u32, counter: u32, registers: u32): void {
  const at = HISTOGRAM + counter * 2 + value * 8;
  store<u16>(at, <u32>load<u16>(at) + registers);
}

/** The number of registers with this value. */
function frequency(value: u32): f64 {
  return <f64>((load<u64>(HISTOGRAM + value * 8) * 0x0001000100010001) >> 48);
}

/** Corrects for empty registers, whose share is x: x + the sum of x^(2^k) * 2^(k-1) for k >= 1. */
function sigma(x: f64): f64 {
  if (x == 1) return Infinity;
  let sum = x;
  for (let weight: f64 = 1, before: f64 = -1; sum != before; weight *= 2) {
    before = sum;
    x *= x;
    sum += x * weight;
  }
  return sum;
}

/** Corrects for full registers, whose share is 1 - x: (1 - x - the sum of (1 - x^(2^-k))^2 * 2^-k for k >= 1) / 3. */
function tau(x: f64): f64 {
  if (x == 0) return 0;
  let sum = 1 - x;
  for (let weight: f64 = 0.5, before: f64 = -1; sum != before; weight /= 2) {
    before = sum;
    x = sqrt(x);
    sum -= (1 - x) * (1 - x) * weight;
  }
  return sum / 3;
}
