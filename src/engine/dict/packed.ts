/**
 * The small form of a dict: entries without texts, one after another. As in Redis, they are in insertion order, and
 * those of an intset in numeric order.
 */
import { moveBytes } from "../base/bytes";
import { compareSpans, Span, spanData, spanLength } from "../base/span";
import { entryName, hasPlainName, plainEntrySize } from "./entry";
import { Dict } from "./header";

const MINUS: u8 = 0x2d;

@inline
export function packedStart(dict: Dict): usize {
  return changetype<usize>(dict) + offsetof<Dict>();
}

@inline
export function packedEnd(dict: Dict): usize {
  return packedStart(dict) + dict.bytes;
}

export function findPacked(dict: Dict, name: Span): usize {
  const data = spanData(name);
  const length = spanLength(name);
  for (let entry = packedStart(dict), end = packedEnd(dict); entry < end; entry += plainEntrySize(entry)) {
    if (hasPlainName(entry, data, length)) return entry;
  }
  return 0;
}

/** Where a new member of an intset belongs. */
export function placeOfInteger(dict: Dict, name: Span): usize {
  let entry = packedStart(dict);
  while (entry < packedEnd(dict) && isLess(entryName(entry), name)) entry += plainEntrySize(entry);
  return entry;
}

/** Compares two different integers in canonical decimal form. */
@inline
function isLess(a: Span, b: Span): bool {
  const isNegative = load<u8>(spanData(a)) == MINUS;
  if (isNegative != (load<u8>(spanData(b)) == MINUS)) return isNegative;
  return (compareSpans(a, b) < 0) != isNegative;
}

/** Changes the `before` bytes at `at` into `after` bytes, by moving the entries that follow. */
@inline
export function resizePacked(dict: Dict, at: usize, before: u32, after: u32): void {
  if (before == after) return;
  moveBytes(at + after, at + before, <u32>(packedEnd(dict) - at) - before);
  dict.bytes += after - before;
}
