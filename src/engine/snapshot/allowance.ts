/**
 * The memory of a snapshot. The shard's limits are raised by it, so it causes no evictions or refusals.
 *
 * Reference counts do not show which nodes only the snapshot keeps alive. The estimate is: bytes of nodes allocated
 * minus bytes that items account for, both since the cut, and at most the size of the pinned nodes. Drafts, garbage and
 * renamed keys make it too high.
 */
import { MIB, PAGE, PAGE_SHIFT } from "../layout/memory";
import { state } from "../state";

/** Copies of nodes may begin a slab in every size class, and a slab's tail is unused. */
const NEW_SLABS_PAGES: u32 = 512;
const SLAB_WASTE_SHARE: u32 = 16;
/** With this many pages in use, the address space is nearly spent. A snapshot may then take only CROWDED_BYTES. */
const CROWDED_PAGES: u32 = 3840 * (MIB / PAGE);
const CROWDED_BYTES: u32 = 64 * MIB;

export function raiseLimits(pages: i32): void {
  const s = state();
  s.snapshotPages += pages;
  s.limitPages += pages;
  s.targetPages += pages;
}

/** Call when the walk's pins have become a blob's only references; with a negative number when it is freed. */
export function countOrphan(bytes: i32): void {
  const s = state();
  const pages = s.orphanBytes >> PAGE_SHIFT;
  s.orphanBytes += bytes;
  raiseLimits((s.orphanBytes >> PAGE_SHIFT) - pages);
  updatePeak();
}

/** Call when nodes are allocated or an item gives some up; with a negative number for the opposite. */
@inline
export function countUnowned(bytes: i64): void {
  if ((state().snapshotNumber | state().keptNodePages) != 0) addUnowned(bytes);
}

function addUnowned(bytes: i64): void {
  const s = state();
  s.unownedBytes += bytes;
  const kept = keptNodeBytes();
  if (kept == 0 || s.snapshotNumber == 0) return;
  updatePeak();
  // Freed nodes leave holes in slabs that cannot be compacted yet, so the limits stay up until the end (walk.ts).
  const pages = kept / PAGE + kept / PAGE / SLAB_WASTE_SHARE + NEW_SLABS_PAGES;
  if (pages > s.keptNodePages) setKeptNodePages(pages);
}

export function setKeptNodePages(pages: u32): void {
  raiseLimits(pages - state().keptNodePages);
  state().keptNodePages = pages;
}

function keptNodeBytes(): u32 {
  const s = state();
  return <u32>max<i64>(0, min(min(s.unownedBytes, s.pinnedBytes), <i64>s.usedBytes));
}

/** Extra memory that the snapshot uses now. */
export function snapshotBytes(): u32 {
  return state().chunkBytes + state().keptBytes + state().orphanBytes + keptNodeBytes();
}

export function updatePeak(): void {
  state().chunkPeak = max(state().chunkPeak, snapshotBytes());
}

/** Whether chunks, blobs or nodes may take this many bytes. Each of the three has the limit to itself. */
export function isAllowed(bytes: u32): bool {
  return bytes <= state().chunkLimit || state().usedPages < state().snapshotCeiling;
}

/** Whether the snapshot must be aborted for what writes have added. One value of any size is allowed. */
export function hasOutgrown(): bool {
  const kept = keptNodeBytes();
  if (state().usedPages > CROWDED_PAGES && state().chunkBytes + kept > CROWDED_BYTES) return true;
  return !isAllowed(kept - min(kept, state().largestPinned));
}
