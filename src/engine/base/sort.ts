/**
 * Sorts any number of entries in steps: add them all, then take them in ascending order. Each call makes O(log n)
 * comparisons, so a job can stop between any two, and pays only for the entries that it takes.
 *
 * Entries are inserted into short sorted runs, which a binary heap merges. This needs 16 bytes per entry, in small
 * blocks that are freed as they are used up.
 */
import { allocateWork, free } from "../memory/heap";
import { moveBytes } from "./bytes";

/** Orders the values of two entries with equal keys: negative if `a` comes first. After 0, the lower value does. */
export type TieBreak = (a: u64, b: u64) => i32;

export function leaveTie(_: u64, __: u64): i32 {
  return 0;
}

const RUN_ENTRIES: u32 = 256;
/** An Entry and a Run have 16 bytes each. */
const SIZE_SHIFT: u32 = 4;
const FIRST_HEAP_CAPACITY: u32 = 8;
const RUNS_FREED_PER_STEP: u32 = 1024;

@unmanaged
class Entry {
  key: u64;
  value: u64;
}

@unmanaged
class Run {
  /** The key of the entry `next`, so that most comparisons stay within the heap. */
  key: u64;
  entries: usize;
  next: u16;
  end: u16;
}

@unmanaged
export class Sorter {
  /** The entry that was taken last. */
  key: u64;
  value: u64;
  /** Entries added and not yet taken. */
  count: u32;
  tieBreak: usize;
  /** Runs 1 to `runs`. Run 0 is temporary space. While `isFilling`, the last run is not in heap order. */
  heap: usize;
  runs: u32;
  capacity: u32;
  isFilling: bool;
}

/** Null if out of memory. */
export function newSorter(tieBreak: TieBreak): Sorter | null {
  const block = allocateWork(<u32>offsetof<Sorter>());
  if (block == 0) return null;
  memory.fill(block, 0, offsetof<Sorter>());
  const sorter = changetype<Sorter>(block);
  sorter.tieBreak = changetype<usize>(tieBreak);
  return sorter;
}

/** Discards as many entries as one step may. Returns whether the sorter is empty. */
export function drainSorter(sorter: Sorter): bool {
  for (let i: u32 = 0; i < RUNS_FREED_PER_STEP && sorter.runs != 0; i++) {
    const run = runAt(sorter, sorter.runs--);
    sorter.count -= run.end - run.next;
    free(run.entries);
  }
  sorter.isFilling = false;
  return sorter.runs == 0;
}

export function freeSorter(sorter: Sorter | null): void {
  if (sorter == null) return;
  while (sorter.runs != 0) drainSorter(sorter);
  if (sorter.heap != 0) free(sorter.heap);
  free(changetype<usize>(sorter));
}

/** Returns false if out of memory. It may use the reserve, so call `makeSpace` in every step. */
export function addToSorter(sorter: Sorter, key: u64, value: u64): bool {
  if (!sorter.isFilling && !beginRun(sorter)) return false;
  const run = runAt(sorter, sorter.runs);
  const end: u32 = run.end;
  let low: u32 = 0;
  // Try the end first, as the input is often in order.
  for (let high = end, probe = end - 1; low < high; probe = (low + high) >> 1) {
    const other = entryAt(run, probe);
    const isBefore = key == other.key ? winsTie(sorter, value, other.value) : key < other.key;
    high = select(probe, high, isBefore);
    low = select(low, probe + 1, isBefore);
  }
  const entry = entryAt(run, low);
  moveBytes(changetype<usize>(entryAt(run, low + 1)), changetype<usize>(entry), (end - low) << SIZE_SHIFT);
  entry.key = key;
  entry.value = value;
  sorter.count++;
  if (<u32>++run.end == RUN_ENTRIES) endRun(sorter);
  return true;
}

/** Moves the smallest entry to `sorter.key` and `sorter.value`. There must be one. */
export function takeSmallest(sorter: Sorter): void {
  if (sorter.isFilling) endRun(sorter);
  const moved = runAt(sorter, 0);
  copyRun(moved, runAt(sorter, 1));
  sorter.key = moved.key;
  sorter.value = entryAt(moved, moved.next).value;
  sorter.count--;
  if (++moved.next == moved.end) {
    free(moved.entries);
    copyRun(moved, runAt(sorter, sorter.runs--));
  } else {
    moved.key = entryAt(moved, moved.next).key;
  }
  let hole: u32 = 1;
  for (let child: u32 = 2; child <= sorter.runs; child = hole << 1) {
    if (child < sorter.runs) child += <u32>precedes(sorter, runAt(sorter, child + 1), runAt(sorter, child));
    if (!precedes(sorter, runAt(sorter, child), moved)) break;
    copyRun(runAt(sorter, hole), runAt(sorter, child));
    hole = child;
  }
  copyRun(runAt(sorter, hole), moved);
}

function beginRun(sorter: Sorter): bool {
  if (sorter.runs + 1 >= sorter.capacity && !growHeap(sorter)) return false;
  const entries = allocateWork(RUN_ENTRIES << SIZE_SHIFT);
  if (entries == 0) return false;
  const run = runAt(sorter, ++sorter.runs);
  run.entries = entries;
  run.next = 0;
  run.end = 0;
  sorter.isFilling = true;
  return true;
}

function growHeap(sorter: Sorter): bool {
  const capacity = max(sorter.capacity * 2, FIRST_HEAP_CAPACITY);
  const heap = allocateWork(capacity << SIZE_SHIFT);
  if (heap == 0) return false;
  if (sorter.heap != 0) {
    memory.copy(heap, sorter.heap, sorter.capacity << SIZE_SHIFT);
    free(sorter.heap);
  }
  sorter.heap = heap;
  sorter.capacity = capacity;
  return true;
}

function endRun(sorter: Sorter): void {
  sorter.isFilling = false;
  const moved = runAt(sorter, 0);
  let hole = sorter.runs;
  copyRun(moved, runAt(sorter, hole));
  moved.key = entryAt(moved, 0).key;
  for (; hole > 1 && precedes(sorter, moved, runAt(sorter, hole >> 1)); hole >>= 1) {
    copyRun(runAt(sorter, hole), runAt(sorter, hole >> 1));
  }
  copyRun(runAt(sorter, hole), moved);
}

@inline
function precedes(sorter: Sorter, a: Run, b: Run): bool {
  return a.key == b.key ? winsTie(sorter, entryAt(a, a.next).value, entryAt(b, b.next).value) : a.key < b.key;
}

function winsTie(sorter: Sorter, a: u64, b: u64): bool {
  const order = changetype<TieBreak>(sorter.tieBreak)(a, b);
  return order == 0 ? a < b : order < 0;
}

@inline
function runAt(sorter: Sorter, i: u32): Run {
  return changetype<Run>(sorter.heap + (i << SIZE_SHIFT));
}

@inline
function entryAt(run: Run, i: u32): Entry {
  return changetype<Entry>(run.entries + (i << SIZE_SHIFT));
}

@inline
function copyRun(to: Run, from: Run): void {
  v128.store(changetype<usize>(to), v128.load(changetype<usize>(from)));
}
