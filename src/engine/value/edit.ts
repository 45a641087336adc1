/**
 * The one way to change the dict of a key: `openForWrite`, then `putElement` and `removeElement`, then `closeWrite`.
 * It takes care of eviction, snapshots, the item's size and weight, and of creating and removing the key. One key is
 * open at a time, and `makeSpace` must not run meanwhile. Expired elements count as missing.
 */
import { Span } from "../base/span";
import { argData, argLength, argSpan, noTouch, now, root } from "../command/context";
import { outOfMemory, wrongType } from "../command/errors";
import { findEntry, putEntry, putNamedEntry, removeFromDict } from "../dict/dict";
import { copyEntry, dropTexts, entryExpires, entryHasTexts, entryName, writeEntry } from "../dict/entry";
import { findLiveEntry, hasLiveEntry, isLiveEntry } from "../dict/expiry";
import { ADDED, asTrie, Dict, isTrie, OVER_CAPACITY, PACKED_MAX, REMOVED, timerSize, Trie } from "../dict/header";
import { packedStart } from "../dict/packed";
import { cloneDict, formatDraft, releaseDict } from "../dict/version";
import { noteEdited, reweigh } from "../eviction/queues";
import { hasFieldTimer, stopFieldTimer } from "../expiry/field-timer";
import { purgeOnAccess } from "../expiry/fields";
import { inlineLength, typeOf } from "../keyspace/item";
import { find, lastSlot, removeItem, setLastSlot, touch } from "../keyspace/keys";
import { expiryOrNone, NO_EXPIRY } from "../keyspace/link";
import { shrinkItem } from "../keyspace/move";
import { SCRATCH_DRAFT, SCRATCH_ENTRY } from "../layout/memory";
import { STAT_EXPIRED_FIELDS } from "../layout/stats";
import { sizeOf } from "../memory/heap";
import { nodeAt } from "../memory/node";
import { fitsWithReserve } from "../memory/pages";
import { preserve } from "../snapshot/copy-on-write";
import { count, countMany } from "../stats";
import { failReply } from "../wire/reply";
import { makeSpaceForElements, storeDict } from "./store";
import { dictChanged, dictOf, outsideBytes } from "./value";

/** A command with more elements or argument bytes than this works in steps (elements.ts). */
export const ELEMENTS_AT_ONCE: u32 = 256;
export const BYTES_AT_ONCE: u32 = 128 * 1024;
/** Pages for a new slab in each size class of leaves. */
const SLABS_WORST: u32 = 256;

/** The dict being changed: the item's own, or a draft. It is empty if the key is missing. */
export let edited: Dict = changetype<Dict>(0);
/** The open key, its item or 0, and the item's index slot and `outsideBytes`. */
let openKey: Span = 0;
let openHash: u64 = 0;
let openItem: usize = 0;
let openSlot: usize = 0;
let bytesBefore: u32 = 0;
/** `edited` is the item's own dict. */
let isInPlace: bool = false;
/** A change ran out of memory. */
export let hasEditFailed: bool = false;

/**
 * Opens the key in argument `key` for changing up to `elements` elements. A write that `grows` is refused when memory
 * is full. Returns false after an error reply.
 */
export function openForWrite(key: usize, keyHash: u64, type: u32, elements: u32, grows: bool): bool {
  if (grows && !makeSpaceForElements(elements)) {
    outOfMemory();
    return false;
  }
  openKey = argSpan(key);
  openHash = keyHash;
  const item = find(root, argData(key), argLength(key), keyHash);
  openItem = item;
  openSlot = lastSlot();
  if (item == 0) {
    editDraft(formatDraft(SCRATCH_DRAFT, type));
    return true;
  }
  if (typeOf(item) != type) {
    wrongType();
    return false;
  }
  if (!noTouch) touch(item);
  purgeOnAccess(item);
  const dict = dictOf(item);
  // If memory may run out halfway, change a draft: a failure then leaves the key as it was.
  if (elements > 1 && !fitsWithReserve(SLABS_WORST + elements)) {
    editDraft(cloneDict(SCRATCH_DRAFT, dict));
    return true;
  }
  preserve(item);
  if (hasFieldTimer(item)) stopFieldTimer(item);
  if (isTrie(dict)) {
    bytesBefore = dict.bytes;
  } else {
    bytesBefore = 0;
    dict.capacity = <u16>min(<u32>(item + sizeOf(item) - packedStart(dict)) - timerSize(dict), PACKED_MAX);
  }
  editDraft(dict);
  isInPlace = true;
  return true;
}

