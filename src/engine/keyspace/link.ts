/** Inserts items into the index, and copies items. */
import { journalNewKey } from "../unit/journal";
import { isJournaling } from "../unit/records";
import { followChange } from "../bins/follow";
import { stamp } from "../command/context";
import { sampleWrite } from "../curve/follow";
import { isSampled } from "../curve/sample";
import { noteNewItem, noteRewritten } from "../eviction/queues";
import { insert, Root } from "../index/table";
import { NOTE_NEW } from "../layout/note";
import { allocateItem, free } from "../memory/heap";
import { noteBytes, wanted } from "../notify";
import { noteForIndexes } from "../search/follow";
import { isExporting, state } from "../state";
import { dropValue, shareValue } from "../value/value";
import { hasWaitedKeys, signalStore } from "../wait/signal";
import { disposeItem } from "./dispose";
import { setExtension } from "./extension";
import {
  COMPRESSED, databaseOf, expiryOf, EXTENSION_FIELDS, flagsOf, formatItem, HAS_EXPIRY_FIELDS, HAS_EXTENSION,
  inlineLength, keyLength, keyOf, overhead, RAW, SEPARATE, TYPE_MASK, TYPE_STRING, typeOf, VOLATILE,
} from "./item";
import { initExpiry, lastSlot, removeHiddenLease, setLastSlot } from "./keys";

export const NO_EXPIRY: i64 = 0;

/**
 * Indexes `fresh`, replacing and freeing `old`, which must be the result of the last lookup (0 for a new key). If the
 * index cannot grow, frees `fresh` and returns false; a string's blob stays the caller's.
 */
export function linkItem(root: Root, old: usize, fresh: usize, hash: u64, expiry: i64): bool {
  if (hasWaitedKeys()) signalStore(old, fresh, hash);
  if (old != 0) {
    const flags = flagsOf(old);
    store<u32>(lastSlot(), <u32>fresh);
    disposeItem(root, old);
    if (expiry != NO_EXPIRY) initExpiry(root, fresh, expiry);
    noteRewritten(fresh, flags);
  } else {
    if (state().hasHiddenLease) removeHiddenLease(root, keyOf(fresh), keyLength(fresh), hash);
    const at = insert(root, fresh, hash);
    if (at == 0) {
      if (typeOf(fresh) != TYPE_STRING) dropValue(fresh);
      free(fresh);
      return false;
    }
    if (isJournaling()) journalNewKey(fresh, databaseOf(fresh), hash);
    if (isExporting()) followChange(fresh);
    setLastSlot(at);
    if (expiry != NO_EXPIRY) initExpiry(root, fresh, expiry);
    noteNewItem(fresh, hash);
    if (wanted(NOTE_NEW)) noteBytes(NOTE_NEW, databaseOf(fresh), keyOf(fresh), keyLength(fresh));
  }
  noteForIndexes(fresh);
  if (isSampled(hash)) sampleWrite(fresh, hash);
  return true;
}

/** When an item expires, NO_EXPIRY when it does not. */
@inline
export function expiryOrNone(item: usize): i64 {
  return (flagsOf(item) & VOLATILE) != 0 ? expiryOf(item) : NO_EXPIRY;
}

/**
 * Copies an item under another key, without indexing it. The value is shared. With `isExtended` the copy gets an empty
 * extension. Returns 0 if out of memory.
 */
export function copyItem(item: usize, database: u32, key: usize, keyBytes: u32, isExtended: bool): usize {
  const flags = flagsOf(item);
  const expires = (flags & VOLATILE) != 0;
  const valueBytes = (flags & SEPARATE) != 0 ? 4 : inlineLength(item);
  const fresh = allocateItem(overhead(keyBytes, expires) + (isExtended ? EXTENSION_FIELDS : 0) + valueBytes);
  if (fresh == 0) return 0;
  const kept = (flags & (TYPE_MASK | RAW | SEPARATE | COMPRESSED)) | (isExtended ? HAS_EXTENSION : 0);
  formatItem(fresh, kept | (expires ? HAS_EXPIRY_FIELDS : 0), database, key, keyBytes, stamp);
  if (isExtended) setExtension(fresh, 0, 0, 0);
  shareValue(fresh, item);
  return fresh;
}
