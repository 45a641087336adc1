/**
 * What the keyspace does with a value of any type. An item's inline value can be copied byte by byte. It may refer to
 * more memory: a string to its blob, a hash or set to the nodes of its trie.
 */
import { asTrie, Dict, dictSize, isTrie } from "../dict/header";
import { cloneDict, releaseDict } from "../dict/version";
import { dropBlob, shareBlob } from "../keyspace/blob";
import {
  blobOfItem, flagsOf, inlineLength, SEPARATE, setInlineLength, TYPE_HASH, TYPE_SET, TYPE_STRING, typeOf, valueField,
} from "../keyspace/item";
import { sizeOf } from "../memory/heap";
import { nodeAt } from "../memory/node";

@inline
export function isDict(item: usize): bool {
  return typeOf(item) == TYPE_HASH || typeOf(item) == TYPE_SET;
}

@inline
export function dictOf(item: usize): Dict {
  return changetype<Dict>(valueField(item));
}

/** Memory that the value uses outside its item. Shared memory counts for each item that refers to it. */
@inline
export function outsideBytes(item: usize): u32 {
  if ((flagsOf(item) & SEPARATE) != 0) return sizeOf(blobOfItem(item));
  return isDict(item) && isTrie(dictOf(item)) ? dictOf(item).bytes : 0;
}

/** Memory of an item and its value. */
export function weightOfItem(item: usize): u32 {
  return sizeOf(item) + outsideBytes(item);
}

/** Gives the new item `to` the value of `from`, in constant time. Both have the same type and SEPARATE flag. */
export function shareValue(to: usize, from: usize): void {
  if ((flagsOf(from) & SEPARATE) != 0) {
    shareBlob(blobOfItem(from));
    store<u32>(valueField(to), <u32>blobOfItem(from));
  } else if (isDict(from)) {
    cloneDict(valueField(to), dictOf(from));
    dictChanged(to);
  } else {
    setInlineLength(to, inlineLength(from));
    memory.copy(valueField(to), valueField(from), inlineLength(from));
  }
}

/** Releases the value of an item that is about to be freed, in constant time. */
@inline
export function dropValue(item: usize): void {
  if ((flagsOf(item) & SEPARATE) != 0) dropBlob(blobOfItem(item));
  else if (typeOf(item) != TYPE_STRING) releaseDict(dictOf(item));
}

/** Call after copying an item to another block. */
export function valueMoved(item: usize): void {
  if (isDict(item) && isTrie(dictOf(item))) nodeAt(asTrie(dictOf(item)).root).parent = valueField(item);
}

/** Call after an item's dict has been written or changed. */
export function dictChanged(item: usize): void {
  setInlineLength(item, dictSize(dictOf(item)));
  valueMoved(item);
}
