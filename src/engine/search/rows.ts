/**
 * A shard's part of a search index. It is derived from the keys of database 0, and is in no log, journal or snapshot.
 *
 * Each key has a *row*, which is found by its key or its number, and never refers to an item. A write only puts the row
 * into a queue (follow.ts), and indexer.ts brings it up to date later. A row keeps its number for as long as a search
 * that has seen it is running, even if its key is deleted and written again. So a search that goes through the numbers
 * meets each key once.
 */
import { Span, span, spanData, spanLength } from "../base/span";
import { binOfItem } from "../bins/table";
import { hashOf } from "../index/hash";
import { findSlot, insert, remove, Root, slotOf } from "../index/table";
import { physicalOf, rootOf } from "../keyspace/databases";
import { formatItem, keyLength, keyOf, overhead, TYPE_HASH, typeOf } from "../keyspace/item";
import { SLOT_BINS } from "../layout/bins";
import { PAGE } from "../layout/memory";
import { MODULE_JSON } from "../layout/modules";
import { FIELD_NOT_INDEXED, FIELD_VECTOR } from "../layout/search";
import { allocateWork, free, sizeOf } from "../memory/heap";
import { nodeAt } from "../memory/node";
import { moduleFormat } from "../module/value";
import { state } from "../state";
import { Tree } from "../tree/header";
import { hasExpired, hasFormat } from "../value/value";
import { addCodes, bytesOfCodes, clearCodes, codesOf, freeCodes } from "./codes";
import { bytesOfCells, cellAt, claimCell, Column, formatColumn } from "./column";
import { Content, isOversized } from "./content";
import { addEffort } from "./effort";
import { copyBlock, fieldAt, fieldCount, hasFieldFlag, locateSchema, Schema } from "./schema";

// The status of a row. All but the first name its queue.
/** Its content is that of its key. */
export const CURRENT: u8 = 0;
/** Its key may have any value, or none. */
export const CHANGED: u8 = 1;
/** Its key is missing, but it still has content. */
export const REMOVED: u8 = 2;
/** Only its number and its vectors' codes are left, until the searches that have seen it end. */
export const RETIRED: u8 = 3;

/** Followed in memory by an item without a value, for the table. */
@unmanaged
export class Row {
  content: Content | null;
  previous: Row | null;
  next: Row | null;
  id: u32;
  /** The index's `searchCount` when it joined its queue. */
  stamp: u32;
  bin: u8;
  status: u8;
}

@unmanaged
export class Queue {
  first: Row | null;
  last: Row | null;
  length: u32;
}

/** The postings of a row on their way from its old content to the present one (postings.ts). */
@unmanaged
export class Update {
  row: Row | null;
  old: Content | null;
  field: u32;
  offset: u32;
  isAdding: bool;
  hasLostWords: bool;
}

/** Of a bin's rows: those with sound content and their length, and those whose content has a failure. */
@unmanaged
export class Counters {
  length: u64;
  documents: u32;
  failures: u32;
}

/** Followed in memory by its parts. */
@unmanaged
export class Index {
  next: Index | null;
  /** The copy of the definition, in which `schema` is. */
  block: usize;
  schema: Schema;
  table: Root;
  /** A cell has a row; or, if it is odd, the next unused number plus 1, shifted by a bit. */
  rows: Column;
  /** All numbers are below `rowLimit`. `unused` is the first of a list of free ones plus 1, or 0. */
  rowLimit: u32;
  unused: u32;
  postings: Tree;
  numbers: Tree;
  queues: usize;
  /** Eviction must not wait for indexing, so removed rows have an update of their own. */
  changing: Update;
  removing: Update;
  counters: usize;
  /** The rows whose document is too large to index. */
  oversized: u32;
  /** Some keys may lack a row. The walk over the database goes on at this hash prefix. */
  isWalking: bool;
  walkPrefix: u32;
  /** After database 0 has been replaced, the rows below this number are yet to be marked as changed. */
  unmarked: u32;
  /** The running searches (plan.ts), oldest first, and the number of those that have ever begun. */
  searches: usize;
  searchCount: u32;
  /** The effort that writes have caused and not paid for (indexer.ts). */
  debt: u64;
  /** The memory of rows and contents, and all that `state().indexBytes` has of this index. */
  rowBytes: u64;
  bytes: u64;
}

