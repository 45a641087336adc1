/** MurmurHash64A, which Redis's HyperLogLogs and Bloom filters are defined by. */
const MULTIPLIER: u64 = 0xc6a4a7935bd1e995;

@inline
export function beginMurmur(seed: u64, length: u32): u64 {
  return seed ^ (MULTIPLIER * length);
}

/** `bytes` is a multiple of 8. */
export function addMurmurWords(h: u64, data: usize, bytes: u32): u64 {
  for (let i: u32 = 0; i < bytes; i += 8) {
    h = (h ^ (shiftMix(load<u64>(data + i) * MULTIPLIER) * MULTIPLIER)) * MULTIPLIER;
  }
  return h;
}

/** Adds the last bytes and returns the hash. */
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
