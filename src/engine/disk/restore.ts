/** Replaces a stub by its value, once the record is read. If that fails, the stub stays, and the caller evicts it. */
import { moveBytes } from "../base/bytes";
import { newForm } from "../compression/form";
import { asTrie, Trie } from "../dict/header";
import { noteLeaving, noteNewItem } from "../eviction/queues";
import { hashOf } from "../index/hash";
import { slotOf } from "../index/table";
import { blobData, dropBlob, newLentBlob } from "../keyspace/blob";
import { databaseRoot } from "../keyspace/databases";
import {
  COMPRESSED, flagsOf, keyLength, keyOf, setFlags, setInlineLength, storedData, TYPE_HASH, TYPE_MASK, TYPE_STRING, typeOf,
  valueField,
} from "../keyspace/item";
import { putInPlace } from "../keyspace/move";
import {
  DISK_LOADS, DISK_OVERWRITTEN, DISK_SYNC_LOADS, DROPS_DAMAGED, DROPS_NO_MEMORY, DROPS_OVERWRITTEN, DROPS_UNREAD,
} from "../layout/disk";
import { pagesInExcess } from "../memory/grant";
import { allocateItem, free } from "../memory/heap";
import { beginOverdraft } from "../memory/lent";
import { pagesBeyondLimits } from "../memory/pages";
import { noteForIndexes } from "../search/follow";
import { countUnowned, raiseLimits } from "../snapshot/allowance";
import { state } from "../state";
import { dictChanged, dictOf, dropValue, outsideBytes } from "../value/value";
import { addDiskCount } from "./counts";
import { readHashRecord } from "./hash-record";
import { diskHorizon, diskKeepPlace, diskReadNow, diskTake } from "./host";
import {
  checksumOf, EXCESS_PAGES_MAX, fingerprintOf, FORM_COMPRESSED, FORM_PACKED, FORM_TRIE, isCold, stubOf, typeOfValue,
} from "./stub";

/** Why the last value could not be had: a DROPS_... of layout/disk.ts. */
export let failure: u32 = 0;

function fail(reason: u32): usize {
  failure = reason;
  return 0;
}

/** Like `restore`, but it first reads the record, and waits for that. */
export function restoreNow(item: usize): usize {
  const slot = diskReadNow(stubOf(item).position, stubOf(item).bytes);
  if (slot < 0) return fail(slot == DISK_OVERWRITTEN ? DROPS_OVERWRITTEN : DROPS_UNREAD);
  const fresh = restore(item, slot);
  if (fresh != 0) addDiskCount(DISK_SYNC_LOADS);
  return fresh;
}

/** Replaces a stub by the value that the slot has read, and frees the slot. Returns the new item, or 0. */
export function restore(item: usize, slot: u32): usize {
  assert(isCold(item) && stubOf(item).form <= FORM_TRIE);
  // One command may need more values than the memory holds, and cannot evict while it runs.
  const stub = stubOf(item);
  const bytes = stub.form == FORM_TRIE ? 2 * stub.length : stub.bytes;
  const overdraft = pagesBeyondLimits() < EXCESS_PAGES_MAX ? beginOverdraft(bytes) : 0;
  const fresh = stub.form == FORM_TRIE ? restoreTrie(item, slot) : restoreBytes(item, slot);
  if (fresh != 0) replaceStub(item, fresh);
  raiseLimits(-overdraft);
  // The reserve for its reply begins above that.
  if (overdraft != 0) state().excessPages = max(state().excessPages, pagesInExcess());
  return fresh;
}

function replaceStub(item: usize, fresh: usize): void {
  assert(!isCold(fresh) && typeOf(fresh) == typeOfValue(item));
  const keyHash = hashOf(keyOf(item), keyLength(item));
  noteLeaving(item);
  putInPlace(item, slotOf(databaseRoot(item), item, keyHash), fresh);
  // To eviction the key is new, so its ghost decides which queue it joins.
  noteNewItem(fresh, keyHash);
  noteForIndexes(fresh);
  addDiskCount(DISK_LOADS);
}

function restoreBytes(item: usize, slot: u32): usize {
  const stub = stubOf(item);
  const fresh = stub.form == FORM_PACKED ? newHash(item, stub.bytes) : newForm(item, stub.bytes);
  if (!takeRecord(item, slot, fresh == 0 ? 0 : storedData(fresh))) {
    if (fresh != 0 && typeOf(fresh) == TYPE_STRING) dropValue(fresh);
    if (fresh != 0) free(fresh);
    return 0;
  }
  if (stub.form == FORM_COMPRESSED) setFlags(fresh, flagsOf(fresh) | COMPRESSED);
  return fresh;
}

function restoreTrie(item: usize, slot: u32): usize {
  const bytes = stubOf(item).bytes;
  const record = newLentBlob(bytes);
  let fresh: usize = 0;
  if (takeRecord(item, slot, record == 0 ? 0 : blobData(record))) {
    fresh = newHash(item, <u32>offsetof<Trie>());
    if (fresh != 0 && readHashRecord(asTrie(dictOf(fresh)), blobData(record), bytes)) {
      dictChanged(fresh);
      countUnowned(-<i64>outsideBytes(fresh));
    } else {
      if (fresh != 0) free(fresh);
      fresh = fail(DROPS_NO_MEMORY);
    }
  }
  if (record != 0) dropBlob(record);
  return fresh;
}

/** Copies the slot's record to `to`, which is 0 for lack of memory. Returns false unless it is intact. */
function takeRecord(item: usize, slot: u32, to: usize): bool {
  const stub = stubOf(item);
  const wasRead = diskTake(slot, to);
  const checksum: u64 = wasRead && to != 0 ? checksumOf(to, stub.bytes) : ~<u64>stub.checksum;
  if (<u32>checksum == stub.checksum) {
    const fingerprint = fingerprintOf(item, checksum);
    diskKeepPlace(<u32>fingerprint, <u32>(fingerprint >> 32), stub.position);
    return true;
  }
  // A write may have overtaken the read.
  const other = stub.position < diskHorizon() ? DROPS_OVERWRITTEN : DROPS_DAMAGED;
  fail(!wasRead ? DROPS_UNREAD : to == 0 ? DROPS_NO_MEMORY : other);
  return false;
}

/** An item like the stub up to its value, which is a hash of `bytes` that the caller writes; or 0. */
function newHash(item: usize, bytes: u32): usize {
  const head = <u32>(valueField(item) - item);
  const fresh = allocateItem(head + bytes);
  if (fresh == 0) return 0;
  moveBytes(fresh, item, head);
  setFlags(fresh, (flagsOf(item) & ~(TYPE_MASK | COMPRESSED)) | TYPE_HASH);
  setInlineLength(fresh, bytes);
  return fresh;
}
