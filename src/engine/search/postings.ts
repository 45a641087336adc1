/**
 * The two trees that lead from values to rows. They only have to name every row that might match, since a search then
 * tests the row's content. So long terms are cut. The records, whose numbers are big-endian, are
 *
 *   postings   u8 group | the term, up to TERM_MAX bytes and its first byte of at most STEM | u8 ending | u32 row
 *   numbers    u16 field | u64 the number, in the order of a sorted set's scores | u32 row
 *
 * A TAG field is a group, and all TEXT fields together are one. So a word's records count the documents that have it. A
 * word of a field with stems has a second record for its stem, if that differs. A row's expiry counts as one more field
 * of numbers. Of a document that could not be indexed, only the expiry has a record.
 */
import { copyBytes } from "../base/bytes";
import { EMPTY_SPAN, equalSpans, Span, span, spanData, spanLength } from "../base/span";
import { NEVER } from "../dict/entry";
import { SCRATCH_TAG } from "../layout/memory";
import { FIELD_STEMS, FIELD_TEXT, FIELD_VECTOR } from "../layout/search";
import { state } from "../state";
import { hasTreeFailed, insertRecord, removeRecords, setTreeFailed } from "../tree/change";
import { Tree } from "../tree/header";
import { inlineAt, NO_PLACE } from "../tree/record";
import { AT_KEY, foundPlace, searchTree } from "../tree/search";
import { decodeScore, encodeScore } from "../type/zset/record";
import { Content, fieldBytes } from "./content";
import { addEffort, effort } from "./effort";
import { Index, Row, Update } from "./rows";
import { Field, fieldAt, fieldCount, hasFieldFlag, Schema } from "./schema";
import { endOfSpan, isBoundary, stemOf, termAt } from "./text";

// Endings: the term is whole, cut, or a stem.
export const WHOLE: u32 = 0;
export const CUT: u32 = 1;
export const STEM: u32 = 2;

const TERM_MAX: u32 = 200;
export const ROW_BYTES: u32 = 4;
export const POSTING_MAX: u32 = 1 + TERM_MAX + 1 + ROW_BYTES;
/** One search of a tree. A change takes about as long again. */
export const SEARCH_EFFORT: u32 = 1000;

/** The group and the term as a record begins with them. Like the other keys, it is valid until the next is made. */
export function postingKey(field: Field, term: Span): Span {
  let length: u32 = 0;
  while (length < min(spanLength(term), TERM_MAX) && <u32>load<u8>(spanData(term) + length) > STEM) length++;
  store<u8>(SCRATCH_TAG, field.group);
  copyBytes(SCRATCH_TAG + 1, spanData(term), length);
  return span(SCRATCH_TAG, 1 + length);
}

/** Appends an ending to the result of `postingKey`. */
export function withEnding(key: Span, ending: u32): Span {
  store<u8>(endOfSpan(key), ending);
  return span(spanData(key), spanLength(key) + 1);
}

/** A term's record without the row. */
export function termKey(field: Field, term: Span, isStem: bool): Span {
  const key = postingKey(field, term);
  return withEnding(key, isStem ? STEM : spanLength(key) <= spanLength(term) ? CUT : WHOLE);
}

/** A number's record without the row. */
export function numberKey(field: u32, number: f64): Span {
  store<u16>(SCRATCH_TAG, bswap<u16>(<u16>field));
  store<u64>(SCRATCH_TAG, bswap<u64>(encodeScore(number)), 2);
  return span(SCRATCH_TAG, 10);
}

@inline
export function numberOfPosting(record: Span): f64 {
  return decodeScore(bswap<u64>(load<u64>(spanData(record), 2)));
}

@inline
export function rowOfPosting(record: Span): u32 {
  return bswap(load<u32>(endOfSpan(record) - ROW_BYTES));
}

@inline
export function expiryField(schema: Schema): u32 {
  return fieldCount(schema);
}

