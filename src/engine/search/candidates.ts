/**
 * Finds the rows that may match a query, so that the scan can pass over the others. A conjunction takes them from its
 * rarest clause. Wildcards and fuzzy words read their whole range of postings, so they need no list of expansions.
 */
import { copyBytes } from "../base/bytes";
import { EMPTY_SPAN, equalSpans, span, spanData, spanLength } from "../base/span";
import { QUERY_AND, QUERY_NONE, QUERY_OR, QUERY_PHRASE, QUERY_PREFIX } from "../layout/search";
import { allocateWork, free } from "../memory/heap";
import { stepPlace } from "../tree/cursor";
import { inlineAt } from "../tree/record";
import { AFTER_PREFIX, AT_KEY, foundPlace, searchTree } from "../tree/search";
import { addEffort, effort, STEP_EFFORT } from "./effort";
import { childOf, Clause, fieldOfClause, indexOf, queryOf, Search } from "./plan";
import { CUT, ROW_BYTES, rowOfPosting, SEARCH_EFFORT, WHOLE } from "./postings";
import { findRange, hasRanges, rangeCount, rangeEnd, rangeKey, treeOfClause } from "./ranges";
import { Index } from "./rows";
import { fieldAt } from "./schema";
import { matchesTerm } from "./term-match";
import { endOfSpan } from "./text";

/** The bitmap is a directory of pages, which exist only if they have a candidate. */
const PAGE_SHIFT: u32 = 12;
const PAGE_ROWS: u32 = 1 << PAGE_SHIFT;
/** After this many postings of an unwanted term, a search of the tree for the next term is cheaper. */
const REPEATS_MAX: u32 = 16;

@inline
function pageCount(search: Search): u32 {
  return (search.rowLimit >> PAGE_SHIFT) + 1;
}

function allocateZeros(bytes: u32): usize {
  const block = allocateWork((bytes + 15) & ~15);
  if (block != 0) for (let i: u32 = 0; i < bytes; i += 16) v128.store(block + i, i64x2.splat(0));
  return block;
}

/** Without memory for the bitmap, now or later, all rows are candidates. */
export function beginCandidates(search: Search): void {
  search.rowLimit = indexOf(search).rowLimit;
  search.bitmap = allocateZeros(pageCount(search) << 2);
  search.scansAll = search.bitmap == 0;
}

export function freeCandidates(search: Search): void {
  if (search.bitmap == 0) return;
  for (let i: u32 = 0; i < pageCount(search); i++) {
    const page = load<u32>(search.bitmap + (i << 2));
    if (page != 0) free(page);
  }
  free(search.bitmap);
}

export function addCandidate(search: Search, id: u32): void {
  if (search.scansAll || id >= search.rowLimit) return;
  const entry = search.bitmap + ((id >> PAGE_SHIFT) << 2);
  if (load<u32>(entry) == 0) store<u32>(entry, <u32>allocateZeros(PAGE_ROWS >> 3));
  const byte = load<u32>(entry) + ((id & (PAGE_ROWS - 1)) >> 3);
  if (load<u32>(entry) == 0) search.scansAll = true;
  else store<u8>(byte, <u32>load<u8>(byte) | (1 << (id & 7)));
}

/** The first candidate from this row on, or else at least `rowLimit`. */
export function nextCandidate(search: Search, id: u32): u32 {
  while (id < search.rowLimit && !search.scansAll) {
    const page: usize = load<u32>(search.bitmap + ((id >> PAGE_SHIFT) << 2));
    const bits = page == 0 ? 0 : load<u64>(page + (((id & (PAGE_ROWS - 1)) >> 6) << 3)) >> <u64>(id & 63);
    if (bits != 0) return id + <u32>ctz(bits);
    id = (id | (page == 0 ? PAGE_ROWS - 1 : 63)) + 1;
  }
  return id;
}

/** Chooses the clauses whose postings give the candidates. */
export function chooseSources(search: Search): void {
  if (estimate(indexOf(search), queryOf(search), effort + 4 * STEP_EFFORT) == Infinity) search.scansAll = true;
  else listSources(search, queryOf(search));
}

