/**
 * The page allocator: runs of 4 KiB pages. Free runs are kept in two-level segregated lists (TLSF: Masmano et al.,
 * 2004, in units of pages). A freed run merges with its free neighbours.
 *
 *   entry of a page, 16 bytes at PAGES + page * 16
 *     word 0   bits 0-3 kind, bits 4-31 number
 *     FREE       first page of a free run     number = pages   word 1, 2 = previous, next run in its list
 *     FREE_END   last page of a free run      number = pages
 *     RUN        first page of a run in use   number = pages   words 1-3 belong to the user of the run
 *     SLAB       any page of a slab           see memory/slab.ts
 *
 * No page beyond the limit and the caller's allowance (margin.ts) is allocated, and pages never allocated are never
 * touched. A shard that shares a budget first tries to have its limit raised (grant.ts).
 */
import { SHARD_MAX_PAGES } from "../layout/budget";
import { PAGE_ENTRY, PAGE_SHIFT, PAGES } from "../layout/memory";
import { KIND_FREE, KIND_FREE_END, KIND_MASK, KIND_NONE, KIND_RUN, KIND_SLAB } from "../layout/page";
import { RUN_BIN_COUNT, RUN_BINS, RUN_BITMAP, state } from "../state";
import { FIRST_PAGE, hasHeadroom, lastPage, lastPossiblePage, mayExtendTo } from "./commit";
import { ALL_PAGES, isGranted, mostPages, pagesOverLimit, UNIT_MAX_PAGES } from "./grant";
import { marginPages, pagesOfAllowance } from "./margin";
import { touchPages } from "./resident";

export { KIND_MASK, KIND_RUN, KIND_SLAB };

const EXACT_BINS: u32 = 64;
/** Compaction yields runs of a slab's length. Longer ones it yields only by chance. */
const SHORT_RUN_MAX: u32 = 8;

@inline
export function entryOf(page: u32): usize {
  return PAGES + page * PAGE_ENTRY;
}

@inline
export function pageOf(address: usize): u32 {
  return address >> PAGE_SHIFT;
}

@inline
export function addressOf(page: u32): usize {
  return <usize>page << PAGE_SHIFT;
}

@inline
export function kindOf(page: u32): u32 {
  return load<u32>(entryOf(page)) & KIND_MASK;
}

@inline
export function numberOf(page: u32): u32 {
  return load<u32>(entryOf(page)) >> 4;
}

/**
 * Call before resetting a used memory. Allocation writes only a run's first entry, so an old FREE_END inside a new run
 * would make `freePages` merge pages that are in use.
 */
export function clearPageTable(): void {
  memory.fill(PAGES, 0, min(state().topPage, lastPage()) * PAGE_ENTRY);
}

export function initPages(limitPages: u32, reservePages: u32): void {
  const s = state();
  s.topPage = FIRST_PAGE;
  s.usedPages = 0;
  s.usedBytes = 0;
  s.limitPages = limitPages;
  s.targetPages = limitPages;
  s.reservePages = reservePages;
}

/** Whether the limit and the reserve together allow `count` more pages. */
@inline
export function fitsWithReserve(count: u32): bool {
  const s = state();
  return s.usedPages + count <= s.reservePages || isGranted(s.usedPages + count - s.reservePages, 1);
}

/** Whether `count` more pages may be in use. */
@inline
function mayUse(count: u32, extra: u32): bool {
  const s = state();
  const pages = s.usedPages + count;
  // The reserve begins above a unit's overdraft, or reads and deletions would fail after it.
  return isGranted(pages, count) || (extra != 0 && pages <= s.limitPages + max(s.unitPages, s.excessPages) + extra);
}

/** Whether the heap may grow up to the page `top`, for a run of `count`. Its free runs count too: they are resident. */
function mayGrow(top: u32, count: u32, extra: u32): bool {
  return top <= lastPossiblePage() && isWithinLimits(top, count, extra) && mayExtendTo(top, extra != 0);
}

