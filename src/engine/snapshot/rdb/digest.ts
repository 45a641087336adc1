/**
 * A digest of data, by which replicas find out whether they have the same: the sum of a hash of each key with all that
 * belongs to it. It does not depend on the order of keys, hence not on how many shards there are either. It finds what went
 * wrong, not what somebody made up.
 */
const FACTOR: u64 = 0x9e3779b97f4a7c15;

@inline
export function mixWord(hash: u64, word: u64): u64 {
  const mixed = (hash ^ word) * FACTOR;
  return mixed ^ (mixed >> 32);
}

/** Bytes may come in pieces, all but the last of them a multiple of 8 long. */
export function mixBytes(hash: u64, at: usize, length: u32): u64 {
  const end = at + (length & ~7);
  for (; at < end; at += 8) hash = mixWord(hash, load<u64>(at));
  const left = <u64>(length & 7);
  return left == 0 ? hash : mixWord(hash, load<u64>(at) & ((<u64>1 << (left << 3)) - 1));
}

/** What a key adds to the sum. */
@inline
export function endHash(hash: u64): u64 {
  return mixWord(hash, hash >> 29);
}