const ITEM_AT: u32 = (<u32>offsetof<Row>() + 3) & ~3;
const TABLE_AT: u32 = (<u32>offsetof<Index>() + 7) & ~7;
const ROWS_AT: u32 = TABLE_AT + <u32>offsetof<Root>();
const POSTINGS_AT: u32 = ROWS_AT + <u32>offsetof<Column>();
const NUMBERS_AT: u32 = POSTINGS_AT + <u32>offsetof<Tree>();
const QUEUES_AT: u32 = NUMBERS_AT + <u32>offsetof<Tree>();
const UPDATE_SIZE: u32 = (<u32>offsetof<Update>() + 3) & ~3;
const UPDATES_AT: u32 = QUEUES_AT + 3 * <u32>offsetof<Queue>();
const COUNTERS_AT: u32 = UPDATES_AT + 2 * UPDATE_SIZE;
const INDEX_SIZE: u32 = COUNTERS_AT + <u32>offsetof<Counters>() * SLOT_BINS;

@inline
export function firstIndex(): Index | null {
  return changetype<Index | null>(state().indexes);
}

/** For the step of a `for` loop, where the compiler forgets that the index is not null. */
@inline
export function nextIndex(index: Index | null): Index | null {
  return changetype<Index>(index).next;
}

/** An empty index that is in no list. Null if out of memory. */
export function newIndex(definition: Span): Index | null {
  const at = allocateWork(INDEX_SIZE);
  if (at == 0) return null;
  memory.fill(at, 0, INDEX_SIZE);
  const index = changetype<Index>(at);
  index.block = copyBlock(definition);
  if (index.block == 0) {
    free(at);
    return null;
  }
  index.schema = locateSchema(index.block, spanLength(definition));
  index.table = changetype<Root>(at + TABLE_AT);
  index.rows = formatColumn(changetype<Column>(at + ROWS_AT), 4, PAGE);
  index.postings = changetype<Tree>(at + POSTINGS_AT);
  index.numbers = changetype<Tree>(at + NUMBERS_AT);
  index.queues = at + QUEUES_AT;
  index.changing = changetype<Update>(at + UPDATES_AT);
  index.removing = changetype<Update>(at + UPDATES_AT + UPDATE_SIZE);
  index.counters = at + COUNTERS_AT;
  index.isWalking = true;
  for (let number: u32 = 0; number < fieldCount(index.schema); number++) {
    const field = fieldAt(index.schema, number);
    if (field.kind != FIELD_VECTOR || hasFieldFlag(field, FIELD_NOT_INDEXED) || addCodes(field)) continue;
    freeIndex(index);
    return null;
  }
  return index;
}

/** Call when it has no rows and no postings. */
export function freeIndex(index: Index): void {
  for (let number: u32 = 0; number < fieldCount(index.schema); number++) {
    const codes = codesOf(fieldAt(index.schema, number));
    if (codes != null) freeCodes(codes);
  }
  free(index.block);
  free(changetype<usize>(index));
}

export function bytesOfPostings(index: Index): u64 {
  const terms: u64 = index.postings.root == 0 ? 0 : nodeAt(index.postings.root).size;
  return terms + (index.numbers.root == 0 ? 0 : nodeAt(index.numbers.root).size);
}

/** Call after the index has grown or shrunk. */
export function countBytes(index: Index): void {
  let bytes = index.rowBytes + bytesOfCells(index.rows) + <u64>index.table.segments * PAGE;
  bytes += bytesOfPostings(index);
  for (let number: u32 = 0; number < fieldCount(index.schema); number++) {
    const codes = codesOf(fieldAt(index.schema, number));
    if (codes != null) bytes += bytesOfCodes(codes);
  }
  state().indexBytes += bytes - index.bytes;
  index.bytes = bytes;
}

@inline
export function keyOfRow(row: Row): Span {
  const item = changetype<usize>(row) + ITEM_AT;
  return span(keyOf(item), keyLength(item));
}

export function rowAt(index: Index, id: u32): Row | null {
  const word = load<u32>(cellAt(index.rows, id));
  return (word & 1) != 0 ? null : changetype<Row>(word);
}

export function findRow(index: Index, item: usize, hash: u64): Row | null {
  const slot = findSlot(index.table, keyOf(item), keyLength(item), hash);
  return slot == 0 ? null : changetype<Row>(load<u32>(slot) - ITEM_AT);
}

