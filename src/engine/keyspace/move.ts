/** Moving an item to another block. */
import { moveBytes } from "../base/bytes";
import { noteLeaving, noteReplacement } from "../eviction/queues";
import { keyWheel, relink } from "../expiry/wheel";
import { allocateItem, canAllocate, free, sizeOf } from "../memory/heap";
import { preserve } from "../snapshot/copy-on-write";
import { valueMoved } from "../value/value";
import { extensionOf, newCas, setExtension } from "./extension";
import { EXTENSION_FIELDS, flagsOf, HAS_EXTENSION, itemBytes, setFlags, VOLATILE } from "./item";

/** Moves the item in `slot` to a block of `size` bytes. Returns its new address, or 0 if out of memory. */
export function moveItem(item: usize, slot: usize, size: u32): usize {
  const to = allocateItem(size);
  if (to == 0) return 0;
  noteLeaving(item);
  moveBytes(to, item, itemBytes(item));
  replaceItem(item, slot, to);
  return to;
}

/** Moves the item in `slot` to a smaller block if it uses under half of its own, and the limit allows for another. */
export function shrinkItem(item: usize, slot: usize): void {
  const size = itemBytes(item);
  if (size * 2 < sizeOf(item) && canAllocate(size)) moveItem(item, slot, size);
}

/** Moves the item in `slot` to a block with an extension. Returns its new address, or 0 if out of memory. */
export function addExtension(item: usize, slot: usize): usize {
  const size = itemBytes(item);
  const fresh = allocateItem(size + EXTENSION_FIELDS);
  if (fresh == 0) return 0;
  preserve(item);
  noteLeaving(item);
  const flags = flagsOf(item);
  const before = <u32>(extensionOf(item) - item);
  moveBytes(fresh, item, before);
  moveBytes(fresh + before + EXTENSION_FIELDS, item + before, size - before);
  setFlags(fresh, flags | HAS_EXTENSION);
  setExtension(fresh, newCas(), 0, 0);
  replaceItem(item, slot, fresh);
  return fresh;
}

/** Puts a copy of an item in its place in the index, the timers and the queues, and frees it. Call `noteLeaving` first. */
export function replaceItem(item: usize, slot: usize, copy: usize): void {
  putInPlace(item, slot, copy);
  noteReplacement(copy, flagsOf(copy));
}

/** The same without the queues, which the caller must tell. */
export function putInPlace(item: usize, slot: usize, copy: usize): void {
  store<u32>(slot, <u32>copy);
  if ((flagsOf(copy) & VOLATILE) != 0) relink(keyWheel(), copy);
  valueMoved(copy);
  free(item);
}
