/**
 * Random choices that follow from a seed alone, so they can be repeated and need no memory. Logs are replayed with
 * these functions (type/set/pop.ts): their results must never change.
 */

const ROUNDS: u32 = 12;
/** A Feistel network over a smaller square is measurably biased. */
const SIDE_MIN: u32 = 4;
const GOLDEN_RATIO: u64 = 0x9e3779b97f4a7c15;

/** The finalizer of SplitMix64 (Steele, Lea and Flood, 2014). */
@inline
function scramble(x: u64): u64 {
  x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9;
  x = (x ^ (x >> 27)) * 0x94d049bb133111eb;
  return x ^ (x >> 31);
}

/** Scales 64 random bits to a number below `size`. */
@inline
export function scaleBelow(bits: u64, size: u32): u32 {
  return <u32>(((bits >> 32) * size + (((bits & 0xffffffff) * size) >> 32)) >> 32);
}

/** Element `i` of a sequence of independent numbers below `size`. */
@inline
export function drawn(seed: u64, size: u32, i: u32): u32 {
  return scaleBelow(scramble(seed + <u64>i * GOLDEN_RATIO), size);
}

/**
 * Element `i` of a random permutation of the numbers below `size`. A Feistel network permutes the cells of a square,
 * and is applied again while the result is too large (cycle walking).
 */
export function shuffled(seed: u64, size: u32, i: u32): u32 {
  const side = max(<u32>ceil(sqrt(<f64>size)), SIDE_MIN);
  let row = i / side;
  let column = i % side;
  do {
    for (let round: u32 = 0; round < ROUNDS; round++) {
      const sum = row + drawn(seed, side, column * ROUNDS + round);
      row = column;
      column = sum < side ? sum : sum - side;
    }
    i = row * side + column;
  } while (i >= size);
  return i;
}
