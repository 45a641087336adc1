/** The operators of BITOP, applied to runs of bytes. */
import { AND, OR, XOR } from "../../base/words";

export const ANDOR: u64 = 0x726f646e61;
export const DIFF: u64 = 0x66666964;
export const DIFF1: u64 = 0x3166666964;
export const ONE: u64 = 0x656e6f;

export function invertBytes(data: usize, bytes: u32): void {
  let i: u32 = 0;
  for (; i + 16 <= bytes; i += 16) v128.store(data + i, v128.not(v128.load(data + i)));
  for (; i < bytes; i++) store<u8>(data + i, ~load<u8>(data + i));
}

/** `operator` is AND, OR, XOR or DIFF. */
export function mergeBytes(operator: u64, to: usize, from: usize, bytes: u32): void {
  let i: u32 = 0;
  for (; i + 16 <= bytes; i += 16) v128.store(to + i, apply(operator, v128.load(to + i), v128.load(from + i)));
  for (; i < bytes; i++) {
    store<u8>(to + i, i8x16.extract_lane_u(apply(operator, v128.load8_splat(to + i), v128.load8_splat(from + i)), 0));
  }
}

@inline
function apply(operator: u64, a: v128, b: v128): v128 {
  if (operator == AND) return v128.and(a, b);
  return operator == OR ? v128.or(a, b) : operator == XOR ? v128.xor(a, b) : v128.andnot(a, b);
}

/** ONE: `once` has the bits that exactly one source has had so far, and `seen` those that any has had. */
export function mergeOnce(once: usize, seen: usize, from: usize, bytes: u32): void {
  let i: u32 = 0;
  for (; i + 16 <= bytes; i += 16) {
    v128.store(once + i, v128.bitselect(v128.not(v128.load(seen + i)), v128.load(once + i), v128.load(from + i)));
  }
  for (; i < bytes; i++) {
    const bits = load<u8>(from + i);
    store<u8>(once + i, (bits & ~load<u8>(seen + i)) | (~bits & load<u8>(once + i)));
  }
  mergeBytes(OR, seen, from, bytes);
}
