/** Values that memcached's protocols write: strings whose item has an extension. */
import { copyLong } from "../../base/bytes";
import { adoptBlob, argData, argLength, database, hash, isExternal, root, stamp } from "../../command/context";
import { keyBytes, keyData } from "../../command/key";
import { noteWritten } from "../../compression/candidates";
import { makeSpace } from "../../eviction/reclaim";
import { BLOB_HEADER, dropBlob, formatBlob } from "../../keyspace/blob";
import { hasTagSet, setExtension } from "../../keyspace/extension";
import {
  COMPRESSED, EXTENSION_FIELDS, flagsOf, formatItem, HAS_EXPIRY_FIELDS, HAS_EXTENSION, INLINE_ITEM_MAX, inlineLength,
  overhead, SEPARATE, setInlineLength, storedData, TYPE_MASK, TYPE_STRING, valueField,
} from "../../keyspace/item";
import { clearExpiry, setExpiry, touch } from "../../keyspace/keys";
import { expiryOrNone, linkItem } from "../../keyspace/link";
import { allocateItem, allocateRun } from "../../memory/heap";
import { FOR_WORK } from "../../memory/margin";
import { classOf } from "../../memory/slab";
import { preserve } from "../../snapshot/copy-on-write";
import { inheritTags } from "../../tags/tag-set";
import { KEEP_EXPIRY, NO_EXPIRY } from "../string/value";
import { makeSpaceWithBlob } from "../string/space";

@inline
function baseSize(expires: bool): u32 {
  return overhead(keyBytes(), expires) + EXTENSION_FIELDS;
}

/** Makes space for a value of the current key. Returns false if out of memory. */
export function makeSpaceForValue(length: u32, expires: bool): bool {
  const size = baseSize(expires) + length;
  return size <= INLINE_ITEM_MAX ? makeSpace(size) : makeSpaceWithBlob(baseSize(expires), length);
}

/** The same for `putValue`. An external argument already has its blob. */
export function makeSpaceToPut(value: usize, expires: bool): bool {
  return makeSpaceForValue(isExternal(value) ? 4 : argLength(value), expires);
}

/** Sets the current key, found as `item` (or 0), to an argument. Returns the item, or 0 if out of memory. */
export function putValue(item: usize, value: usize, expiry: i64, flags: u32, marks: u32, cas: u64): usize {
  const length = argLength(value);
  if (item != 0 && !isExternal(value) && fitsInPlace(item, length, expiry)) {
    preserve(item);
    copyLong(valueField(item), argData(value), length);
    setInlineLength(item, length);
    if (expiry != KEEP_EXPIRY) {
      if (expiry != NO_EXPIRY) setExpiry(root, item, hash, expiry);
      else clearExpiry(root, item);
    }
    setExtension(item, cas, flags, marks);
    touch(item);
    noteWritten(item);
    return item;
  }
  if (expiry == KEEP_EXPIRY) expiry = item == 0 ? NO_EXPIRY : expiryOrNone(item);
  const blob = isExternal(value) ? adoptBlob(value) : 0;
  const fresh = newItem(length, blob, expiry != NO_EXPIRY);
  if (fresh == 0) return 0;
  if (blob == 0) copyLong(storedData(fresh), argData(value), length);
  setExtension(fresh, cas, flags, marks);
  return install(item, fresh, expiry);
}

/** Like `putValue`, for the concatenation of two byte ranges. Either may be part of the key's old value. */
export function putJoined(
  item: usize, first: usize, firstBytes: u32, second: usize, secondBytes: u32,
  expiry: i64, flags: u32, marks: u32, cas: u64, keepsTags: bool = false,
): usize {
  const fresh = newItem(firstBytes + secondBytes, 0, expiry != NO_EXPIRY);
  if (fresh == 0) return 0;
  memory.copy(storedData(fresh), first, firstBytes);
  memory.copy(storedData(fresh) + firstBytes, second, secondBytes);
  setExtension(fresh, cas, flags, marks);
  if (keepsTags && item != 0 && hasTagSet(item)) inheritTags(fresh, item);
  return install(item, fresh, expiry);
}

/** Allocates an unindexed item for the current key. Its value is `blob`, or `length` bytes for the caller to fill. */
function newItem(length: u32, blob: usize, expires: bool): usize {
  const base = baseSize(expires);
  const flags = TYPE_STRING | HAS_EXTENSION | (expires ? HAS_EXPIRY_FIELDS : 0);
  if (blob == 0 && base + length <= INLINE_ITEM_MAX) {
    const item = allocateItem(base + length);
    if (item == 0) return 0;
    formatItem(item, flags, database, keyData(), keyBytes(), stamp);
    setInlineLength(item, length);
    return item;
  }
  if (blob == 0) {
    blob = allocateRun(BLOB_HEADER + length, FOR_WORK);
    if (blob == 0) return 0;
    formatBlob(blob, length);
  }
  const item = allocateItem(base + 4);
  if (item == 0) {
    dropBlob(blob);
    return 0;
  }
  formatItem(item, flags | SEPARATE, database, keyData(), keyBytes(), stamp);
  store<u32>(valueField(item), <u32>blob);
  return item;
}

function install(item: usize, fresh: usize, expiry: i64): usize {
  const blob: usize = (flagsOf(fresh) & SEPARATE) != 0 ? load<u32>(valueField(fresh)) : 0;
  if (linkItem(root, item, fresh, hash, expiry)) return fresh;
  if (blob != 0) dropBlob(blob);
  return 0;
}

@inline
function fitsInPlace(item: usize, length: u32, expiry: i64): bool {
  const flags = flagsOf(item);
  if ((flags & (TYPE_MASK | SEPARATE | HAS_EXTENSION | COMPRESSED)) != (TYPE_STRING | HAS_EXTENSION)) return false;
  if (hasTagSet(item)) return false;
  const fields = (flags & HAS_EXPIRY_FIELDS) != 0;
  if (expiry > NO_EXPIRY && !fields) return false;
  const base = baseSize(fields);
  const size = base + length;
  return size <= INLINE_ITEM_MAX && classOf(size) == classOf(base + inlineLength(item));
}
