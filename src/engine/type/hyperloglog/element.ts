/** Maps an element to a register and a value for it, by MurmurHash64A with Redis's seed. */
import { REGISTER_BITS, REGISTER_MAX, REGISTERS } from "./format";

const SEED: u64 = 0xadc83b19;
const MULTIPLIER: u64 = 0xc6a4a7935bd1e995;

export function murmur(data: usize, length: u32): u64 {
  return endMurmur(beginMurmur(length), data, length);
}

export function beginMurmur(length: u32): u64 {
  return SEED ^ (MULTIPLIER * length);
}

/** `bytes` is a multiple of 8. */
export function addMurmurWords(h: u64, data: usize, bytes: u32): u64 {
  for (let i: u32 = 0; i < bytes; i += 8) {
    h = (h ^ (shiftMix(load<u64>(data + i) * MULTIPLIER) * MULTIPLIER)) * MULTIPLIER;
  }
  return h;
}

/** Adds the element's last bytes and returns its hash. */
export function endMurmur(h: u64, data: usize, bytes: u32): u64 {
  const whole = bytes & ~7;
  h = addMurmurWords(h, data, whole);
  for (let i = whole; i < bytes; i++) h ^= <u64>load<u8>(data + i) << (8 * (i - whole));
  if (whole != bytes) h *= MULTIPLIER;
  return shiftMix(shiftMix(h) * MULTIPLIER);
}

@inline
function shiftMix(h: u64): u64 {
  return h ^ (h >> 47);
}

@inline
export function registerIndex(elementHash: u64): u32 {
  return <u32>elementHash & (REGISTERS - 1);
}

@inline
export function registerValue(elementHash: u64): u32 {
  return min(<u32>ctz(elementHash >> REGISTER_BITS) + 1, REGISTER_MAX);
}
