/** Exact powers of two and ten. JavaScript's `**` is only approximate, and differs between versions of V8. */

/** All that a double holds exactly. */
export const POWERS_OF_TEN: readonly number[] = [
  1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19, 1e20,
  1e21, 1e22,
];

const bits = new DataView(new ArrayBuffer(8));

/** 2^n, for -1022 <= n <= 1023. */
export function powerOfTwo(n: number): number {
  bits.setInt32(0, (n + 1023) << 20);
  bits.setInt32(4, 0);
  return bits.getFloat64(0);
}

/** floor(log2(|x|)), for a finite x other than 0. */
export function binaryExponent(x: number): number {
  bits.setFloat64(0, x);
  const field = (bits.getUint16(0) >> 4) & 0x7ff;
  return field === 0 ? binaryExponent(x * powerOfTwo(64)) - 64 : field - 1023;
}

/** x * 2^n, rounded once: C's ldexp. */
export function scaleByTwo(x: number, n: number): number {
  if (n >= -1022 && n <= 1023) return x * powerOfTwo(n);
  if (x === 0 || !Number.isFinite(x)) return x;
  // The last factor is the largest, so that a result other than 0 loses bits in the last product only.
  const last = n > 0 ? 1023 : -1022;
  return scaleByTwo(x, Math.max(-3000, Math.min(n, 3000)) - last) * powerOfTwo(last);
}
