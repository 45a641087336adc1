/** Two 32-bit results in one register. AssemblyScript functions cannot return several values. */

export type Pair = u64;

@inline
export function pair(first: u32, second: u32): Pair {
  return <u64>first | (<u64>second << 32);
}

@inline
export function firstOf(both: Pair): u32 {
  return <u32>both;
}

@inline
export function secondOf(both: Pair): u32 {
  return <u32>(both >> 32);
}
