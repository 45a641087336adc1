/**
 * Gives a key's string the other form. That is no change of the key: its new item has the old one's header, with the
 * CAS id and the snapshot's mark, and nobody is told. A string that is expanded is stored as a snapshot would load it.
 */
import { copyLong, moveBytes } from "../base/bytes";
import { noteLeaving } from "../eviction/queues";
import { hashOf } from "../index/hash";
import { slotOf } from "../index/table";
import { BLOB_HEADER, formatBlob } from "../keyspace/blob";
import { databaseRoot } from "../keyspace/databases";
import {
  COMPRESSED, flagsOf, INLINE_ITEM_MAX, keyLength, keyOf, QUEUED, RAW, SEPARATE, setFlags, setInlineLength, storedData,
  valueField,
} from "../keyspace/item";
import { replaceItem } from "../keyspace/move";
import { COMPRESS_MIN } from "../layout/compression";
import { STAT_COMPRESSIONS } from "../layout/stats";
import { allocateItem, allocateRun, free } from "../memory/heap";
import { FOR_WORK } from "../memory/margin";
import { count } from "../stats";
import { dropValue, weightOfItem } from "../value/value";
import { writePlain } from "./copies";
import { expandedLength, isRecent } from "./value";

/** Replaces a plain item, unless that would gain nothing or memory has run out. */
export function storeCompressed(item: usize, value: usize, bytes: u32, mustGain: bool): void {
  const fresh = newForm(item, bytes);
  if (fresh == 0) return;
  if (mustGain && weightOfItem(fresh) >= weightOfItem(item)) {
    dropValue(fresh);
    free(fresh);
    return;
  }
  copyLong(storedData(fresh), value, bytes);
  setFlags(fresh, flagsOf(fresh) | COMPRESSED);
  replaceForm(item, fresh);
  count(STAT_COMPRESSIONS);
}

/**
 * Replaces a compressed item before an edit in place, or because it `isHot`. It evicts nothing, but may use the margin.
 * Returns the new item, or 0 if out of memory.
 */
export function storeExpanded(item: usize, isHot: bool = false): usize {
  const fresh = newForm(item, expandedLength(item));
  if (fresh == 0) return 0;
  writePlain(storedData(item), storedData(fresh));
  // An edit long after the last compression counts as the first, so the string is compressed again at once.
  if (expandedLength(item) >= COMPRESS_MIN && !isRecent(item)) setFlags(fresh, flagsOf(fresh) & ~RAW);
  if (isHot) setFlags(fresh, flagsOf(fresh) | RAW);
  replaceForm(item, fresh);
  return fresh;
}

/** An item that is like `item` up to its value, for which it has `bytes`; or 0. */
export function newForm(item: usize, bytes: u32): usize {
  const head = <u32>(valueField(item) - item);
  const isInline = head + bytes <= INLINE_ITEM_MAX;
  const blob: usize = isInline ? 0 : allocateRun(BLOB_HEADER + bytes, FOR_WORK);
  const fresh: usize = isInline || blob != 0 ? allocateItem(head + (isInline ? bytes : 4)) : 0;
  if (fresh == 0) {
    if (blob != 0) free(blob);
    return 0;
  }
  moveBytes(fresh, item, head);
  setFlags(fresh, (flagsOf(item) & ~(COMPRESSED | SEPARATE | QUEUED)) | (isInline ? 0 : SEPARATE));
  setInlineLength(fresh, isInline ? bytes : 0);
  if (!isInline) {
    formatBlob(blob, bytes);
    store<u32>(valueField(fresh), <u32>blob);
  }
  return fresh;
}

function replaceForm(item: usize, fresh: usize): void {
  noteLeaving(item);
  dropValue(item);
  replaceItem(item, slotOf(databaseRoot(item), item, hashOf(keyOf(item), keyLength(item))), fresh);
}