function isWithinLimits(top: u32, count: u32, extra: u32): bool {
  const s = state();
  const heap = top - FIRST_PAGE;
  const least = min(extra, s.reservePages);
  if (s.unitPages != 0) return heap <= max(UNIT_MAX_PAGES, mostPages()) + least || s.unitPages == ALL_PAGES;
  // The end of the address space is left to a unit's journal.
  const margin = heap <= SHARD_MAX_PAGES ? marginPages() : 0;
  // A shard that has given pages to others has a heap far larger than its limit. Work in progress must not fail there.
  if (extra != 0) return heap <= mostPages() + s.excessPages + margin + min(extra, least + margin);
  const gaps = count <= SHORT_RUN_MAX || margin == 0 ? 0 : min(margin, margin / s.shards + count);
  return isGranted(heap - min(heap, gaps), count);
}

/** By how much the pages in use, or the heap's length, exceed what they may be. */
export function pagesBeyondLimits(): u32 {
  const heap = state().topPage - FIRST_PAGE;
  return max(pagesOverLimit(), heap - min(heap, mostPages()));
}

/** The free pages within the heap. */
export function gapPages(): u32 {
  const heap = state().topPage - FIRST_PAGE;
  return heap - min(heap, state().usedPages);
}

/** Where a run begins for which the heap grows: at the free run that ends the heap, if there is one. */
function tailPage(): u32 {
  const top = state().topPage;
  const kind = top == FIRST_PAGE ? KIND_NONE : kindOf(top - 1);
  return kind == KIND_FREE || kind == KIND_FREE_END ? top - numberOf(top - 1) : top;
}

/** Ends the heap before its last run, if that is free. A copy of the memory can then be shorter. */
export function trimHeap(): void {
  const s = state();
  const tail = tailPage();
  if (tail != s.topPage) unlink(tail, s.topPage - tail);
  s.topPage = tail;
}

/** Allocates `count` contiguous pages, within the limit plus `allowance` pages or FOR_WORK. Returns 0 on failure. */
export function allocatePages(count: u32, allowance: u32): usize {
  const s = state();
  const extra = pagesOfAllowance(allowance);
  if (!mayUse(count, extra)) return 0;
  let page = findFree(count);
  if (page == 0) {
    page = tailPage();
    if (!mayGrow(page + count, count, extra)) return 0;
  }
  if (page != s.topPage) takeFrom(page, count);
  s.topPage = max(s.topPage, page + count);
  s.usedPages += count;
  touchPages(page, count);
  store<u32>(entryOf(page), KIND_RUN | (count << 4));
  return addressOf(page);
}

export function freePages(address: usize): void {
  let page = pageOf(address);
  assert(kindOf(page) == KIND_RUN);
  let count = numberOf(page);
  const s = state();
  s.usedPages -= count;
  store<u32>(entryOf(page), KIND_NONE);

  const next = page + count;
  if (next < s.topPage && kindOf(next) == KIND_FREE) {
    const more = numberOf(next);
    unlink(next, more);
    count += more;
  }
  if (page > FIRST_PAGE) {
    const before = load<u32>(entryOf(page - 1));
    const kind = before & KIND_MASK;
    if (kind == KIND_FREE || kind == KIND_FREE_END) {
      const more = before >> 4;
      page -= more;
      unlink(page, more);
      count += more;
    }
  }
  link(page, count);
}

/** Grows a run in place if the pages after it are free. */
export function extendPages(address: usize, count: u32): bool {
  const page = pageOf(address);
  const old = numberOf(page);
  const more = count - old;
  const s = state();
  if (!mayUse(more, s.reservePages)) return false;
  const next = page + old;
  if (next == s.topPage) {
    if (!mayGrow(next + more, more, s.reservePages)) return false;
    s.topPage += more;
  } else {
    if (kindOf(next) != KIND_FREE || numberOf(next) < more) return false;
    takeFrom(next, more);
  }
  s.usedPages += more;
  touchPages(next, more);
  store<u32>(entryOf(page), KIND_RUN | (count << 4));
  return true;
}

/** Whether `count` contiguous pages can be allocated within the limit. */
@inline
export function hasPages(count: u32): bool {
  const s = state();
  const top = s.topPage + count;
  // Far from the limit, which is usual, the top of the heap alone has them.
  return (s.unitPages == 0 && hasHeadroom(top) && top - FIRST_PAGE <= s.limitPages) || hasPagesNearLimit(count);
}

function hasPagesNearLimit(count: u32): bool {
  return mayUse(count, 0) && (findFree(count) != 0 || mayGrow(tailPage() + count, count, 0));
}

