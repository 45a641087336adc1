/**
 * The sparse encoding: runs of equal registers. Lengths and values are stored minus 1. Clients can store any bytes, so
 * the runs may have too few or too many registers.
 *
 *   00llllll            up to 64 zeros
 *   01llllll llllllll   up to 16384 zeros
 *   1vvvvvll            up to 4 registers with a value up to 32
 */
import { Hll, hllBody, REGISTERS } from "./format";

export const SPARSE_VALUE_MAX: u32 = 32;
export const VALUE_RUN_MAX: u32 = 4;

@inline
export function runSize(run: usize): u32 {
  return 1 + <u32>(load<u8>(run) >> 6 == 1);
}

@inline
export function runValue(run: usize): u32 {
  const code: u32 = load<u8>(run);
  return code < 0x80 ? 0 : ((code >> 2) & 31) + 1;
}

@inline
export function runRegisters(run: usize): u32 {
  const code: u32 = load<u8>(run);
  if (code >> 6 == 1) return (((code & 63) << 8) | <u32>load<u8>(run, 1)) + 1;
  return select<u32>(code, code & 3, code < 0x80) + 1;
}

/** Whether a whole run begins at `run`. */
@inline
export function hasRun(run: usize, end: usize): bool {
  return run < end && run + runSize(run) <= end;
}

/** The registers of 16 one-byte runs; 0 if one of the runs is longer. */
@inline
export function registersOf16(run: usize): u32 {
  const codes = v128.load(run);
  if (v128.any_true(i8x16.gt_s(codes, i8x16.splat(63)))) return 0;
  const lengths = i8x16.max_s(codes, v128.and(codes, i8x16.splat(3)));
  const sums = i16x8.extadd_pairwise_i8x16_u(lengths);
  return 16 + <u32>((<u64>(i64x2.extract_lane(sums, 0) + i64x2.extract_lane(sums, 1)) * 0x0001000100010001) >> 48);
}

/** Writes a run, unless it is empty. Returns its end. */
export function writeRun(to: usize, value: u32, registers: u32): usize {
  if (registers == 0) return to;
  if (registers > 64) store<u8>(to++, 0x40 | ((registers - 1) >> 8));
  store<u8>(to, (value == 0 ? 0 : 0x80 | ((value - 1) << 2)) | (registers - 1));
  return to + 1;
}

/** Raises the unpacked registers to those of a string of `length` bytes. Returns false if it is corrupt. */
export function uniteSparse(unpacked: usize, hll: Hll, length: u32): bool {
  const end = changetype<usize>(hll) + length;
  let run = hllBody(hll);
  let index: u32 = 0;
  for (; hasRun(run, end); run += runSize(run)) {
    const next = index + runRegisters(run);
    if (next > REGISTERS) return false;
    const value = runValue(run);
    for (; value != 0 && index < next; index++) {
      store<u8>(unpacked + index, max<u32>(load<u8>(unpacked + index), value));
    }
    index = next;
  }
  return run == end && index == REGISTERS;
}
