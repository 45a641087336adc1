/** The counters of layout/disk.ts. */
import { COLD_KEYS, DISK_COUNTS } from "../layout/disk";
import { DISK_COUNTERS, DISK_COUNTERS_SIZE } from "../state";

/** `index` is from layout/disk.ts. It may be read without the shard's lock. */
@inline
export function diskCount(index: u32): f64 {
  if (DISK_COUNTS * 8 > DISK_COUNTERS_SIZE) ERROR("The counters exceed DISK_COUNTERS_SIZE.");
  return load<f64>(DISK_COUNTERS + (index << 3));
}

export function addDiskCount(index: u32, amount: f64 = 1): void {
  assert(index < DISK_COUNTS && diskCount(index) + amount >= 0);
  store<f64>(DISK_COUNTERS + (index << 3), diskCount(index) + amount);
}

@inline
export function hasColdKeys(): bool {
  return diskCount(COLD_KEYS) != 0;
}