/** About how many rows a clause's postings name; Infinity if it may match rows without any. After `until`, a guess. */
function estimate(index: Index, clause: Clause, until: u64): f64 {
  let rows: f64 = clause.kind == QUERY_AND ? Infinity : 0;
  if (clause.kind == QUERY_AND || clause.kind == QUERY_OR) {
    for (let i: u32 = 0; i < spanLength(clause.items); i++) {
      const own = estimate(index, childOf(clause, i), until);
      if (clause.kind == QUERY_AND && own < rows) clause.parameter = i;
      rows = clause.kind == QUERY_AND ? min(rows, own) : rows + own;
    }
    return rows;
  }
  if (!hasRanges(clause)) return clause.kind == QUERY_NONE ? 0 : Infinity;
  if (clause.kind > QUERY_PREFIX || effort > until) return index.rowLimit / 4;
  for (let i: u32 = 0; i < rangeCount(clause); i++) rows += findRange(index, clause, i);
  // Testing a number takes hardly longer than gathering its row.
  return clause.kind < QUERY_PHRASE && rows > index.rowLimit / 2 ? Infinity : rows;
}

function listSources(search: Search, clause: Clause): void {
  if (clause.kind == QUERY_AND) {
    listSources(search, childOf(clause, clause.parameter));
  } else if (clause.kind == QUERY_OR) {
    for (let i: u32 = 0; i < spanLength(clause.items); i++) listSources(search, childOf(clause, i));
  } else if (hasRanges(clause)) {
    clause.next = search.source;
    search.source = clause;
  }
}

/** Adds the sources' rows to the candidates, until `until`. Returns true when all are added. */
export function gatherCandidates(search: Search, until: u64): bool {
  while (search.source != null && !search.scansAll) {
    const clause = changetype<Clause>(search.source);
    for (; search.part < rangeCount(clause); search.part++) {
      if (effort >= until || !gatherRange(search, clause, until)) return false;
    }
    search.source = clause.next;
    search.part = 0;
  }
  return true;
}

/** The tree changes between steps, so a range is resumed at a record and not at a rank. */
function gatherRange(search: Search, clause: Clause, until: u64): bool {
  const index = indexOf(search);
  const tree = treeOfClause(index, clause);
  const field = fieldAt(index.schema, fieldOfClause(clause, 0));
  const resume = changetype<usize>(search) + offsetof<Search>();
  const end = findRange(index, clause, search.part) == 0 ? 0 : rangeEnd;
  const start = search.resumeBytes == 0 ? rangeKey : span(resume, search.resumeBytes);
  let rank = end == 0 ? 0 : searchTree(tree, start, EMPTY_SPAN, AT_KEY);
  let place = foundPlace;
  let tested = EMPTY_SPAN;
  let isWanted = true;
  let repeats: u32 = 0;
  search.resumeBytes = 0;
  while (rank < end) {
    const record = inlineAt(place);
    const head = span(spanData(record), spanLength(record) - ROW_BYTES);
    addEffort(20);
    if (effort >= until) {
      copyBytes(resume, spanData(record), spanLength(record));
      search.resumeBytes = spanLength(record);
      return false;
    }
    if (clause.kind > QUERY_PREFIX && !equalSpans(head, tested)) {
      const ending: u32 = load<u8>(endOfSpan(head) - 1);
      const term = span(spanData(head) + 1, spanLength(head) - 2);
      isWanted = ending == CUT || (ending == WHOLE && matchesTerm(clause, field, term));
      tested = head;
      repeats = 0;
    }
    if (isWanted) addCandidate(search, rowOfPosting(record));
    if (isWanted || ++repeats < REPEATS_MAX) {
      place = stepPlace(tree, place, 1, ++rank);
    } else {
      rank = searchTree(tree, head, EMPTY_SPAN, AFTER_PREFIX);
      place = foundPlace;
      addEffort(SEARCH_EFFORT);
    }
  }
  return true;
}
