/**
 * Counts documents without testing them. That needs a *settled* index: its contents, counters and postings have nothing
 * of a key that was deleted or had expired when the search began.
 */
import { spanLength } from "../base/span";
import { isHiddenState, stateOfBin } from "../bins/table";
import { now } from "../command/context";
import { SLOT_BINS } from "../layout/bins";
import { PLAN_COUNTS_WORDS, PLAN_FINDS_FAILED, PLAN_IS_NEAREST, QUERY_ALL } from "../layout/search";
import { placeOfRank } from "../tree/cursor";
import { inlineAt } from "../tree/record";
import { addEffort, effort } from "./effort";
import { markRemoved } from "./follow";
import { finishUpdate } from "./indexer";
import { hasPlanFlag, indexOf, precedes, queryOf, Search } from "./plan";
import { rowOfPosting } from "./postings";
import { findExpired, rangeStart } from "./ranges";
import { CHANGED, countersOf, CURRENT, findDocument, Index, queueOf, REMOVED, rowAt, setStatus } from "./rows";
import { sweepIndexes } from "./sweep";

/** With more rows to remove, testing all rows is faster than waiting for that. */
const UNSETTLED_MAX: u32 = 1024;

export function isWantedBin(search: Search, bin: u32): bool {
  const bins = bin < 64 ? search.plan.lowBins : search.plan.highBins;
  return ((bins >> <u64>bin) & 1) != 0 && !isHiddenState(stateOfBin(bin));
}

/** Call before the search takes its number, so that it waits for the rows that this queues. */
export function beginSettling(search: Search): void {
  const index = indexOf(search);
  const countsAll = queryOf(search).kind == QUERY_ALL && !hasPlanFlag(search, PLAN_IS_NEAREST)
    && (search.plan.keep == 0 || spanLength(search.plan.leading) != 0);
  if (!countsAll && !hasPlanFlag(search, PLAN_COUNTS_WORDS)) return;
  const expired = findExpired(index);
  search.isSettled = expired + queueOf(index, REMOVED).length <= UNSETTLED_MAX;
  if (!search.isSettled) return;
  for (let i: u32 = 0, first = rangeStart; i < expired; i++) {
    markIfExpired(index, rowOfPosting(inlineAt(placeOfRank(index.numbers, first + i))));
  }
  // Its record may not have been added yet.
  const updated = index.changing.row;
  if (updated != null) markIfExpired(index, updated.id);
}

function markIfExpired(index: Index, id: u32): void {
  const row = rowAt(index, id);
  addEffort(100);
  if (row == null || row.status != CURRENT) return;
  const content = row.content;
  if (content == null || content.expiresAt > now) return;
  // A removal needs no memory.
  if (findDocument(index, row, now) == 0) markRemoved(index, row);
  else setStatus(index, row, CHANGED);
}

/** Call once the changed rows are current. Returns false if it is not done by `until`. */
export function settle(search: Search, until: u64): bool {
  const index = indexOf(search);
  while (search.isSettled) {
    const removed = queueOf(index, REMOVED).first;
    const isUpdating = index.changing.row != null || index.removing.row != null;
    if (!isUpdating && (removed == null || !precedes(removed, search))) break;
    if (effort >= until) return false;
    if (!isUpdating) sweepIndexes(until - effort);
    else if (!finishUpdate(index, until)) search.isSettled = false;
  }
  return true;
}

/** Adds up the counters of the wanted bins. Returns whether the other bins have no documents. */
export function addCounters(search: Search): bool {
  let hasOthers = false;
  for (let bin: u32 = 0; bin < SLOT_BINS; bin++) {
    const counters = countersOf(indexOf(search), bin);
    if (!isWantedBin(search, bin)) {
      hasOthers = hasOthers || counters.documents != 0;
      continue;
    }
    search.total += hasPlanFlag(search, PLAN_FINDS_FAILED) ? counters.failures : counters.documents;
    search.failures += counters.failures;
    search.length += counters.length;
  }
  search.isCounted = true;
  return !hasOthers;
}
