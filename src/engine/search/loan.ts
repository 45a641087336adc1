/**
 * Lends searches the memory for their results, so that a large LIMIT evicts no key. Searches that run together share
 * slabs, which are free only when the last of them is done. So the pages are lent to all of them together.
 */
import { canEvict } from "../eviction/policy";
import { PAGE } from "../layout/memory";
import { isGranted } from "../memory/grant";
import { raiseLimits } from "../snapshot/allowance";
import { state } from "../state";
import { exempt, mostLent } from "../type/json/loan";
import { Search } from "./plan";

/** A search that keeps no more than these works even if others have all the memory that can be lent. */
const FEW_DOCUMENTS: u32 = 1000;

let pagesBefore: u32 = 0;
let bytesBefore: u64 = 0;
let lendable: u32 = 0;

/** With a log, the limit is the shard's capacity already, and only bytes count. */
@inline
function raisedPages(): u32 {
  return state().replicated != 0 ? 0 : lendable;
}

/** Call before results are kept or freed, and `endBorrowing` after that. */
export function beginBorrowing(): void {
  const s = state();
  pagesBefore = s.usedPages;
  bytesBefore = s.usedBytes;
  lendable = mostLent() - min(s.replicated != 0 ? <u32>(s.exemptBytes / PAGE) : s.searchPages, mostLent());
  raiseLimits(raisedPages());
}

/** Returns false if the search must fail. Evicting a key that it has pinned would free nothing, and so all would go. */
export function endBorrowing(search: Search): bool {
  const s = state();
  raiseLimits(-raisedPages());
  const growth = <i32>(s.usedPages - pagesBefore);
  const pages = max(min(growth, <i32>raisedPages()), -<i32>s.searchPages);
  const bytes = max(min(<i32>(s.usedBytes - bytesBefore), <i32>(lendable * PAGE)), -<i32>search.exemptBytes);
  exempt(pages, bytes);
  s.searchPages += pages;
  search.exemptBytes += bytes;
  s.borrowingSearches += <u32>!search.isBorrowing;
  search.isBorrowing = true;
  const exceedsLoan = s.replicated == 0 && growth > pages && search.heapCount > FEW_DOCUMENTS;
  return !(exceedsLoan && canEvict() && !isGranted(s.usedPages, 0));
}

/** Call after the search's last `endBorrowing`. Each search repays its own bytes, and the last one all pages. */
export function repay(search: Search): void {
  const s = state();
  s.borrowingSearches--;
  const pages = s.borrowingSearches == 0 ? s.searchPages : 0;
  exempt(-pages, -search.exemptBytes);
  s.searchPages -= pages;
}