/** A lower bound on the most contiguous pages that are free. It follows no list, so it needs no ownership. */
export function longestFreeRun(): u32 {
  const s = state();
  const most = s.lacksHeadroom ? min(s.limitPages, lastPage() - FIRST_PAGE) : s.limitPages;
  const untouched = most - min(most, s.topPage - FIRST_PAGE);
  for (let index: i32 = RUN_BIN_COUNT / 64 - 1; index >= 0; index--) {
    const word = load<u64>(RUN_BITMAP + (index << 3));
    if (word == 0) continue;
    const bin = <u32>(index << 6) + 63 - <u32>clz<u64>(word);
    return max(untouched, bin < EXACT_BINS ? bin : (8 + (bin & 7)) << (3 + ((bin - EXACT_BINS) >> 3)));
  }
  return untouched;
}

/** Takes up to `count` pages from the start of a free run. */
function takeFrom(page: u32, count: u32): void {
  assert(kindOf(page) == KIND_FREE);
  const have = numberOf(page);
  unlink(page, have);
  if (have > count) link(page + count, have - count);
}

/** First page of a free run of at least `count` pages, 0 if none is found. */
function findFree(count: u32): u32 {
  let page: u32 = 0;
  if (count >= EXACT_BINS) {
    // The bin that the size itself falls into holds runs both smaller and larger: look at a few.
    page = load<u32>(RUN_BINS + binFloor(count) * 4);
    for (let i = 0; i < 8 && page != 0 && numberOf(page) < count; i++) page = load<u32>(entryOf(page), 8);
    if (page != 0 && numberOf(page) < count) page = 0;
  }
  if (page == 0) {
    const bin = firstBin(binCeil(count));
    if (bin >= RUN_BIN_COUNT) return 0;
    page = load<u32>(RUN_BINS + bin * 4);
  }
  return page;
}

function link(page: u32, count: u32): void {
  const bin = binFloor(count);
  const head = RUN_BINS + bin * 4;
  const next = load<u32>(head);
  const entry = entryOf(page);
  if (count > 1) store<u32>(entryOf(page + count - 1), KIND_FREE_END | (count << 4));
  store<u32>(entry, KIND_FREE | (count << 4));
  store<u32>(entry, 0, 4);
  store<u32>(entry, next, 8);
  if (next != 0) store<u32>(entryOf(next), page, 4);
  store<u32>(head, page);
  const word = RUN_BITMAP + ((bin >> 6) << 3);
  store<u64>(word, load<u64>(word) | ((<u64>1) << (bin & 63)));
}

function unlink(page: u32, count: u32): void {
  const bin = binFloor(count);
  const head = RUN_BINS + bin * 4;
  const entry = entryOf(page);
  const previous = load<u32>(entry, 4);
  const next = load<u32>(entry, 8);
  if (next != 0) store<u32>(entryOf(next), previous, 4);
  if (previous != 0) {
    store<u32>(entryOf(previous), next, 8);
  } else {
    store<u32>(head, next);
    if (next == 0) {
      const word = RUN_BITMAP + ((bin >> 6) << 3);
      store<u64>(word, load<u64>(word) & ~((<u64>1) << (bin & 63)));
    }
  }
  store<u32>(entry, KIND_NONE);
  if (count > 1) store<u32>(entryOf(page + count - 1), KIND_NONE);
}

function firstBin(from: u32): u32 {
  if (from >= RUN_BIN_COUNT) return RUN_BIN_COUNT;
  let index = from >> 6;
  let word = load<u64>(RUN_BITMAP + (index << 3)) & (~(<u64>0) << (from & 63));
  while (word == 0) {
    if (++index >= RUN_BIN_COUNT / 64) return RUN_BIN_COUNT;
    word = load<u64>(RUN_BITMAP + (index << 3));
  }
  return (index << 6) + <u32>ctz<u64>(word);
}

/** The bin for a run of `count` pages. It may also hold smaller runs. */
function binFloor(count: u32): u32 {
  if (count < EXACT_BINS) return count;
  const log = 31 - clz<u32>(count);
  return EXACT_BINS + (log - 6) * 8 + ((count >> (log - 3)) & 7);
}

/** First bin whose every run has `count` pages or more. */
function binCeil(count: u32): u32 {
  if (count < EXACT_BINS) return count;
  const log = 31 - clz<u32>(count);
  return binFloor(count + (1 << (log - 3)) - 1);
}
