/** Moving an item to another block. */
import { forget, noteReplacement } from "../eviction/queues";
import { relink } from "../expiry/wheel";
import { give, takeItem, takeItemAnyway } from "../memory/heap";
import { preserve } from "../snapshot/copy-on-write";
import { extensionOf, newCas, setExtension } from "./extension";
import { EXTENSION_FIELDS, flagsOf, HAS_EXTENSION, itemBytes, setFlags, VOLATILE } from "./item";

/** Moves the item at `place` to a block of `size` bytes; returns where it lies now, 0 when there is no memory. */
export function moveItem(item: usize, place: usize, size: u32): usize {
  const to = takeItem(size);
  if (to == 0) return 0;
  forget(item);
  memory.copy(to, item, itemBytes(item));
  store<u32>(place, <u32>to);
  if ((flagsOf(to) & VOLATILE) != 0) relink(to);
  give(item);
  noteReplacement(to, flagsOf(to));
  return to;
}

/** Gives the item at `place` an extension. It moves; returns where it lies now, 0 when there is no memory. */
export function addExtension(item: usize, place: usize): usize {
  const size = itemBytes(item);
  const fresh = takeItemAnyway(size + EXTENSION_FIELDS);
  if (fresh == 0) return 0;
  preserve(item);
  forget(item);
  const flags = flagsOf(item);
  const before = <u32>(extensionOf(item) - item);
  memory.copy(fresh, item, before);
  memory.copy(fresh + before + EXTENSION_FIELDS, item + before, size - before);
  setFlags(fresh, flags | HAS_EXTENSION);
  setExtension(fresh, newCas(), 0, 0);
  store<u32>(place, <u32>fresh);
  if ((flags & VOLATILE) != 0) relink(fresh);
  give(item);
  noteReplacement(fresh, flags);
  return fresh;
}
