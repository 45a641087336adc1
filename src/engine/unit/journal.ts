/**
 * Saves data before a script changes it. A key is saved once, as a copy of its item that shares the value's nodes or
 * blob. Writers copy shared nodes. A blob is still edited in place, after its old bytes have been saved.
 */
import { equalBytes, moveBytes } from "../base/bytes";
import { hashOf } from "../index/hash";
import { Root } from "../index/table";
import { blobData, blobLength, blobReferences, isShared, JOURNAL_REFERENCE, setBlobReferences } from "../keyspace/blob";
import { physicalOf, rootOf, USE_JOURNALED, USE_LIVE } from "../keyspace/databases";
import { hasTagSet } from "../keyspace/extension";
import {
  blobOfItem, databaseOf, flagsOf, formatItem, itemBytes, keyLength, keyOf, overhead, SEPARATE, TYPE_STRING, typeOf,
  valueField,
} from "../keyspace/item";
import { DATABASES_MAX } from "../layout/placement";
import { sizeOf } from "../memory/heap";
import { DATABASE_COUNT, DATABASE_MAP } from "../state";
import { tagsOf } from "../tags/tag-set";
import { cloneVersion } from "../value/any-version";
import {
  addRecord, countKept, isJournaling, journal, journalBytes, NEW_DATABASES, RangeRecord, RECORD_BLOB, RECORD_KEY,
  UndoRecord,
} from "./records";

/** A copy of the item follows. For a missing key it has no type and no value. */
@unmanaged
export class KeyRecord extends UndoRecord {
  /** A digital search tree by the hash's bits: it needs neither resizing nor clearing. */
  left: usize;
  right: usize;
  keyHash: u64;
  /** Size of the item's block. */
  blockBytes: u32;
}

@inline
export function savedItem(record: KeyRecord): usize {
  return changetype<usize>(record) + offsetof<KeyRecord>();
}

/** Call before an item changes or is freed. */
export function journalItem(item: usize): void {
  if (journal().lastSaved != 0 && isSameKey(journal().lastSaved, item, databaseOf(item))) return;
  const keyHash = hashOf(keyOf(item), keyLength(item));
  const link = findLink(item, databaseOf(item), keyHash);
  if (link == 0) return;
  // A rollback releases records in reverse order, and the key needs its blob.
  if ((flagsOf(item) & SEPARATE) != 0) journalBlob(blobOfItem(item));
  // The record is as large as the item's block, so a rollback frees as much as it allocates.
  const bytes = sizeOf(item);
  countKept(<u32>offsetof<KeyRecord>() + bytes);
  const saved = addKeyRecord(link, keyHash, bytes);
  if (typeOf(item) == TYPE_STRING) {
    moveBytes(saved, item, itemBytes(item));
    if (hasTagSet(item)) tagsOf(item).references++;
  } else {
    moveBytes(saved, item, <u32>(valueField(item) - item));
    cloneVersion(valueField(saved), valueField(item));
  }
}

/** Call when an item becomes a new key of a physical database. */
export function journalNewKey(item: usize, physical: u32, keyHash: u64): void {
  const link = findLink(item, physical, keyHash);
  if (link == 0) return;
  const saved = addKeyRecord(link, keyHash, overhead(keyLength(item), false));
  formatItem(saved, 0, physical, keyOf(item), keyLength(item), 0);
}

/** Returns the empty link of the search tree for the item's key, or 0 if the key needs no record. */
function findLink(item: usize, physical: u32, keyHash: u64): usize {
  if (rootOf(physical).use != USE_LIVE || isNewDatabase(physical)) return 0;
  let link = changetype<usize>(journal());
  for (let bits = keyHash; load<usize>(link) != 0; bits >>= 1) {
    const other = load<KeyRecord>(link);
    if (other.keyHash == keyHash && isSameKey(savedItem(other), item, physical)) return 0;
    link = changetype<usize>(other) + ((bits & 1) == 0 ? offsetof<KeyRecord>("left") : offsetof<KeyRecord>("right"));
  }
  return link;
}

/** Returns where the copy goes. */
function addKeyRecord(link: usize, keyHash: u64, bytes: u32): usize {
  const record = changetype<KeyRecord>(addRecord(RECORD_KEY, <u32>offsetof<KeyRecord>() + bytes));
  store<usize>(link, changetype<usize>(record));
  record.left = 0;
  record.right = 0;
  record.keyHash = keyHash;
  record.blockBytes = bytes;
  journal().lastSaved = savedItem(record);
  return savedItem(record);
}

@inline
function isSameKey(saved: usize, item: usize, physical: u32): bool {
  const length = keyLength(item);
  return databaseOf(saved) == physical && keyLength(saved) == length && equalBytes(keyOf(saved), keyOf(item), length);
}

function journalBlob(blob: usize): void {
  if (isInJournal(blob)) return;
  countKept(sizeOf(blob));
  setBlobReferences(blob, blobReferences(blob) + JOURNAL_REFERENCE);
  const record = changetype<RangeRecord>(addRecord(RECORD_BLOB, <u32>offsetof<RangeRecord>()));
  record.address = blob;
  record.length = blobLength(blob);
}

@inline
function isInJournal(blob: usize): bool {
  return blobReferences(blob) >= JOURNAL_REFERENCE;
}

/** Whether a string's blob may change in place. Once the saved ranges outweigh it, a copy is cheaper. */
export function mayEditBlob(blob: usize): bool {
  if (!isShared(blob)) return true;
  return blobReferences(blob) == JOURNAL_REFERENCE + 1 && journal().editedBytes < blobLength(blob);
}

/** Call before overwriting bytes of a string that `lengthen` has returned. */
export function journalEdit(item: usize, offset: u32, length: u32): void {
  if (length == 0 || (flagsOf(item) & SEPARATE) == 0 || !isInJournal(blobOfItem(item))) return;
  journal().editedBytes += <u32>offsetof<RangeRecord>() + length;
  journalBytes(blobData(blobOfItem(item)) + offset, length);
}

/** Call before a flush or a swap. */
export function journalDatabases(): void {
  if (!isJournaling() || journal().hasDatabases) return;
  journal().hasDatabases = true;
  memory.fill(NEW_DATABASES, 0, DATABASE_COUNT);
  journalBytes(DATABASE_MAP, DATABASES_MAX);
  for (let i: u32 = 0; i < DATABASES_MAX; i++) {
    journalBytes(changetype<usize>(rootOf(physicalOf(i))) + offsetof<Root>("flushes"), 4);
  }
}

/** A flush has replaced a physical database. Returns true if the journal keeps the old one. */
export function journalFlush(old: u32, fresh: u32): bool {
  if (!isJournaling()) return false;
  store<bool>(NEW_DATABASES + fresh, true);
  if (isNewDatabase(old)) return false;
  rootOf(old).use = USE_JOURNALED;
  return true;
}

/** A rollback discards such a database whole, so its keys need no records. */
@inline
export function isNewDatabase(physical: u32): bool {
  return journal().hasDatabases && load<bool>(NEW_DATABASES + physical);
}
