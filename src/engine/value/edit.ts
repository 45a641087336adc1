/**
 * The one way to change the dict of a key: `openForWrite`, then `putElement` and `removeElement`, then `closeWrite`.
 * It takes care of eviction, snapshots, the item's size and weight, and of creating and removing the key. One key is
 * open at a time, and `makeSpace` must not run meanwhile.
 */
import { Span } from "../base/span";
import { argData, argLength, argSpan, noTouch, now, root } from "../command/context";
import { outOfMemory, wrongType } from "../command/errors";
import { putInDict, removeFromDict } from "../dict/dict";
import { findLiveEntry } from "../dict/expiry";
import { ADDED, Dict, isTrie, OVER_CAPACITY, PACKED_MAX, REMOVED } from "../dict/header";
import { packedStart } from "../dict/packed";
import { cloneDict, formatDraft, releaseDict } from "../dict/version";
import { reweigh } from "../eviction/queues";
import { itemBytes, typeOf } from "../keyspace/item";
import { find, lastSlot, removeItem, setLastSlot, touch } from "../keyspace/keys";
import { expiryOrNone, NO_EXPIRY } from "../keyspace/link";
import { moveItem } from "../keyspace/move";
import { SCRATCH_DRAFT } from "../layout/memory";
import { sizeOf } from "../memory/heap";
import { fitsWithReserve } from "../memory/pages";
import { preserve } from "../snapshot/copy-on-write";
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
/** A change ran out of memory. */
export let hasEditFailed: bool = false;

/**
 * Opens the key in argument `key` for changing up to `elements` elements. A write that `grows` is refused when memory is
 * full. Returns false after an error reply.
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
  const dict = dictOf(item);
  // If memory may run out halfway, change a draft: a failure then leaves the key as it was.
  if (elements > 1 && !fitsWithReserve(SLABS_WORST + elements)) {
    editDraft(cloneDict(SCRATCH_DRAFT, dict));
    return true;
  }
  preserve(item);
  bytesBefore = outsideBytes(item);
  if (!isTrie(dict)) dict.capacity = <u16>min(<u32>(item + sizeOf(item) - packedStart(dict)), PACKED_MAX);
  editDraft(dict);
  return true;
}

/** Directs changes to a job's draft. No key is open, so there is nothing to close. */
@inline
export function editDraft(draft: Dict): void {
  edited = draft;
  hasEditFailed = false;
}

/** The live entry of that name, or 0. */
export function findElement(name: Span): usize {
  return findLiveEntry(edited, name, now);
}

/** Adds or replaces an element; `expiry` may be NEVER. Returns whether the name is new. */
export function putElement(name: Span, value: Span, expiry: i64): bool {
  let result = putInDict(edited, name, value, expiry);
  if (result == OVER_CAPACITY) {
    dictChanged(openItem);
    edited = cloneDict(SCRATCH_DRAFT, edited);
    result = putInDict(edited, name, value, expiry);
  }
  if (result < 0) hasEditFailed = true;
  return result == ADDED;
}

/** Returns whether the element existed. */
export function removeElement(name: Span): bool {
  const result = removeFromDict(edited, name);
  if (result < 0) hasEditFailed = true;
  return result == REMOVED;
}

/** Results of `closeWrite`. */
export const WRITE_FAILED: u32 = 0;
export const WRITE_DONE: u32 = 1;
/** The last element is gone, and with it the key. The caller emits its own note, then NOTE_DEL. */
export const WRITE_EMPTIED: u32 = 2;

/** Ends the write. With WRITE_FAILED, the command's reply becomes an out-of-memory error. */
export function closeWrite(): u32 {
  const item = openItem;
  const isEmptied = item != 0 && edited.count == 0;
  if (changetype<usize>(edited) == SCRATCH_DRAFT) {
    setLastSlot(openSlot);
    const expiry = item == 0 ? NO_EXPIRY : expiryOrNone(item);
    hasEditFailed = hasEditFailed || !storeDict(item, openKey, openHash, edited, expiry);
    releaseDict(edited);
  } else {
    dictChanged(item);
    reweigh(item, bytesBefore, outsideBytes(item));
    if (isEmptied) removeItem(root, openSlot, openHash, item);
    else if (itemBytes(item) * 2 < sizeOf(item)) moveItem(item, openSlot, itemBytes(item));
  }
  if (!hasEditFailed) return isEmptied ? WRITE_EMPTIED : WRITE_DONE;
  failReply();
  return WRITE_FAILED;
}
