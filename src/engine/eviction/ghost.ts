/**
 * Ghosts: fingerprints of keys recently evicted from the small queue. A key that returns while it has a ghost goes
 * straight to the main queue. A bucket has 8 entries, each 16 bits of hash and a 16-bit timestamp that counts ghosts. A
 * ghost expires once the newer ghosts outnumber the live items, and that of a large key sooner (bands.ts).
 */
import { PAGE } from "../layout/memory";
import { allocateRun, free } from "../memory/heap";
import { State, state } from "../state";

const BUCKET: u32 = 32;
const WAYS: u32 = 8;
/** log2 of the number of ghosts per timestamp tick. */
const CLOCK_SHIFT: u32 = 6;
export const NO_GHOST: u32 = u32.MAX_VALUE;

/** Makes the table fit `items`; called when the queues have grown. Ghosts in the old table are forgotten. */
export function resizeGhosts(items: u32): void {
  const s = state();
  let buckets: u32 = PAGE / BUCKET;
  while (buckets * WAYS < items) buckets <<= 1;
  if (s.ghostTable != 0 && buckets <= s.ghostBuckets && buckets * 8 > s.ghostBuckets) return;
  const table = allocateRun(buckets * BUCKET, 0);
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
}

@inline
function bucketOf(s: State, hash: u64): usize {
  return s.ghostTable + (<u32>hash & (s.ghostBuckets - 1)) * BUCKET;
}

@inline
function printOf(hash: u64): u32 {
  return <u32>(hash >> 48) | 1;
}

@inline
function dateNow(s: State): u32 {
  return (s.ghostClock >> CLOCK_SHIFT) & 0xffff;
}

export function addGhost(hash: u64): void {
  const s = state();
  if (s.ghostTable == 0) return;
  s.ghostClock++;
  const now = dateNow(s);
  const bucket = bucketOf(s, hash);
  let oldest = bucket;
  let oldestAge: u32 = 0;
  for (let i: u32 = 0; i < WAYS; i++) {
    const at = bucket + (i << 2);
    const entry = load<u32>(at);
    if (entry == 0) {
      oldest = at;
      break;
    }
    const age = (now - (entry >> 16)) & 0xffff;
    if (age >= oldestAge) {
      oldest = at;
      oldestAge = age;
    }
  }
  store<u32>(oldest, printOf(hash) | (now << 16));
}

/** Removes the key's ghost. Returns how many ghosts are newer than that, or NO_GHOST. */
export function takeGhost(hash: u64): u32 {
  const s = state();
  if (s.ghostTable == 0) return NO_GHOST;
  const now = dateNow(s);
  const bucket = bucketOf(s, hash);
  const print = printOf(hash);
  for (let i: u32 = 0; i < WAYS; i++) {
    const at = bucket + (i << 2);
    const entry = load<u32>(at);
    if ((entry & 0xffff) == print) {
      store<u32>(at, 0);
      return ((now - (entry >> 16)) & 0xffff) << CLOCK_SHIFT;
    }
  }
  return NO_GHOST;
}
