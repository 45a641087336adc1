/**
 * Loading may exceed the memory limit a little when nothing can be evicted. The same data takes slightly more or less
 * space under another hash key or order of insertion, and a full server must be able to load its own file.
 */
import { command } from "../command/context";
import { setCompressesEveryPool } from "../compression/schedule";
import { savedBytes } from "../compression/value";
import { makeSpace } from "../eviction/reclaim";
import { LOAD } from "../generated/commands";
import { PAGE } from "../layout/memory";
import { sharePages } from "../memory/grant";
import { SLAB_PAGES } from "../memory/slab";
import { state } from "../state";
import { raiseLimits } from "./allowance";

/** The most is this many pages, plus 1/OVERDRAFT_SHARE of those in use. */
const OVERDRAFT_PAGES: u32 = 256;
const OVERDRAFT_SHARE: u32 = 16;

/** `makeSpace` for loading. */
export function makeLoadSpace(size: u32): bool {
  const s = state();
  while (!makeSpace(size)) {
    // Another shard compresses only once it runs out itself, so one that has begun may borrow what it has saved.
    const borrowed: u32 = s.compressesEveryPool && s.sharesBudget ? min(<u32>(savedBytes() / PAGE), sharePages()) : 0;
    if (s.overdraftPages >= OVERDRAFT_PAGES + s.usedPages / OVERDRAFT_SHARE + borrowed) {
      if (command == LOAD && setCompressesEveryPool(true)) continue;
      return false;
    }
    s.overdraftPages += SLAB_PAGES;
    raiseLimits(SLAB_PAGES);
  }
  return true;
}

/** Restores the limits. A shard above them then refuses writes that need memory. */
export function endOverdraft(): void {
  raiseLimits(-state().overdraftPages);
  state().overdraftPages = 0;
  setCompressesEveryPool(false);
}
