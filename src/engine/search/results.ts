/**
 * The best documents so far. Each has pinned its value, so a reply shows it as it was when it matched, whatever has
 * happened to its key since.
 */
import { copyLong } from "../base/bytes";
import { EMPTY_SPAN, Span, span, spanData, spanLength } from "../base/span";
import { now } from "../command/context";
import { pinDict } from "../dict/version";
import { OUT_OF_MEMORY } from "../generated/texts";
import { SCRATCH_DIGITS } from "../layout/memory";
import {
  ABSENT, FIELD_NUMERIC, FOUND_NUMBERS_SIZE, ORDER_FIELD, PLAN_DESCENDS, PLAN_FINDS_FAILED, PLAN_RETURNS_ALL,
  PROBES_MAX, SORT_TEXT_MAX,
} from "../layout/search";
import { allocateWork, free } from "../memory/heap";
import { releaseIdle } from "../memory/slab";
import { compareTails } from "../tree/search";
import { pinTrees } from "../tree/version";
import { failure } from "../type/json/work";
import { freeVersion } from "../value/any-version";
import { dictOf, treesOf } from "../value/value";
import { fieldBytes, sortTextOf } from "./content";
import { addEffort } from "./effort";
import { itemOf, targetAt } from "./nearest";
import { hasPlanFlag, indexOf, probeCount, Search } from "./plan";
import { keyOfRow } from "./rows";
import { fieldAt } from "./schema";
import { TEXT_SCRATCH_END } from "./text";

/** It begins with the numbers of its reply. Followed in memory by its key and text. */
@unmanaged
export class Found {
  rank: f64;
  number: f64;
  distances: v128;
  score: f64;
  key: Span;
  /** EMPTY_SPAN if there is none. */
  text: Span;
  /** When it matched, for the fields that expire. */
  time: i64;
  /** A version of a Dict or a TreeValue, or 0. */
  pinned: usize;
}

/** The document that is being offered, beyond its folded sort text. */
const OFFERED: usize = TEXT_SCRATCH_END + 2 * SORT_TEXT_MAX;
const FIRST_CAPACITY: u32 = 16;

@inline
export function foundAt(search: Search, i: u32): Found {
  return load<Found>(search.heap + (i << 2));
}

@inline
function setFound(search: Search, i: u32, found: Found): void {
  store<Found>(search.heap + (i << 2), found);
}

export function returnsContent(search: Search): bool {
  return hasPlanFlag(search, PLAN_RETURNS_ALL) || spanLength(search.plan.returned) != 0;
}

/** Whether `a` comes after `b` in the plan's order. */
function isWorse(search: Search, a: Found, b: Found): bool {
  const byField = search.plan.order == ORDER_FIELD;
  const first = byField ? a.number : a.rank;
  const second = byField ? b.number : b.rank;
  const lacksFirst = isNaN(first) && !(byField && a.text != EMPTY_SPAN);
  const lacksSecond = isNaN(second) && !(byField && b.text != EMPTY_SPAN);
  addEffort(20);
  if (lacksFirst != lacksSecond) return lacksFirst;
  const hasTexts = byField && a.text != EMPTY_SPAN;
  const order = hasTexts ? compareTails(a.text, b.text) : <i32>(first > second) - <i32>(first < second);
  return order == 0 ? compareTails(a.key, b.key) > 0 : order > 0 != hasPlanFlag(search, PLAN_DESCENDS);
}

/** Returns false if out of memory. */
function readSortValue(search: Search, found: Found): bool {
  const number = search.plan.sortField;
  if (number == ABSENT) return true;
  const schema = indexOf(search).schema;
  if (fieldAt(schema, number).kind != FIELD_NUMERIC) {
    found.text = sortTextOf(schema, fieldAt(schema, number), itemOf(search), now);
    return failure != OUT_OF_MEMORY;
  }
  const numbers = fieldBytes(schema, search.content, number);
  if (spanLength(numbers) != 0) found.number = load<f64>(spanData(numbers));
  return true;
}

