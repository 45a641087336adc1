/** Replaces a row's content, and frees removed rows and dropped indexes. Freeing needs no memory and moves no item. */
import { dropTable } from "../index/table";
import { countUnowned } from "../snapshot/allowance";
import { state } from "../state";
import { clearTree } from "../tree/version";
import { addCandidate } from "./candidates";
import { freeDirectory, releaseCell } from "./column";
import { Content } from "./content";
import { addEffort, effort, STEP_EFFORT } from "./effort";
import { firstSearch, nextSearch, precedes } from "./plan";
import { isComplete, updatePostings } from "./postings";
import {
  bytesOfPostings, CHANGED, countBytes, CURRENT, firstIndex, freeContent, freeIndex, freeRow, Index, nextIndex, queueOf,
  REMOVED, removeRow, RETIRED, Row, rowAt, setStatus, swapContent, Update,
} from "./rows";

/** An evicted key's rows are freed at once, up to this effort. */
const EVICTION_EFFORT: u64 = 1_000_000;

/** Makes the row current. Its postings follow in steps, so running searches must look at it regardless of them. */
export function beginUpdate(index: Index, update: Update, row: Row, content: Content | null): void {
  assert(update.row == null && index.changing.row != row && index.removing.row != row);
  setStatus(index, row, CURRENT);
  update.row = row;
  update.old = swapContent(index, row, content);
  update.field = 0;
  update.offset = 0;
  update.isAdding = update.hasLostWords = false;
  for (let search = firstSearch(index); search != null; search = nextSearch(search)) addCandidate(search, row.id);
  addEffort(300);
}

/** Returns false if out of memory. */
export function continueUpdate(index: Index, update: Update, until: u64): bool {
  if (!updatePostings(index, update, until)) return false;
  if (!isComplete(index, update)) return true;
  const row = changetype<Row>(update.row);
  freeContent(index, update.old);
  update.row = null;
  update.old = null;
  if (row.content != null || row.status != CURRENT) return true;
  setStatus(index, row, RETIRED);
  state().hasDeadRows = true;
  return true;
}

/** One step of freeing. Returns false if there is nothing to free. */
export function sweepIndexes(budget: u64 = STEP_EFFORT): bool {
  const s = state();
  if (!s.hasDeadRows) return false;
  const before = effort;
  const until = effort + budget;
  for (let index = firstIndex(); index != null && effort < until; index = nextIndex(index)) {
    const start = effort;
    while (effort < until && sweepRow(index, until));
    if (effort != start) countBytes(index);
  }
  while (s.droppedIndexes != 0 && effort < until) sweepDropped(changetype<Index>(s.droppedIndexes));
  s.hasDeadRows = effort >= until;
  return effort != before;
}

/** Call after an eviction, which would otherwise go on until the keys alone have made enough space. */
@inline
export function sweepEvicted(): void {
  if (state().hasDeadRows) sweepIndexes(EVICTION_EFFORT);
}

/** Returns false if there is nothing to do. */
function sweepRow(index: Index, until: u64): bool {
  const retired = queueOf(index, RETIRED).first;
  const oldest = firstSearch(index);
  const removed = queueOf(index, REMOVED).first;
  if (retired != null && (oldest == null || precedes(retired, oldest))) removeRow(index, retired);
  else if (index.removing.row != null) continueUpdate(index, index.removing, until);
  else if (removed == null) return false;
  else if (removed == index.changing.row) postpone(index, removed);
  else beginUpdate(index, index.removing, removed, null);
  addEffort(50);
  return true;
}

/** The running searches will not wait for the row, so they cannot trust the counters. */
function postpone(index: Index, removed: Row): void {
  setStatus(index, removed, CHANGED);
  for (let search = firstSearch(index); search != null; search = nextSearch(search)) search.isSettled = false;
}

/** Leaves an index that is in no list to be freed in steps. Its searches end. */
export function dropIndex(index: Index): void {
  const s = state();
  for (let search = firstSearch(index); search != null; search = nextSearch(search)) {
    search.isVoid = true;
    search.index = null;
  }
  s.indexBytes -= index.bytes;
  index.next = changetype<Index | null>(s.droppedIndexes);
  s.droppedIndexes = changetype<usize>(index);
  s.hasDeadRows = true;
  countUnowned(bytesOfPostings(index));
  clearTree(index.postings);
  clearTree(index.numbers);
}

/** Frees a row, or else the index, which is the first of the dropped ones. */
function sweepDropped(index: Index): void {
  addEffort(50);
  if (index.rowLimit != 0) {
    const row = rowAt(index, --index.rowLimit);
    if (row != null) freeRow(index, row);
    releaseCell(index.rows, index.rowLimit);
    return;
  }
  state().droppedIndexes = changetype<usize>(index.next);
  freeDirectory(index.rows);
  freeContent(index, index.changing.old);
  freeContent(index, index.removing.old);
  assert(index.rowBytes == 0);
  dropTable(index.table);
  freeIndex(index);
}
