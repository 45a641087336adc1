/**
 * Storage of the undo journal: a stack of records in the shard's memory, so that any thread can roll it back.
 * journal.ts adds the records for data, and undo.ts applies or discards them.
 */
import { moveBytes } from "../base/bytes";
import { COMMAND_MAX } from "../layout/command";
import { JOURNAL_SPARE, JOURNAL_SPARE_SIZE, MIB, PAGE, STATS, UNIT, UNIT_SIZE } from "../layout/memory";
import {
  STAT_CALLS, STAT_CALLS_ENTRY, STAT_DIRTY, STAT_ERRORS_BY_TEXT, STAT_EXPIRED_FIELDS, STAT_TEXTS_MAX,
} from "../layout/stats";
import { UNIT_JOURNAL, UNIT_RECORDS } from "../layout/unit";
import { ALL_PAGES } from "../memory/grant";
import { allocateRun } from "../memory/heap";
import { SLAB_SIZE } from "../memory/slab";
import { state } from "../state";

export const RECORD_KEY: u32 = 1;
export const RECORD_BYTES: u32 = 2;
export const RECORD_BLOB: u32 = 3;
/** The first record of a block from the heap. */
export const RECORD_BLOCK: u32 = 4;
/** See expiry/announce.ts. */
export const RECORD_ANNOUNCED: u32 = 5;

const BLOCK_SIZE: u32 = 128 * 1024;
/** A logged command must not fail. So the journal of a script that has taken LOGGED_PAGES is full when few are left. */
const LOGGED_PAGES: u32 = 16 * (MIB / PAGE);
const LOGGED_FREE_PAGES: u32 = 256 * (MIB / PAGE);

@unmanaged
export class UndoRecord {
  previous: usize;
  kind: u32;
}

/** RECORD_BYTES: the old bytes follow. RECORD_BLOB: the blob and its old length. */
@unmanaged
export class RangeRecord extends UndoRecord {
  address: usize;
  length: u32;
}

@unmanaged
export class Journal {
  /** The root of the search tree of key records. It must be the first field. */
  keys: usize;
  last: usize;
  /** The free part of the current block. */
  next: usize;
  end: usize;
  /** Memory spent on bytes of strings that were overwritten in place. */
  editedBytes: u32;
  /** The overdraft when it was opened, and the size of the old data that it keeps, which is added to that. */
  overdraft: u32;
  keptBytes: u64;
  /** The pages in use when it was opened. */
  pagesBefore: u32;
  /** A command or the journal has run out of memory. The host must not make another call with it. */
  isFull: bool;
  usesSpare: bool;
  /** Earlier changes of the script have been committed (`restartJournal`). */
  isPartial: bool;
  /** The database map has been saved, and NEW_DATABASES is valid. */
  hasDatabases: bool;
  /** The copy in the newest key record, or 0. */
  lastSaved: usize;
}

/** A bit for each command and then each error text whose counters have been saved. */
const SAVED_COUNTERS: usize = UNIT + UNIT_JOURNAL + 64;
const SAVED_COUNTERS_SIZE: u32 = 256;
/** A byte for each physical database: a flush in this journal has put it to use. */
export const NEW_DATABASES: usize = SAVED_COUNTERS + SAVED_COUNTERS_SIZE;

@inline
export function journal(): Journal {
  return changetype<Journal>(UNIT + UNIT_JOURNAL);
}

@inline
export function isJournaling(): bool {
  return state().journaling != 0;
}

export function isJournalFull(): bool {
  return isJournaling() && (journal().isFull || exceedsDryRun());
}

@inline
function exceedsDryRun(): bool {
  const s = state();
  if (s.dryRunPages == 0 || s.usedPages < s.dryRunPages) return false;
  return s.usedPages - s.dryRunPages >= s.unitPages - journal().overdraft;
}

