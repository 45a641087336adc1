/** Maps an element to a register and a value for it, by MurmurHash64A with Redis's seed. */
import { beginMurmur, endMurmur } from "../../base/murmur";
import { REGISTER_BITS, REGISTER_MAX, REGISTERS } from "./format";

export const SEED: u64 = 0xadc83b19;

export function murmur(data: usize, length: u32): u64 {
  return endMurmur(beginMurmur(SEED, length), data, length);
}

@inline
export function registerIndex(elementHash: u64): u32 {
  return <u32>elementHash & (REGISTERS - 1);
}

@inline
export function registerValue(elementHash: u64): u32 {
  return min(<u32>ctz(elementHash >> REGISTER_BITS) + 1, REGISTER_MAX);
}