/** Keeps the row that is being tested if it is among the best so far. Returns false if out of memory. */
export function offer(search: Search, rank: f64, score: f64): bool {
  if (OFFERED + offsetof<Found>() > SCRATCH_DIGITS) ERROR("The offered document exceeds SCRATCH_TEXT.");
  if (offsetof<Found>("key") != FOUND_NUMBERS_SIZE) ERROR("The numbers of Found differ from those of the reply.");
  const plan = search.plan;
  if (plan.keep == 0) return true;
  const offered = changetype<Found>(OFFERED);
  offered.rank = rank;
  offered.score = score;
  offered.number = hasPlanFlag(search, PLAN_FINDS_FAILED) ? search.content.failure : NaN;
  offered.key = keyOfRow(search.row);
  offered.text = EMPTY_SPAN;
  if (plan.order == ORDER_FIELD && !readSortValue(search, offered)) return false;
  if (search.heapCount == plan.keep) {
    if (isWorse(search, offered, foundAt(search, 0))) return true;
    freeFound(takeWorst(search));
  }
  if (plan.order != ORDER_FIELD && !readSortValue(search, offered)) return false;
  if (search.heapCount == search.heapCapacity && !growHeap(search)) return false;
  const found = copyOffered(search, offered);
  if (found == null) return false;
  let hole = search.heapCount++;
  for (; hole != 0 && isWorse(search, found, foundAt(search, (hole - 1) >> 1)); hole = (hole - 1) >> 1) {
    setFound(search, hole, foundAt(search, (hole - 1) >> 1));
  }
  setFound(search, hole, found);
  if (!returnsContent(search)) return true;
  const item = itemOf(search);
  found.pinned = search.isJson ? changetype<usize>(pinTrees(treesOf(item))) : changetype<usize>(pinDict(dictOf(item)));
  return found.pinned != 0;
}

function copyOffered(search: Search, offered: Found): Found | null {
  const keyBytes = spanLength(offered.key);
  const textBytes = spanLength(offered.text);
  const block = allocateWork(<u32>offsetof<Found>() + keyBytes + textBytes);
  if (block == 0) return null;
  const found = changetype<Found>(block);
  const key = block + offsetof<Found>();
  found.rank = offered.rank;
  found.score = offered.score;
  found.number = offered.number;
  for (let i: u32 = 0; i < PROBES_MAX; i++) {
    const distance: f32 = i < probeCount(search) ? targetAt(search, i).distance : NaN;
    store<f32>(block + (i << 2), distance, offsetof<Found>("distances"));
  }
  copyLong(key, spanData(offered.key), keyBytes);
  copyLong(key + keyBytes, spanData(offered.text), textBytes);
  found.key = span(key, keyBytes);
  found.text = offered.text == EMPTY_SPAN ? EMPTY_SPAN : span(key + keyBytes, textBytes);
  found.time = now;
  found.pinned = 0;
  addEffort(300);
  return found;
}

function growHeap(search: Search): bool {
  const capacity = max(2 * search.heapCapacity, FIRST_CAPACITY);
  const heap = allocateWork(capacity << 2);
  if (heap == 0) return false;
  copyLong(heap, search.heap, search.heapCount << 2);
  if (search.heap != 0) free(search.heap);
  search.heap = heap;
  search.heapCapacity = capacity;
  return true;
}

/** There must be a document. */
export function takeWorst(search: Search): Found {
  const worst = foundAt(search, 0);
  const count = --search.heapCount;
  const moved = foundAt(search, count);
  let hole: u32 = 0;
  for (let child: u32 = 1; child < count; child = 2 * hole + 1) {
    if (child + 1 < count && isWorse(search, foundAt(search, child + 1), foundAt(search, child))) child++;
    if (!isWorse(search, foundAt(search, child), moved)) break;
    setFound(search, hole, foundAt(search, child));
    hole = child;
  }
  setFound(search, hole, moved);
  return worst;
}

export function freeFound(found: Found): void {
  freeVersion(found.pinned);
  free(changetype<usize>(found));
}

export function freeResults(search: Search): void {
  while (search.heapCount != 0) freeFound(foundAt(search, --search.heapCount));
  if (search.heap != 0) free(search.heap);
  if (search.open != 0) freeFound(changetype<Found>(search.open));
  // Each size of the heap has left an empty slab, for which keys would be evicted.
  if (search.heapCapacity > FIRST_CAPACITY) releaseIdle();
}
