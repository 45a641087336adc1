/**
 * The dense encoding: 6 bits per register, lowest bits first. Unions and estimates work on *unpacked* registers, which
 * take a byte each.
 */
import { Hll, hllBody, REGISTERS } from "./format";

/** The 32-bit word that ends with the three bytes of a register's group of four. It never passes the string's end. */
@inline
function groupOf(hll: Hll, index: u32): usize {
  return hllBody(hll) + (index >> 2) * 3 - 1;
}

@inline
function shiftOf(index: u32): u32 {
  return 8 + (index & 3) * 6;
}

@inline
export function denseRegister(hll: Hll, index: u32): u32 {
  return (load<u32>(groupOf(hll, index)) >> shiftOf(index)) & 63;
}

/** Raises a register to at least `value`. Returns whether it changed. */
export function raiseDense(hll: Hll, index: u32, value: u32): bool {
  const old = denseRegister(hll, index);
  if (old >= value) return false;
  const group = groupOf(hll, index);
  store<u32>(group, load<u32>(group) + ((value - old) << shiftOf(index)));
  return true;
}

/** Raises the unpacked registers to those of `hll`. */
export function uniteDense(unpacked: usize, hll: Hll): void {
  // Each load ends with the 12 bytes of 16 registers.
  for (let i: u32 = 0, from = hllBody(hll) - 4; i < REGISTERS; i += 16, from += 12) {
    const groups = i8x16.swizzle(v128.load(from), i8x16(4, 5, 6, -1, 7, 8, 9, -1, 10, 11, 12, -1, 13, 14, 15, -1));
    const pairs = v128.bitselect(groups, i32x4.shl(groups, 4), i32x4.splat(0xffff));
    const bytes = v128.and(v128.bitselect(pairs, i16x8.shl(pairs, 2), i16x8.splat(0xff)), i8x16.splat(63));
    v128.store(unpacked + i, i8x16.max_u(v128.load(unpacked + i), bytes));
  }
}

/** Overwrites all registers of `hll`. */
export function packDense(hll: Hll, unpacked: usize): void {
  for (let i: u32 = 0, to = hllBody(hll); i < REGISTERS; i += 4, to += 3) {
    const bytes = load<u32>(unpacked + i);
    const pairs = (bytes & 0x003f003f) | ((bytes & 0x3f003f00) >> 2);
    store<u16>(to, pairs | ((pairs >> 16) << 12));
    store<u8>(to, pairs >> 20, 2);
  }
}