/** Adds or removes the record of a key, unless that is done already. Returns false if out of memory. */
function setRecord(tree: Tree, update: Update, key: Span): bool {
  store<u32>(endOfSpan(key), bswap(changetype<Row>(update.row).id));
  const record = span(spanData(key), spanLength(key) + ROW_BYTES);
  const rank = searchTree(tree, record, EMPTY_SPAN, AT_KEY);
  addEffort(2 * SEARCH_EFFORT);
  if ((foundPlace != NO_PLACE && equalSpans(inlineAt(foundPlace), record)) == update.isAdding) return true;
  return update.isAdding ? insertRecord(tree, rank, record, EMPTY_SPAN) : removeRecords(tree, rank, 1);
}

/** Goes on with an update until it is complete or `until` has passed. Returns false if out of memory. */
export function updatePostings(index: Index, update: Update, until: u64): bool {
  // This may run within any write's `makeSpace`. And a snapshot must not take the trees' growth for its own.
  const hadFailed = hasTreeFailed;
  const unownedBytes = state().unownedBytes;
  const hasMemory = updateFields(index, update, changetype<Row>(update.row), until);
  state().unownedBytes = unownedBytes;
  setTreeFailed(hadFailed);
  return hasMemory;
}

@inline
export function isComplete(index: Index, update: Update): bool {
  return update.field > expiryField(index.schema);
}

/** The bytes of a field that have records. */
function valuesOf(schema: Schema, content: Content | null, number: u32): Span {
  if (content == null) return EMPTY_SPAN;
  if (number == expiryField(schema)) {
    return content.expiresAt == NEVER ? EMPTY_SPAN : span(changetype<usize>(content) + offsetof<Content>("expiresAt"), 8);
  }
  const hasRecords = content.failure == 0 && fieldAt(schema, number).kind != FIELD_VECTOR;
  return hasRecords ? fieldBytes(schema, content, number) : EMPTY_SPAN;
}

/** Removes the records of all changed fields, and then adds their new ones. */
function updateFields(index: Index, update: Update, row: Row, until: u64): bool {
  const schema = index.schema;
  while (!isComplete(index, update)) {
    const before = valuesOf(schema, update.old, update.field);
    const after = valuesOf(schema, row.content, update.field);
    const isText = update.field < fieldCount(schema) && fieldAt(schema, update.field).kind == FIELD_TEXT;
    const values = update.isAdding ? after : before;
    // A word that has left one TEXT field may still be in another.
    const isDue = update.offset != 0 || (isText && update.isAdding && update.hasLostWords) || !equalSpans(before, after);
    while (isDue && update.offset < spanLength(values)) {
      if (effort >= until) return true;
      const end = setValue(index, update, spanData(values) + update.offset);
      if (end == 0) return false;
      update.offset = <u32>(end - spanData(values));
      if (isText && !update.isAdding) update.hasLostWords = true;
    }
    update.offset = 0;
    if (++update.field <= expiryField(schema) || update.isAdding) continue;
    update.field = 0;
    update.isAdding = true;
  }
  return true;
}

/** Adds or removes the records of the term or number at `at`. Returns its end, or 0 if out of memory. */
function setValue(index: Index, update: Update, at: usize): usize {
  const isExpiry = update.field == expiryField(index.schema);
  if (isExpiry || fieldAt(index.schema, update.field).kind > FIELD_TEXT) {
    const number = isExpiry ? <f64>load<i64>(at) : load<f64>(at);
    return setRecord(index.numbers, update, numberKey(update.field, number)) ? at + 8 : 0;
  }
  const field = fieldAt(index.schema, update.field);
  const term = termAt(at);
  const stem = hasFieldFlag(field, FIELD_STEMS) ? stemOf(term) : term;
  if (!isBoundary(at) && !setRecord(index.postings, update, termKey(field, term, false))) return 0;
  if (!equalSpans(stem, term) && !setRecord(index.postings, update, termKey(field, stem, true))) return 0;
  return endOfSpan(term);
}
