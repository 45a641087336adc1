/**
 * Loading may exceed the memory limit a little when nothing can be evicted. The same data takes slightly more or less
 * space under another hash key or order of insertion, and a full server must be able to load its own file.
 *
 * A shard that compresses exceeds the limit before it evicts. Its values arrive in plain form, and so need more memory
 * than they keep.
 */
import { command } from "../command/context";
import { hasWork } from "../compression/candidates";
import { compressInstead, lendToBacklog, setCompressesEveryPool } from "../compression/schedule";
import { savedBytes } from "../compression/value";
import { makeSpace } from "../eviction/reclaim";
import { LOAD } from "../generated/commands";
import { MIB, PAGE } from "../layout/memory";
import { compactOne } from "../memory/compact";
import { sharePages } from "../memory/grant";
import { canAllocate } from "../memory/heap";
import { marginPages } from "../memory/margin";
import { gapPages } from "../memory/pages";
import { SLAB_PAGES, SLAB_SIZE } from "../memory/slab";
import { state } from "../state";
import { raiseLimits } from "./allowance";

/** The most is this many pages, plus 1/OVERDRAFT_SHARE of those in use. */
const OVERDRAFT_PAGES: u32 = 256;
const OVERDRAFT_SHARE: u32 = 16;
/** Compression at the end of a load goes on until 1/HEADROOM_SHARE of the shard's share is free. A step has this input. */
const HEADROOM_SHARE: u32 = 16;
const STEP_BYTES: u32 = MIB;

/** `makeSpace` for loading. */
export function makeLoadSpace(size: u32): bool {
  const s = state();
  if (s.isCompressing && s.compressedValues != 0 && s.replicated == 0 && command == LOAD) overdrawEarly(size);
  while (!makeSpace(size)) {
    // Another shard compresses only once it runs out itself, so one that has begun may borrow what it has saved.
    const borrowed: u32 = s.compressesEveryPool && s.sharesBudget ? min(<u32>(savedBytes() / PAGE), sharePages()) : 0;
    if (s.overdraftPages >= allowedPages() + borrowed) {
      if (command == LOAD && setCompressesEveryPool(true)) continue;
      return false;
    }
    overdraw();
  }
  return true;
}

function allowedPages(): u32 {
  return OVERDRAFT_PAGES + state().usedPages / OVERDRAFT_SHARE;
}

function overdraw(): void {
  state().overdraftPages += SLAB_PAGES;
  raiseLimits(SLAB_PAGES);
}

function overdrawEarly(size: u32): void {
  const s = state();
  // It does not wait until this shard runs out, because others would evict for a shared budget before that.
  while (s.overdraftPages < allowedPages()) overdraw();
  // Plain values leave free runs that are too short for a slab, and the limit bounds the heap's length too.
  while (s.overdraftPages < allowedPages() + min(gapPages(), marginPages()) && !canAllocate(size)) overdraw();
}

/** Whether this load has run out of memory without compression. It may be called without the shard's lock. */
export function compressesToLoad(): bool {
  return state().compressesEveryPool;
}

/**
 * For all shards, if one has had to compress. Another may have taken most of the budget for plain values, which would
 * leave the server above its limit. Returns whether another step is needed.
 */
export function compressToShare(): bool {
  setCompressesEveryPool(true);
  const pages = sharePages() - sharePages() / HEADROOM_SHARE;
  for (let done: u32 = 0; state().usedPages > pages; ) {
    if (done >= STEP_BYTES) return true;
    const work = compactOne() ? SLAB_SIZE : compressInstead(false, true);
    if (work == 0) break;
    done += work;
  }
  return false;
}

/** Restores the limits, once the last values are compressed. A shard above them then evicts, or refuses writes. */
export function endOverdraft(): void {
  const pages = state().overdraftPages;
  state().overdraftPages = 0;
  raiseLimits(-pages);
  setCompressesEveryPool(false);
  if (state().isCompressing && hasWork()) lendToBacklog(pages);
}