/** Accounts for old data that the journal keeps. Each key counts once, so this is bounded by the shard's size. */
export function countKept(bytes: u32): void {
  const j = journal();
  const s = state();
  j.keptBytes += bytes;
  // An eighth is for the unused ends of blocks.
  s.unitPages = <u32>min<u64>((j.keptBytes + (j.keptBytes >> 3)) / PAGE + j.overdraft, ALL_PAGES - 1);
  if (s.replicated == 0 || (!s.dropsJournal && s.usedPages + LOGGED_FREE_PAGES < s.limitPages)) return;
  if (s.usedPages > j.pagesBefore + LOGGED_PAGES) j.isFull = true;
}

export function openJournal(): void {
  assert(!isJournaling() && COMMAND_MAX + STAT_TEXTS_MAX <= SAVED_COUNTERS_SIZE * 8);
  for (let at: usize = UNIT + UNIT_JOURNAL; at < NEW_DATABASES; at += 16) v128.store(at, i64x2.splat(0));
  journal().next = UNIT + UNIT_RECORDS;
  journal().end = UNIT + UNIT_SIZE;
  journal().pagesBefore = state().usedPages;
  journal().overdraft = state().unitPages;
  journalBytes(STATS, STAT_DIRTY + 8);
  journalBytes(STATS + STAT_EXPIRED_FIELDS, 8);
  state().journaling = 1;
}

export function addRecord(kind: u32, bytes: u32): usize {
  const j = journal();
  bytes = (bytes + 7) & ~7;
  if (bytes > <u32>(j.end - j.next)) addBlock(bytes);
  const record = changetype<UndoRecord>(j.next);
  record.previous = j.last;
  record.kind = kind;
  j.last = j.next;
  j.next += bytes;
  return j.last;
}

/** The change that needs the record cannot fail any more, so the call goes on even if the journal is full. */
function addBlock(bytes: u32): void {
  let size = max(bytes + <u32>offsetof<UndoRecord>(), BLOCK_SIZE);
  let block = allocateRun(size, state().reservePages / 2);
  if (block == 0 && bytes < SLAB_SIZE - <u32>offsetof<UndoRecord>()) {
    // A full heap may still have the gaps of freed slabs.
    size = SLAB_SIZE;
    block = allocateRun(size, state().reservePages / 2);
  }
  if (block == 0) {
    journal().isFull = true;
    if (takeSpare(size)) return;
    block = allocateRun(size, ALL_PAGES);
  }
  if (block == 0) unreachable();
  journal().next = block;
  journal().end = block + size;
  addRecord(RECORD_BLOCK, <u32>offsetof<UndoRecord>());
}

function takeSpare(size: u32): bool {
  const j = journal();
  if (j.usesSpare || size > JOURNAL_SPARE_SIZE) return false;
  j.usesSpare = true;
  j.next = JOURNAL_SPARE;
  j.end = JOURNAL_SPARE + JOURNAL_SPARE_SIZE;
  return true;
}

/** Saves bytes that stay at their address while the journal is open. */
export function journalBytes(address: usize, length: u32): void {
  const record = addRecord(RECORD_BYTES, <u32>offsetof<RangeRecord>() + length);
  changetype<RangeRecord>(record).address = address;
  changetype<RangeRecord>(record).length = length;
  moveBytes(record + offsetof<RangeRecord>(), address, length);
}

/** An aborted script runs again, and its commands must not count twice. */
@inline
export function journalCallCounters(id: u32): void {
  if (isJournaling()) journalCounters(id, STAT_CALLS + id * STAT_CALLS_ENTRY, STAT_CALLS_ENTRY);
}

export function journalErrorCounter(textId: u32): void {
  if (isJournaling()) journalCounters(COMMAND_MAX + textId, STAT_ERRORS_BY_TEXT + (textId << 3), 8);
}

function journalCounters(bit: u32, stat: u32, length: u32): void {
  const bits: u32 = load<u8>(SAVED_COUNTERS + (bit >> 3));
  if (((bits >> (bit & 7)) & 1) != 0) return;
  store<u8>(SAVED_COUNTERS + (bit >> 3), bits | (1 << (bit & 7)));
  journalBytes(STATS + stat, length);
}
