/**
 * Lends searches the memory for their results, so that a large LIMIT evicts no key. Searches that run together share
 * slabs, which are free only when the last of them is done. So the pages are lent to all of them together.
 */
import { canEvict } from "../eviction/policy";
import { usedBytes } from "../eviction/usage";
import { PAGE } from "../layout/memory";
import { isGranted, sharePages } from "../memory/grant";
import { raiseLimits } from "../snapshot/allowance";
import { state } from "../state";
import { exempt, hasLoan, mostLent } from "../type/json/loan";
import { REPLYING, Search } from "./plan";

/** A search that keeps no more than these may use the margin, if others have all the memory that can be lent. */
const FEW_DOCUMENTS: u32 = 1000;

let pagesBefore: u32 = 0;
let bytesBefore: u64 = 0;
let lendable: u32 = 0;

/** With a log, the limit is the shard's capacity already, and only bytes count. */
@inline
function raisedPages(): u32 {
  return state().replicated != 0 ? 0 : lendable;
}

function borrowedPages(): u32 {
  return state().replicated != 0 ? state().exemptBytes / PAGE : state().searchPages;
}

/** Call before results are kept or freed, and `endBorrowing` after that. */
export function beginBorrowing(): void {
  pagesBefore = state().usedPages;
  bytesBefore = state().usedBytes;
  assert(!hasLoan());
  state().bytesBeforeLoan = max(<u32>bytesBefore, 1);
  lendable = mostLent() - min(borrowedPages(), mostLent());
  raiseLimits(raisedPages());
}

/**
 * Returns false if the search must fail. Even then its results cause no eviction: evicting a key that a search has
 * pinned may free nothing, and so all keys would go.
 */
export function endBorrowing(search: Search): bool {
  const s = state();
  raiseLimits(-raisedPages());
  let pages = s.replicated != 0 ? 0 : max(<i32>(s.usedPages - pagesBefore), -<i32>s.searchPages);
  let bytes = max(<i64>(s.usedBytes - bytesBefore), -<i64>search.exemptBytes);
  // A reply's blocks are freed elsewhere, so their sum needs a bound of its own.
  if (search.phase == REPLYING) {
    pages = min(pages, <i32>lendable);
    bytes = min(bytes, <i64>lendable * PAGE);
  }
  // In this order, the acceptor's thread sees too little in use for a moment, rather than too much.
  if (bytes < 0) s.bytesBeforeLoan = 0;
  exempt(pages, <i32>bytes);
  s.bytesBeforeLoan = 0;
  s.searchPages += pages;
  search.exemptBytes += <u32>bytes;
  s.borrowingSearches += <u32>!search.isBorrowing;
  search.isBorrowing = true;
  const hasGrown = s.replicated != 0 ? bytes > 0 : pages > 0;
  const most = mostLent() + (search.heapCount <= FEW_DOCUMENTS ? s.marginPages : 0);
  return !hasGrown || borrowedPages() <= most || hasFreePages(borrowedPages() - most);
}

/** Whether the data leaves this much of `maxmemory` unused. With a log, a store without eviction is not held to that. */
function hasFreePages(pages: u32): bool {
  if (state().replicated == 0) return isGranted(state().usedPages + pages, 0);
  return !canEvict() || usedBytes() / PAGE + pages <= sharePages();
}

/** Call after the search's last `endBorrowing`. Each search repays its own bytes, and the last one all pages. */
export function repay(search: Search): void {
  const s = state();
  s.borrowingSearches--;
  const pages = s.borrowingSearches == 0 ? s.searchPages : 0;
  exempt(-pages, -search.exemptBytes);
  s.searchPages -= pages;
}
