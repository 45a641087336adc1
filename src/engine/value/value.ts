/**
 * What the keyspace does with a value of any type. An item's inline value can be copied byte by byte. It may refer to
 * more memory: a string to its blob, a hash or set to the nodes of its trie, any other type to those of its trees.
 */
import { moveBytes } from "../base/bytes";
import { forgetCopy } from "../compression/copies";
import { bytesSavedBy, isCompressed } from "../compression/value";
import { earliestExpiry, hasLiveEntry } from "../dict/expiry";
import { asTrie, Dict, dictSize, isTrie } from "../dict/header";
import { cloneDict } from "../dict/version";
import { isCold, stubOf } from "../disk/stub";
import { fieldTimerMoved, hasFieldTimer, startFieldTimer, stopFieldTimer } from "../expiry/field-timer";
import { dropBlob, shareBlob } from "../keyspace/blob";
import { databaseRoot, USE_LIVE } from "../keyspace/databases";
import { hasTagSet, tagSetOf } from "../keyspace/extension";
import {
  blobOfItem, expiryOf, FIELD_TIMER, flagsOf, HAS_EXTENSION, inlineLength, SEPARATE, setInlineLength, storedData,
  TYPE_HASH, TYPE_LIST, TYPE_MODULE, TYPE_STREAM, TYPE_STRING, TYPE_ZSET, typeOf, valueField, VOLATILE,
} from "../keyspace/item";
import { sizeOf } from "../memory/heap";
import { noteValueSize } from "../memory/largest";
import { nodeAt } from "../memory/node";
import { state } from "../state";
import { isGone, tagsOf } from "../tags/tag-set";
import { bytesOfTrees, moduleOf, moduleOfFormat, TreeFormat, TreeValue, typeOfFormat } from "../tree/header";
import { adoptTrees, cloneTrees } from "../tree/version";
import { isDictType, releaseVersion, versionNodeBytes } from "./any-version";

@inline
export function isDict(item: usize): bool {
  return isDictType(typeOf(item));
}

@inline
export function dictOf(item: usize): Dict {
  return changetype<Dict>(valueField(item));
}

/** Only such a hash can have long values. */
@inline
export function isHashTrie(item: usize): bool {
  return typeOf(item) == TYPE_HASH && isTrie(dictOf(item));
}

/** Whether it is a list, a sorted set, a stream or a module value. */
@inline
export function isTreeType(type: u32): bool {
  return ((1 << type) & ((1 << TYPE_LIST) | (1 << TYPE_ZSET) | (1 << TYPE_STREAM) | (1 << TYPE_MODULE))) != 0;
}

@inline
export function hasTrees(item: usize): bool {
  return isTreeType(typeOf(item));
}

@inline
export function treesOf(item: usize): TreeValue {
  return changetype<TreeValue>(valueField(item));
}

/** Whether the item has that type, and belongs to that module if any. */
@inline
export function hasFormat(item: usize, format: TreeFormat): bool {
  if (typeOf(item) != typeOfFormat(format)) return false;
  return moduleOfFormat(format) == 0 || moduleOf(treesOf(item)) == moduleOfFormat(format);
}

/** Memory that the value uses outside its item. Shared memory counts for each item that refers to it. */
@inline
export function outsideBytes(item: usize): u32 {
  if ((flagsOf(item) & SEPARATE) != 0) return sizeOf(blobOfItem(item));
  return typeOf(item) == TYPE_STRING ? 0 : versionNodeBytes(valueField(item));
}

/** Memory of an item, its value and its tag set. */
export function weightOfItem(item: usize): u32 {
  return sizeOf(item) + outsideBytes(item) + (hasTagSet(item) ? sizeOf(tagSetOf(item)) : 0);
}

/** At least an item's weight, and at least the length of its content. Admission to the log estimates with it. */
export function expandedWeight(item: usize): u32 {
  // A stub looks like a compressed value, but has no table of blocks for `bytesSavedBy` to subtract.
  if (isCold(item)) return weightOfItem(item) + stubOf(item).length;
  const saved = isCompressed(item) ? bytesSavedBy(storedData(item)) : isHashTrie(item) ? asTrie(dictOf(item)).saved : 0;
  return <u32>min<i64>(<i64>weightOfItem(item) + max(saved, 0), u32.MAX_VALUE);
}

/** Gives the new item `to` the value of `from`, in constant time. Both have the same type and form. */
export function shareValue(to: usize, from: usize): void {
  if ((flagsOf(from) & SEPARATE) != 0) {
    shareBlob(blobOfItem(from));
    store<u32>(valueField(to), <u32>blobOfItem(from));
  } else if (isDict(from)) {
    cloneDict(valueField(to), dictOf(from));
    dictChanged(to);
  } else if (hasTrees(from)) {
    giveTrees(to, treesOf(from));
  } else {
    setInlineLength(to, inlineLength(from));
    moveBytes(valueField(to), valueField(from), inlineLength(from));
  }
}

/** Gives a new item a version of the value. */
export function giveTrees(item: usize, value: TreeValue): void {
  setInlineLength(item, value.size);
  noteValueSize(bytesOfTrees(value));
  adoptTrees(cloneTrees(valueField(item), value));
}

/** Releases the value of an item that is about to be freed, in constant time. */
@inline
export function dropValue(item: usize): void {
  if (isCompressed(item) && !isCold(item)) forgetCopy(storedData(item));
  if ((flagsOf(item) & SEPARATE) != 0) dropBlob(blobOfItem(item));
  else if (typeOf(item) != TYPE_STRING) dropElements(item);
}

function dropElements(item: usize): void {
  stopFieldTimer(item);
  const s = state();
  const garbage = s.garbageNodes;
  releaseVersion(valueField(item));
  // The keys of a flushed database have been counted.
  if (s.garbageNodes != garbage && databaseRoot(item).use == USE_LIVE) s.garbageValues++;
}

/** Call after copying an item to another block. */
export function valueMoved(item: usize): void {
  if (isDict(item)) adoptRoot(item);
  else if (hasTrees(item)) adoptTrees(treesOf(item));
  if (hasFieldTimer(item)) fieldTimerMoved(item);
  if (hasTagSet(item)) tagsOf(item).item = item;
}

/** Call after writing the dict of a new item, or changing one whose timer was stopped. */
export function dictChanged(item: usize): void {
  const dict = dictOf(item);
  setInlineLength(item, dictSize(dict));
  noteValueSize(dict.bytes);
  adoptRoot(item);
  if (dict.expiring != 0) startFieldTimer(item, earliestExpiry(dict));
}

@inline
function adoptRoot(item: usize): void {
  if (isTrie(dictOf(item))) nodeAt(asTrie(dictOf(item)).root).parent = valueField(item);
}

/** Whether the item has nothing that could make it count as missing. */
@inline
export function isAlwaysPresent(item: usize): bool {
  return (flagsOf(item) & (VOLATILE | FIELD_TIMER | HAS_EXTENSION)) == 0;
}

/** Whether the key counts as missing at `time`: it has expired, or all its fields have, or a tag is invalidated. */
@inline
export function hasExpired(item: usize, time: i64): bool {
  if (isAlwaysPresent(item)) return false;
  if ((flagsOf(item) & VOLATILE) != 0 && expiryOf(item) <= time) return true;
  if (hasTagSet(item)) return isGone(tagsOf(item));
  return hasFieldTimer(item) && !hasLiveEntry(dictOf(item), time);
}
