/** Builds a draft from the elements of a file or a DUMP payload. */
import { isBlobSpan, Span, spanLength } from "../base/span";
import { putInDict } from "../dict/dict";
import { asTrie, Dict, isTrie, NOT_ALLOCATED } from "../dict/header";
import { PAGE } from "../layout/memory";
import { nodeAt } from "../memory/node";
import { SLAB_BLOCK_MAX, SLAB_SIZE } from "../memory/slab";

/**
 * Adds an element to a draft that began empty. `findSpace` works like `makeSpace`, and may evict or move any item.
 * Returns ADDED, EXISTED or NOT_ALLOCATED.
 */
export function addToDraft(draft: Dict, name: Span, value: Span, expiry: i64, findSpace: (size: u32) => bool): i32 {
  const copied = copiedBytes(name) + copiedBytes(value);
  if (isTrie(draft) || copied > SLAB_BLOCK_MAX) {
    // Growing leaves keep changing their size class. A known parent lets compaction recover the blocks they leave.
    if (isTrie(draft)) nodeAt(asTrie(draft).root).parent = changetype<usize>(draft);
    if (!findSpace(max(SLAB_SIZE, copied + 2 * PAGE))) return NOT_ALLOCATED;
  }
  return putInDict(draft, name, value, expiry);
}

@inline
function copiedBytes(bytes: Span): u32 {
  return isBlobSpan(bytes) ? 0 : spanLength(bytes);
}
