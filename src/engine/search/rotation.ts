/**
 * A fixed pseudo-random rotation, which spreads a vector's length evenly over all axes. Signs estimate an angle well only
 * then: an axis that is nearly always zero would otherwise count as much as one that decides the distance.
 *
 * Each of two rounds flips signs at random, and applies a Walsh-Hadamard transform to blocks whose length is a power of
 * two. In between, the blocks are interleaved. The result is longer by a constant factor.
 */
import { addEffort } from "./effort";

/** `count` floats, a multiple of 128, are at `from`. They are overwritten, and the result is at `to`. */
export function rotate(to: usize, from: usize, count: u32): void {
  const bytes = count << 2;
  const blockBytes = bytes & -bytes;
  transform(from, bytes, blockBytes, 1);
  let next = to;
  for (let offset: u32 = 0; offset < blockBytes; offset += 16) {
    for (let at = from + offset; at < from + bytes; at += blockBytes, next += 16) v128.store(next, v128.load(at));
  }
  transform(to, bytes, blockBytes, 2);
  addEffort(3 * count);
}

function transform(floats: usize, bytes: u32, blockBytes: u32, seed: u32): void {
  const end = floats + bytes;
  const signBit = i32x4.splat(i32.MIN_VALUE);
  // A linear congruential generator in each lane, whose highest bit is used.
  let random = i32x4.mul(i32x4(0x2545f491, 0x4f6cdd1d, 0x5851f42d, 0x14057b7f), i32x4.splat(seed));
  for (let at = floats; at < end; at += 16) {
    random = i32x4.add(i32x4.mul(random, i32x4.splat(1664525)), i32x4.splat(1013904223));
    const four = v128.xor(v128.load(at), v128.and(random, signBit));
    const pairs = f32x4.add(v128.shuffle<f32>(four, four, 1, 0, 3, 2), f32x4.mul(four, f32x4(1, -1, 1, -1)));
    v128.store(at, f32x4.add(v128.shuffle<f32>(pairs, pairs, 2, 3, 0, 1), f32x4.mul(pairs, f32x4(1, 1, -1, -1))));
  }
  for (let half: u32 = 16; half < blockBytes; half <<= 1) {
    for (let start = floats; start < end; start += half << 1) {
      for (let at = start; at < start + half; at += 16) {
        const low = v128.load(at);
        const high = v128.load(at + half);
        v128.store(at, f32x4.add(low, high));
        v128.store(at + half, f32x4.sub(low, high));
      }
    }
  }
}
