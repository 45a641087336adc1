/**
 * The tree that leads from terms to rows. It only has to name every row that might match, since a search then tests
 * the row's content. So long terms are cut. A record is
 *
 *   u8 field | the term, up to TERM_MAX bytes and its first byte of at most STEM | u8 ending | u32 row, big-endian
 *
 * A word of a field with stems has a second record for its stem, if that differs.
 */
import { copyBytes } from "../base/bytes";
import { EMPTY_SPAN, equalSpans, Span, span, spanData, spanLength } from "../base/span";
import { SCRATCH_TAG } from "../layout/memory";
import { FIELD_STEMS } from "../layout/search";
import { state } from "../state";
import { hasTreeFailed, insertRecord, removeRecords, setTreeFailed } from "../tree/change";
import { inlineAt, NO_PLACE } from "../tree/record";
import { AT_KEY, foundPlace, searchTree } from "../tree/search";
import { fieldBytes } from "./content";
import { addEffort, effort } from "./effort";
import { Index, Row, Update } from "./rows";
import { fieldAt, fieldCount, hasFieldFlag, hasTerms } from "./schema";
import { endOfSpan, isBoundary, stemOf, termAt } from "./text";

// Endings: the term is whole, cut, or a stem.
export const WHOLE: u32 = 0;
export const CUT: u32 = 1;
export const STEM: u32 = 2;

const TERM_MAX: u32 = 200;
export const ROW_BYTES: u32 = 4;
export const POSTING_MAX: u32 = 1 + TERM_MAX + 1 + ROW_BYTES;
/** One search of the tree. A change takes about as long again. */
export const SEARCH_EFFORT: u32 = 1000;

/** The field and the term as a record begins with them. Valid until the next call. */
export function postingKey(number: u32, term: Span): Span {
  let length: u32 = 0;
  while (length < min(spanLength(term), TERM_MAX) && <u32>load<u8>(spanData(term) + length) > STEM) length++;
  store<u8>(SCRATCH_TAG, number);
  copyBytes(SCRATCH_TAG + 1, spanData(term), length);
  return span(SCRATCH_TAG, 1 + length);
}

/** Appends an ending to the result of `postingKey`. */
export function withEnding(key: Span, ending: u32): Span {
  store<u8>(endOfSpan(key), ending);
  return span(spanData(key), spanLength(key) + 1);
}

@inline
export function rowOfPosting(record: Span): u32 {
  return bswap(load<u32>(endOfSpan(record) - ROW_BYTES));
}

/** Adds or removes a record, unless that is done already. Returns false if out of memory. */
function setPosting(index: Index, update: Update, term: Span, ending: u32): bool {
  const isAdded = update.isAdding;
  let record = postingKey(update.field, term);
  record = withEnding(record, ending == WHOLE && spanLength(record) <= spanLength(term) ? CUT : ending);
  store<u32>(endOfSpan(record), bswap(changetype<Row>(update.row).id));
  record = span(spanData(record), spanLength(record) + ROW_BYTES);
  const rank = searchTree(index.postings, record, EMPTY_SPAN, AT_KEY);
  addEffort(2 * SEARCH_EFFORT);
  if ((foundPlace != NO_PLACE && equalSpans(inlineAt(foundPlace), record)) == isAdded) return true;
  return isAdded ? insertRecord(index.postings, rank, record, EMPTY_SPAN) : removeRecords(index.postings, rank, 1);
}

/** Goes on with an update until it is complete or `until` has passed. Returns false if out of memory. */
export function updatePostings(index: Index, update: Update, until: u64): bool {
  // This may run within any write's `makeSpace`. And a snapshot must not take the tree's growth for its own.
  const hadFailed = hasTreeFailed;
  const unownedBytes = state().unownedBytes;
  const hasMemory = updateFields(index, update, changetype<Row>(update.row), until);
  state().unownedBytes = unownedBytes;
  setTreeFailed(hadFailed);
  return hasMemory;
}

@inline
export function isComplete(index: Index, update: Update): bool {
  return update.field == fieldCount(index.schema);
}

function updateFields(index: Index, update: Update, row: Row, until: u64): bool {
  while (!isComplete(index, update)) {
    const field = fieldAt(index.schema, update.field);
    const before = fieldBytes(index.schema, update.old, update.field);
    const after = fieldBytes(index.schema, row.content, update.field);
    const isUntouched = !update.isAdding && update.offset == 0;
    if (!hasTerms(field) || (isUntouched && equalSpans(before, after))) {
      update.field++;
      continue;
    }
    const terms = update.isAdding ? after : before;
    while (update.offset < spanLength(terms)) {
      if (effort >= until) return true;
      const at = spanData(terms) + update.offset;
      const term = termAt(at);
      const stem = hasFieldFlag(field, FIELD_STEMS) ? stemOf(term) : term;
      if (!isBoundary(at) && !setPosting(index, update, term, WHOLE)) return false;
      if (!equalSpans(stem, term) && !setPosting(index, update, stem, STEM)) return false;
      update.offset = <u32>(endOfSpan(term) - spanData(terms));
    }
    update.offset = 0;
    update.field += <u32>update.isAdding;
    update.isAdding = !update.isAdding;
  }
  return true;
}