/** Directs changes to a job's draft. No key is open, so there is nothing to close. */
@inline
export function editDraft(draft: Dict): void {
  edited = draft;
  isInPlace = false;
  hasEditFailed = false;
}

/** The live entry of that name, or 0. */
export function findElement(name: Span): usize {
  return findLiveEntry(edited, name, now);
}

/** Adds or replaces an element; `expiry` may be NEVER. Returns whether the name is new. */
export function putElement(name: Span, value: Span, expiry: i64): bool {
  const wasExpired = dropsExpired(name);
  if (writeEntry(SCRATCH_ENTRY, name, value, expiry)) return putScratchEntry(name) || wasExpired;
  hasEditFailed = true;
  return false;
}

/** Changes the expiry of a result of `findElement`. A long name or value is not copied. */
export function setElementExpiry(entry: usize, expiry: i64): void {
  copyEntry(SCRATCH_ENTRY, entry, expiry);
  putScratchEntry(entryName(SCRATCH_ENTRY));
}

/** Releases the entry's texts. Returns whether it was added. */
function putScratchEntry(name: Span): bool {
  const needsTimer = entryExpires(SCRATCH_ENTRY) && isInPlace && edited.expiring == 0;
  let result = needsTimer ? OVER_CAPACITY : putNamedEntry(edited, SCRATCH_ENTRY, name);
  if (result == OVER_CAPACITY) {
    endInPlace();
    edited = cloneDict(SCRATCH_DRAFT, edited);
    result = putEntry(edited, SCRATCH_ENTRY);
  }
  if (entryHasTexts(SCRATCH_ENTRY)) dropTexts(SCRATCH_ENTRY, 0);
  if (result < 0) hasEditFailed = true;
  return result == ADDED;
}

@inline
function endInPlace(): void {
  isInPlace = false;
  dictChanged(openItem);
  reweigh(openItem, bytesBefore, outsideBytes(openItem));
  noteEdited(openItem);
}

/** Call before replacing or removing an element. Returns whether it has expired, and counts it if so. */
@inline
function dropsExpired(name: Span): bool {
  const entry = edited.expiring == 0 ? 0 : findEntry(edited, name);
  if (entry == 0 || isLiveEntry(entry, now)) return false;
  count(STAT_EXPIRED_FIELDS);
  return true;
}

/** Returns whether the element existed. */
export function removeElement(name: Span): bool {
  const wasExpired = dropsExpired(name);
  const result = removeFromDict(edited, name);
  if (result < 0) hasEditFailed = true;
  return result == REMOVED && !wasExpired;
}

/** Empties `edited` if only expired elements are left, as a replica that has purged them would. */
@inline
export function clearIfExpired(): void {
  if (edited.expiring == 0 || hasLiveEntry(edited, now)) return;
  countMany(STAT_EXPIRED_FIELDS, edited.count);
  releaseDict(edited);
  formatDraft(changetype<usize>(edited), edited.type);
}

/** Whether the open item's size, weight and timer need no update, as after most writes to a trie. */
@inline
function isItemUnaffected(): bool {
  return isTrie(edited) && edited.bytes == bytesBefore && edited.expiring == 0
    && inlineLength(openItem) == <u32>offsetof<Trie>();
}

/** Results of `closeWrite`. */
export const WRITE_FAILED: u32 = 0;
export const WRITE_DONE: u32 = 1;
/** The last element is gone, and with it the key. The caller emits its own note, then NOTE_DEL. */
export const WRITE_EMPTIED: u32 = 2;

/** Ends the write. With WRITE_FAILED, the command's reply becomes an out-of-memory error. */
export function closeWrite(): u32 {
  const item = openItem;
  clearIfExpired();
  const isEmptied = item != 0 && edited.count == 0;
  if (!isInPlace) {
    setLastSlot(openSlot);
    const expiry = item == 0 ? NO_EXPIRY : expiryOrNone(item);
    hasEditFailed = hasEditFailed || !storeDict(item, openKey, openHash, edited, expiry);
    releaseDict(edited);
  } else if (!isEmptied && isItemUnaffected()) {
    isInPlace = false;
    nodeAt(asTrie(edited).root).parent = changetype<usize>(edited);
    noteEdited(item);
  } else {
    endInPlace();
    if (isEmptied) removeItem(root, openSlot, openHash, item);
    else shrinkItem(item, openSlot);
  }
  if (!hasEditFailed) return isEmptied ? WRITE_EMPTIED : WRITE_DONE;
  failReply();
  return WRITE_FAILED;
}