/** A row without content for an item's key, which the caller must mark as changed. Null if out of memory. */
export function addRow(index: Index, item: usize, hash: u64): Row | null {
  if (index.unused == 0) {
    const fresh = claimCell(index.rows, index.rowLimit);
    if (fresh == 0) return null;
    store<u32>(fresh, 1);
    index.unused = ++index.rowLimit;
  }
  const block = allocateWork(ITEM_AT + overhead(keyLength(item), false));
  if (block == 0) return null;
  formatItem(block + ITEM_AT, 0, 0, keyOf(item), keyLength(item), 0);
  if (insert(index.table, block + ITEM_AT, hash) == 0) {
    free(block);
    return null;
  }
  const row = changetype<Row>(block);
  row.content = null;
  row.id = index.unused - 1;
  row.bin = <u8>binOfItem(0, item);
  row.status = CURRENT;
  const cell = cellAt(index.rows, row.id);
  index.unused = load<u32>(cell) >> 1;
  store<u32>(cell, <u32>block);
  index.rowBytes += sizeOf(block);
  return row;
}

/** Frees a row that has no content, and gives its number back. */
export function removeRow(index: Index, row: Row): void {
  assert(row.content == null);
  const item = changetype<usize>(row) + ITEM_AT;
  const hash = hashOf(keyOf(item), keyLength(item));
  remove(index.table, slotOf(index.table, item, hash), hash);
  setStatus(index, row, CURRENT);
  store<u32>(cellAt(index.rows, row.id), (index.unused << 1) | 1);
  index.unused = row.id + 1;
  freeRow(index, row);
}

/** Frees the row's memory, but leaves the table and the queues as they are. */
export function freeRow(index: Index, row: Row): void {
  for (let number: u32 = 0; number < fieldCount(index.schema); number++) {
    const codes = codesOf(fieldAt(index.schema, number));
    if (codes != null) clearCodes(codes, row.id);
  }
  freeContent(index, row.content);
  index.rowBytes -= sizeOf(changetype<usize>(row));
  free(changetype<usize>(row));
  addEffort(500);
}

export function freeContent(index: Index, content: Content | null): void {
  if (content == null) return;
  index.rowBytes -= sizeOf(changetype<usize>(content));
  free(changetype<usize>(content));
}

/** Returns the previous content, for `freeContent`. */
export function swapContent(index: Index, row: Row, content: Content | null): Content | null {
  const old = row.content;
  row.content = content;
  if (old != null) countContent(index, row, old, -1);
  if (content != null) {
    countContent(index, row, content, 1);
    index.rowBytes += sizeOf(changetype<usize>(content));
  }
  return old;
}

function countContent(index: Index, row: Row, content: Content, change: i32): void {
  const counters = countersOf(index, row.bin);
  if (content.failure != 0) {
    counters.failures += change;
    if (isOversized(content)) index.oversized += change;
    return;
  }
  counters.documents += change;
  counters.length += <i64>change * content.length;
}

@inline
export function countersOf(index: Index, bin: u32): Counters {
  return changetype<Counters>(index.counters + bin * offsetof<Counters>());
}

@inline
export function queueOf(index: Index, status: u8): Queue {
  return changetype<Queue>(index.queues + (<u32>status - 1) * offsetof<Queue>());
}

/** Moves a row to the end of the queue for that status. */
export function setStatus(index: Index, row: Row, status: u8): void {
  if (row.status != CURRENT) {
    const left = queueOf(index, row.status);
    const previous = row.previous;
    const next = row.next;
    if (previous == null) left.first = next;
    else previous.next = next;
    if (next == null) left.last = previous;
    else next.previous = previous;
    left.length--;
  }
  row.status = status;
  if (status == CURRENT) return;
  const queue = queueOf(index, status);
  const last = queue.last;
  row.previous = last;
  row.next = null;
  row.stamp = index.searchCount;
  if (last == null) queue.first = row;
  else last.next = row;
  queue.last = row;
  queue.length++;
}

/** The item of the row's key if it is a document of the index at that time, or 0. */
export function findDocument(index: Index, row: Row, time: i64): usize {
  const key = keyOfRow(row);
  const hash = hashOf(spanData(key), spanLength(key));
  const slot = findSlot(rootOf(physicalOf(0)), spanData(key), spanLength(key), hash);
  addEffort(400);
  if (slot == 0) return 0;
  const item: usize = load<u32>(slot);
  const hasType = index.schema.isJson ? hasFormat(item, moduleFormat(MODULE_JSON)) : typeOf(item) == TYPE_HASH;
  return hasType && !hasExpired(item, time) ? item : 0;
}
