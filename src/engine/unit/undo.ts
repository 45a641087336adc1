/** Closes the undo journal (records.ts): a commit releases the saved data, and a rollback puts it back. */
import { moveBytes } from "../base/bytes";
import { noteReplacement } from "../eviction/queues";
import { followDatabaseMap } from "../eviction/settings";
import { AnnouncedRecord, undoAnnouncement } from "../expiry/announce";
import { findSlot, insert, remove } from "../index/table";
import { blobReferences, dropBlob, JOURNAL_REFERENCE, setBlobLength, setBlobReferences } from "../keyspace/blob";
import { databaseRoot, rootOf, USE_JOURNALED, USE_LIVE } from "../keyspace/databases";
import { disposeItem } from "../keyspace/dispose";
import { hasTagSet } from "../keyspace/extension";
import { discardDatabase } from "../keyspace/flush";
import {
  expiryOf, flagsOf, isAnnounced, keyLength, keyOf, QUEUED, setAnnounced, setFlags, TYPE_STRING, typeOf, valueField,
  VOLATILE,
} from "../keyspace/item";
import { initExpiry } from "../keyspace/keys";
import { noteLostWrite } from "../lost-write";
import { ALL_PAGES } from "../memory/grant";
import { allocateItem, free } from "../memory/heap";
import { followDatabaseZero, noteForIndexes } from "../search/follow";
import { countUnowned } from "../snapshot/allowance";
import { DATABASE_COUNT, state } from "../state";
import { releaseTagSet, shareTagSet, tagsOf } from "../tags/tag-set";
import { releaseVersion } from "../value/any-version";
import { freeNodes } from "../value/nodes";
import { outsideBytes, shareValue } from "../value/value";
import { isNewDatabase, KeyRecord, savedItem } from "./journal";
import {
  isJournaling, journal, openJournal, RangeRecord, RECORD_ANNOUNCED, RECORD_BLOB, RECORD_BLOCK, RECORD_BYTES,
  RECORD_KEY, UndoRecord,
} from "./records";

/** Garbage blocks freed per saved collection: enough for the paths that a few writes have copied. */
const FREED_PER_VALUE: i32 = 512;

export function closeJournal(rollsBack: bool): void {
  const s = state();
  assert(isJournaling());
  s.changing = 1;
  s.journaling = 0;
  s.unitPages = ALL_PAGES;
  if (rollsBack && journal().isPartial) noteLostWrite();
  for (let next = journal().last; next != 0; ) {
    const record = changetype<UndoRecord>(next);
    next = record.previous;
    if (rollsBack) undo(record);
    releaseRecord(record);
  }
  if (journal().hasDatabases) settleDatabases(rollsBack);
  s.unitPages = journal().overdraft;
  s.changing = 0;
}

/** For a script from the log that is expected to commit (transactions/scripts/threads/rehearsal.ts). */
export function setDropsJournal(on: bool): void {
  state().dropsJournal = on;
}

export function dropsJournal(): bool {
  return state().dropsJournal;
}

/** Gives up a full journal. If its script is rolled back later, this replica has diverged. */
export function restartJournal(): void {
  closeJournal(false);
  openJournal();
  journal().isPartial = true;
}

function undo(record: UndoRecord): void {
  const range = changetype<RangeRecord>(record);
  if (record.kind == RECORD_KEY) {
    restoreKey(changetype<KeyRecord>(record));
  } else if (record.kind == RECORD_BLOB) {
    setBlobLength(range.address, range.length);
  } else if (record.kind == RECORD_BYTES) {
    moveBytes(range.address, changetype<usize>(record) + offsetof<RangeRecord>(), range.length);
  } else if (record.kind == RECORD_ANNOUNCED) {
    undoAnnouncement(changetype<AnnouncedRecord>(record));
  }
}

@inline
function releaseRecord(record: UndoRecord): void {
  if (record.kind == RECORD_KEY) {
    const saved = savedItem(changetype<KeyRecord>(record));
    if (typeOf(saved) > TYPE_STRING) releaseCollection(saved);
    else if (hasTagSet(saved)) releaseTagSet(tagsOf(saved));
  } else if (record.kind == RECORD_BLOB) {
    const blob = changetype<RangeRecord>(record).address;
    setBlobReferences(blob, blobReferences(blob) - JOURNAL_REFERENCE + 1);
    dropBlob(blob);
  } else if (record.kind == RECORD_BLOCK) {
    free(changetype<usize>(record));
  }
}

/** Until the replaced nodes are freed, their children count as shared, and every write would copy them. */
function releaseCollection(saved: usize): void {
  const garbage = state().garbageNodes;
  releaseVersion(valueField(saved));
  if (state().garbageNodes != garbage) freeNodes(FREED_PER_VALUE);
}

/** Emits no notes or signals. */
function restoreKey(record: KeyRecord): void {
  const saved = savedItem(record);
  const home = databaseRoot(saved);
  const slot = findSlot(home, keyOf(saved), keyLength(saved), record.keyHash);
  const isMissing = typeOf(saved) == 0;
  if (slot != 0) {
    const current: usize = load<u32>(slot);
    if (isMissing) remove(home, slot, record.keyHash);
    disposeItem(home, current);
  }
  if (isMissing) return;
  const item = itemFrom(saved, record.blockBytes);
  if (slot != 0) store<u32>(slot, <u32>item);
  else if (insert(home, item, record.keyHash) == 0) unreachable();
  if ((flagsOf(saved) & VOLATILE) != 0) {
    initExpiry(home, item, expiryOf(saved));
    setAnnounced(item, isAnnounced(saved));
  }
  noteReplacement(item, flagsOf(saved));
  noteForIndexes(item);
}

/** The copy has the mark of an item that a running snapshot has saved, because `preserve` did that first. */
function itemFrom(saved: usize, blockBytes: u32): usize {
  const item = allocateItem(blockBytes);
  if (item == 0) unreachable();
  moveBytes(item, saved, <u32>(valueField(saved) - saved));
  setFlags(item, flagsOf(saved) & ~(VOLATILE | QUEUED));
  shareValue(item, saved);
  if (hasTagSet(item)) shareTagSet(item);
  if (typeOf(item) != TYPE_STRING) countUnowned(-<i64>outsideBytes(item));
  return item;
}

function settleDatabases(rollsBack: bool): void {
  for (let physical: u32 = 0; physical < DATABASE_COUNT; physical++) {
    const each = rootOf(physical);
    if (each.use == USE_JOURNALED) {
      if (rollsBack) each.use = USE_LIVE;
      else discardDatabase(each);
    } else if (rollsBack && each.use == USE_LIVE && isNewDatabase(physical)) {
      discardDatabase(each);
    }
  }
  if (!rollsBack) return;
  followDatabaseMap();
  followDatabaseZero();
}
