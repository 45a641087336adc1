/** A size in one byte, with eight steps per doubling. Logs store these codes (command/bound.ts). */

/** The code of the smallest such size that is at least `bytes`, or of the largest. Never 0. */
export function sizeCode(bytes: f64): u32 {
  const below = <u64>ceil(min(max(bytes, 9), sizeOfCode(255))) - 1;
  const shift = 60 - clz(below);
  return <u32>((shift << 3) + (below >> shift)) - 7;
}

@inline
export function sizeOfCode(code: u32): f64 {
  return <f64>(<u64>(8 + (code & 7)) << <u64>(code >> 3));
}
