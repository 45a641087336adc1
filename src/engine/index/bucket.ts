/**
 * A bucket: one cache line of the index, 12 references to items and a byte of each one's hash.
 *
 *   bytes 0-11    fingerprints
 *   bytes 12-15   bits 0-11 slots in use, bits 16-31 items of this bucket stored in the segment's stash
 *   bytes 16-63   12 addresses of items
 */
export const BUCKET: u32 = 64;
export const BUCKET_SHIFT: u32 = 6;
export const SLOTS: u32 = 12;
const ALL_SLOTS: u32 = 0xfff;
const REFS: u32 = 16;
const META: u32 = 12;
const STASHED_ONE: u32 = 0x10000;

/** Bit i is set if slot i is in use and has this fingerprint. */
@inline
export function matches(bucket: usize, fingerprint: u32): u32 {
  const line = v128.load(bucket);
  const equal = i8x16.eq(line, i8x16.splat(<i8>fingerprint));
  return i8x16.bitmask(equal) & load<u32>(bucket, META) & ALL_SLOTS;
}

@inline
export function usedSlots(bucket: usize): u32 {
  return load<u32>(bucket, META) & ALL_SLOTS;
}

@inline
export function isFull(bucket: usize): bool {
  return (load<u32>(bucket, META) & ALL_SLOTS) == ALL_SLOTS;
}

/** Address of slot `i`. */
@inline
export function slotAt(bucket: usize, i: u32): usize {
  return bucket + REFS + (i << 2);
}

@inline
export function bucketOf(slot: usize): usize {
  return slot & ~(<usize>BUCKET - 1);
}

/** Adds an item to a bucket that is not full, and returns its slot. */
@inline
export function put(bucket: usize, fingerprint: u32, item: usize): usize {
  const meta = load<u32>(bucket, META);
  const i = ctz<u32>(~meta);
  store<u8>(bucket + i, fingerprint);
  store<u32>(bucket, meta | (1 << i), META);
  const slot = slotAt(bucket, i);
  store<u32>(slot, item);
  return slot;
}

@inline
export function clear(slot: usize): void {
  const bucket = bucketOf(slot);
  const i = (slot - bucket - REFS) >> 2;
  store<u32>(bucket, load<u32>(bucket, META) & ~(1 << i), META);
}

@inline
export function stashed(bucket: usize): u32 {
  return load<u32>(bucket, META) >> 16;
}

@inline
export function countStashed(bucket: usize): void {
  store<u32>(bucket, load<u32>(bucket, META) + STASHED_ONE, META);
}

@inline
export function uncountStashed(bucket: usize): void {
  store<u32>(bucket, load<u32>(bucket, META) - STASHED_ONE, META);
}
