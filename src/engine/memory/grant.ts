/**
 * Draws pages from the budget that the shards share (rings/budget.ts). `limitPages` is then what this shard has been
 * granted, plus its uncharged pages. Within a call of the engine it is never lowered for the budget, so space that
 * `makeSpace` has found stays available. Afterwards eviction/budget.ts returns what is unused.
 */
import { SHARD_MAX_PAGES } from "../layout/budget";
import { state } from "../state";

@external("env", "claimPages")
declare function claimPages(pages: u32, count: u32, usedAt: u32, now: u32): bool;

/** As an allowance beyond the limit: the whole address space. */
export const ALL_PAGES: u32 = 1 << 20;
/** The most pages during a unit. Even a shard at its capacity needs some overdraft. */
export const UNIT_MAX_PAGES: u32 = SHARD_MAX_PAGES + 1024;

/** Whether the limit is at least `pages`, or could be raised to that for a run of `count`. */
@inline
export function isGranted(pages: u32, count: u32): bool {
  return pages <= state().limitPages || isGrantedAbove(pages, count);
}

function isGrantedAbove(pages: u32, count: u32): bool {
  const s = state();
  if (s.sharesBudget && raiseLimit(pages, count)) return true;
  // A unit's overdraft (unit/unit.ts). The end of the address space is left to its journal and its rollback.
  return pages <= s.limitPages + s.unitPages && (pages <= UNIT_MAX_PAGES || s.unitPages == ALL_PAGES);
}

function raiseLimit(pages: u32, count: u32): bool {
  const s = state();
  if (pages > mostPages() + s.presizedPages) return false;
  // Other shards must not evict for a script that may be rolled back.
  if (s.journaling != 0 || s.unitPages == ALL_PAGES) count = 0;
  if (!claimPages(charged(pages), count, <u32>s.victimsUsedAt, nowSeconds())) return false;
  s.limitPages = pages;
  s.mustReport = true;
  return true;
}

/** The part of `pages` that counts against the budget. */
export function charged(pages: u32): u32 {
  return pages - min(pages, state().snapshotPages + state().presizedPages);
}

/** The highest limit that this shard can get. */
export function mostPages(): u32 {
  const s = state();
  return s.sharesBudget ? min(s.targetPages, SHARD_MAX_PAGES + s.snapshotPages) : s.limitPages;
}

/** This shard's part of `maxmemory` if the data is spread evenly. */
export function evenPages(): u32 {
  return state().targetPages / state().shards;
}

/** The same without the pages that are lent or raised for a snapshot. */
export function sharePages(): u32 {
  const s = state();
  return (s.targetPages - s.snapshotPages) / s.shards;
}

export function nowSeconds(): u32 {
  return <u32>(state().nowMs / 1000);
}

/** The pages in use beyond the limit. */
export function pagesOverLimit(): u32 {
  return state().usedPages - min(state().usedPages, state().limitPages);
}

/** The same for `excessPages`. A shard's grant from a shared budget may itself exceed a `maxmemory` that was lowered. */
export function pagesInExcess(): u32 {
  return max(pagesOverLimit(), state().usedPages - min(state().usedPages, mostPages()));
}
