/**
 * Ghosts: fingerprints of keys that were evicted lately. One from the small queue lets its key into the main queue when
 * it returns, and those of both queues show which of them needs more memory (balance.ts). A bucket has 8 of them:
 *
 *   bits 0-17    of the key's hash, never all 0
 *   bit  18      FROM_MAIN
 *   bit  19      MISSED: a client has asked for the key since
 *   bits 20-31   the clock of its queue, which counts that queue's ghosts
 */
import { PAGE } from "../layout/memory";
import { allocateRun, free } from "../memory/heap";
import { FOR_WORK } from "../memory/margin";
import { state } from "../state";

const BUCKET: u32 = 32;
const WAYS: u32 = 8;
const PRINT: u32 = 0x3ffff;
const FROM_MAIN: u32 = 1 << 18;
const MISSED: u32 = 1 << 19;
const TIME_SHIFT: u32 = 20;
/** A tick of the clocks has one ghost for so many buckets. They wrap around after 8 times as many as the table holds. */
const BUCKETS_PER_TICK: u32 = 64;
/** A ghost of the main queue matters only while it is young, so it gives way as if it were this many times as old. */
const MAIN_AGEING: u32 = 4;

/** Makes the table fit `items`; called when the queues have grown. Ghosts in the old table are forgotten. */
export function resizeGhosts(items: u32): void {
  const s = state();
  let buckets: u32 = PAGE / BUCKET;
  while (buckets * WAYS < items) buckets <<= 1;
  if (s.ghostTable != 0 && buckets <= s.ghostBuckets && buckets * 8 > s.ghostBuckets) return;
  // A cache that is full already gets more keys when they become smaller.
  const table = allocateRun(buckets * BUCKET, s.hasGhosts ? FOR_WORK : 0);
  if (table == 0) return;
  memory.fill(table, 0, buckets * BUCKET);
  dropGhosts();
  s.ghostTable = table;
  s.ghostBuckets = buckets;
}

export function dropGhosts(): void {
  const s = state();
  if (s.ghostTable != 0) free(s.ghostTable);
  s.ghostTable = 0;
  s.ghostBuckets = 0;
  s.hasGhosts = false;
}

@inline
function bucketOf(hash: u64): usize {
  return state().ghostTable + (<u32>hash & (state().ghostBuckets - 1)) * BUCKET;
}

@inline
function printOf(hash: u64): u32 {
  return max<u32>(<u32>(hash >> 46), 1);
}

@inline
function tickShift(): u32 {
  return ctz(state().ghostBuckets / BUCKETS_PER_TICK);
}

/** The clock, in the bits that it has in a ghost. */
@inline
function timeOf(isMain: bool): u32 {
  return ((isMain ? state().mainGhosts : state().smallGhosts) >> tickShift()) << TIME_SHIFT;
}

@inline
export function isFromMain(ghost: usize): bool {
  return (load<u32>(ghost) & FROM_MAIN) != 0;
}

/** How many keys its queue has evicted since. */
@inline
export function ageOfGhost(ghost: usize): u32 {
  const time = (load<u32>(ghost) >> TIME_SHIFT) << TIME_SHIFT;
  return ((timeOf(isFromMain(ghost)) - time) >> TIME_SHIFT) << tickShift();
}

export function addGhost(hash: u64, isMain: bool): void {
  const s = state();
  if (s.ghostTable == 0) return;
  s.hasGhosts = true;
  if (isMain) s.mainGhosts++;
  else s.smallGhosts++;
  let oldest: usize = 0;
  let oldestAge: u32 = 0;
  for (let at = bucketOf(hash), end = at + BUCKET; at < end && oldestAge != u32.MAX_VALUE; at += 4) {
    const age = load<u32>(at) == 0 ? u32.MAX_VALUE : ageOfGhost(at) * (isFromMain(at) ? MAIN_AGEING : 1);
    if (age < oldestAge) continue;
    oldest = at;
    oldestAge = age;
  }
  store<u32>(oldest, printOf(hash) | (isMain ? FROM_MAIN : 0) | timeOf(isMain));
}

/** The address of the key's ghost, or 0. */
export function findGhost(hash: u64): usize {
  if (!state().hasGhosts) return 0;
  const print = printOf(hash);
  for (let at = bucketOf(hash), end = at + BUCKET; at < end; at += 4) if ((load<u32>(at) & PRINT) == print) return at;
  return 0;
}

/** Returns false if it had that mark already. */
export function markMissed(ghost: usize): bool {
  const bits = load<u32>(ghost);
  store<u32>(ghost, bits | MISSED);
  return (bits & MISSED) == 0;
}

@inline
export function removeGhost(ghost: usize): void {
  store<u32>(ghost, 0);
}
