/**
 * Stores string values: short ones in the item, after the key, and long ones in a blob (keyspace/blob.ts). A value is
 * overwritten in place if it needs the same size class, as most cache writes do.
 */
import { copyLong } from "../../base/bytes";
import { database, root, stamp } from "../../command/context";
import { noteWritten } from "../../compression/candidates";
import { BLOB_HEADER, blobData, formatBlob } from "../../keyspace/blob";
import { hasTagSet, newCas, setExtension } from "../../keyspace/extension";
import {
  COMPRESSED, expiryOf, EXTENSION_FIELDS, flagsOf, formatItem, HAS_EXPIRY_FIELDS, HAS_EXTENSION, INLINE_ITEM_MAX,
  inlineLength, overhead, RAW, SEPARATE, setFlags, setInlineLength, TYPE_MASK, TYPE_STRING, valueField, VOLATILE,
} from "../../keyspace/item";
import { clearExpiry, setExpiry, touch } from "../../keyspace/keys";
import { linkItem } from "../../keyspace/link";
import { allocateItem, allocateRun, free } from "../../memory/heap";
import { FOR_WORK } from "../../memory/margin";
import { classOf } from "../../memory/slab";
import { preserve } from "../../snapshot/copy-on-write";
import { inheritTags } from "../../tags/tag-set";

/** Special expiry values: none, and keep the key's current one. */
export const NO_EXPIRY: i64 = 0;
export const KEEP_EXPIRY: i64 = i64.MIN_VALUE;

@inline
export function isString(item: usize): bool {
  return (flagsOf(item) & TYPE_MASK) == TYPE_STRING;
}

/**
 * Sets the key, found as `item` (or 0), to a string; `value` 0 fills it with zeros. Returns the item, or 0 if out of
 * memory, in which case the key is unchanged.
 */
export function putString(
  item: usize, key: usize, keyBytes: u32, hash: u64, value: usize, length: u32, expiry: i64,
): usize {
  if (item != 0 && fitsInPlace(item, keyBytes, length, expiry)) {
    preserve(item);
    copyLong(valueField(item), value, length);
    setInlineLength(item, length);
    setFlags(item, flagsOf(item) & ~RAW);
    if (expiry != KEEP_EXPIRY) {
      if (expiry != NO_EXPIRY) setExpiry(root, item, hash, expiry);
      else clearExpiry(root, item);
    }
    touch(item);
    noteWritten(item);
    return item;
  }
  const time = expiry == KEEP_EXPIRY ? expiryOrNone(item) : expiry;
  const tagged = taggedSource(item, expiry);
  const base = overhead(keyBytes, time != NO_EXPIRY) + (tagged != 0 ? EXTENSION_FIELDS : 0);
  if (base + length <= INLINE_ITEM_MAX) {
    const fresh = newItem(base + length, time != NO_EXPIRY ? HAS_EXPIRY_FIELDS : 0, key, keyBytes, tagged);
    if (fresh == 0) return 0;
    setInlineLength(fresh, length);
    if (value != 0) copyLong(fresh + base, value, length);
    else memory.fill(fresh + base, 0, length);
    return linkItem(root, item, fresh, hash, time) ? fresh : 0;
  }
  // The caller may have made space for an inline value, without the expiry or the tags that are kept.
  const blob = allocateRun(BLOB_HEADER + length, FOR_WORK);
  if (blob == 0) return 0;
  formatBlob(blob, length);
  if (value != 0) copyLong(blobData(blob), value, length);
  else memory.fill(blobData(blob), 0, length);
  const fresh = putBlob(item, key, keyBytes, hash, blob, expiry);
  if (fresh == 0) free(blob);
  return fresh;
}

/** `putString` with a value that is a blob already. The blob becomes the key's unless 0 is returned. */
export function putBlob(item: usize, key: usize, keyBytes: u32, hash: u64, blob: usize, expiry: i64): usize {
  const tagged = taggedSource(item, expiry);
  if (expiry == KEEP_EXPIRY) expiry = expiryOrNone(item);
  const expires = expiry != NO_EXPIRY;
  const size = overhead(keyBytes, expires) + (tagged != 0 ? EXTENSION_FIELDS : 0) + 4;
  const fresh = newItem(size, SEPARATE | (expires ? HAS_EXPIRY_FIELDS : 0), key, keyBytes, tagged);
  if (fresh == 0) return 0;
  store<u32>(valueField(fresh), <u32>blob);
  return linkItem(root, item, fresh, hash, expiry) ? fresh : 0;
}

/** A write that keeps the expiry keeps the tags. Returns the item that has them, or 0. */
@inline
function taggedSource(item: usize, expiry: i64): usize {
  return expiry == KEEP_EXPIRY && item != 0 && hasTagSet(item) ? item : 0;
}

/** Allocates an item that is to replace `tagged`, or has no tags if that is 0. Returns 0 if out of memory. */
@inline
function newItem(size: u32, flags: u32, key: usize, keyBytes: u32, tagged: usize): usize {
  const item = allocateItem(size);
  if (item == 0) return 0;
  formatItem(item, TYPE_STRING | flags | (tagged == 0 ? 0 : HAS_EXTENSION), database, key, keyBytes, stamp);
  if (tagged != 0) {
    setExtension(item, newCas(), 0, 0);
    inheritTags(item, tagged);
  }
  return item;
}

@inline
function expiryOrNone(item: usize): i64 {
  return item != 0 && (flagsOf(item) & VOLATILE) != 0 ? expiryOf(item) : NO_EXPIRY;
}

@inline
function fitsInPlace(item: usize, keyBytes: u32, length: u32, expiry: i64): bool {
  const flags = flagsOf(item);
  // A RESP write drops memcached's extension, so such an item cannot be reused.
  if ((flags & (TYPE_MASK | SEPARATE | HAS_EXTENSION | COMPRESSED)) != TYPE_STRING) return false;
  const fields = (flags & HAS_EXPIRY_FIELDS) != 0;
  if (expiry > NO_EXPIRY && !fields) return false;
  const base = overhead(keyBytes, fields);
  const size = base + length;
  return size <= INLINE_ITEM_MAX && classOf(size) == classOf(base + inlineLength(item));
}
