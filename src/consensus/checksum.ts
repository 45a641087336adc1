/**
 * The CRC32 of frames and log records. Node's takes ten times as long as a copy, so a node reads a long entry only once,
 * and derives the checksums of its record and of each frame from that sum.
 */
import { crc32 } from 'node:zlib';

/** Polynomials have x^0 in the highest bit. */
const POLYNOMIAL = 0xedb88320 | 0;
const X_TO_THE_8 = 0x00800000;
/** Up to this size, a loop costs less than a view and a call into Node.js. */
const LOOPED_MAX = 320;
/** The sizes of data whose sum is kept. Shorter data is read again faster, and longer data is read in steps. */
export const KEPT_ABOVE = 8192;
export const KEPT_MAX: number = 1024 ** 2;

function multiply(a: number, b: number): number {
  let product = 0;
  for (let rest = a | 0, term = b | 0; rest !== 0; rest <<= 1) {
    product ^= term & (rest >> 31);
    term = (term >>> 1) ^ (POLYNOMIAL & -(term & 1));
  }
  return product;
}

const BYTE_STEPS = Int32Array.from({ length: 256 }, (_, byte) => multiply(X_TO_THE_8, byte));
/** Element n moves a checksum past 2^n bytes. */
const SHIFTS = [X_TO_THE_8];
for (let shift = X_TO_THE_8; 2 ** SHIFTS.length <= KEPT_MAX; SHIFTS.push(shift)) shift = multiply(shift, shift);

const sums = new WeakMap<Uint8Array, number>();

/** Continues `crc` over the bytes from `start` to `end`. */
export function sumRange(bytes: Uint8Array, start: number, end: number, crc: number): number {
  if (end - start > LOOPED_MAX) return crc32(bytes.subarray(start, end), crc);
  let state = ~crc;
  for (let at = start; at < end; at++)
    state = (BYTE_STEPS[(state ^ (bytes[at] as number)) & 0xff] as number) ^ (state >>> 8);
  return ~state >>> 0;
}

/** Makes later calls of `sumAll` for this very view cheap. Its bytes must never change again. */
export function keepSum(data: Uint8Array): void {
  if (data.length > KEPT_ABOVE && data.length <= KEPT_MAX && !sums.has(data)) sums.set(data, crc32(data));
}

/** Continues `crc` over `data`. */
export function sumAll(data: Uint8Array, crc: number): number {
  if (data.length <= LOOPED_MAX) return sumRange(data, 0, data.length, crc);
  const sum = sums.get(data);
  if (sum === undefined) return crc32(data, crc);
  let shifted = crc;
  for (let rest = data.length, bit = 0; rest !== 0; rest >>>= 1, bit++)
    if ((rest & 1) !== 0) shifted = multiply(SHIFTS[bit] as number, shifted);
  return (shifted ^ sum) >>> 0;
}
