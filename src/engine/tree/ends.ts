/**
 * Adds or removes one record at an end of a tree, if only the end leaf's offsets and the sums above it change. That is
 * the usual case for queues and logs, and needs no search and no path. change.ts does the other cases.
 */
import { copyBytes } from "../base/bytes";
import { Span, spanData, spanLength } from "../base/span";
import { nodeAt } from "../memory/node";
import { childrenIn, isTreeBranch, recountFirst, recountLast, setSlotPrefix, subtreeAt } from "./branch";
import { Tree } from "./header";
import { extendLeaf, hasText, recordsIn, shortenLeaf, TREE_LEAF_MAX } from "./leaf";
import { leafOfPlace, NO_PLACE, Place, placeIn, prefixAt, RECORD_INLINE_MAX } from "./record";

/** From this size on, a tree's end leaves begin at full size, and do not shrink while records leave at that end. */
export const LARGE_TREE: u32 = 16 * TREE_LEAF_MAX;

/** No record moves, so the head and the tail may be in the same leaf. */
export function tryAddAtEnd(tree: Tree, isBack: bool, head: Span, tail: Span): bool {
  const size = spanLength(head) + spanLength(tail);
  if (tree.root == 0 || size > RECORD_INLINE_MAX) return false;
  const leaf = ownEndLeaf(tree, isBack);
  const record = leaf == 0 ? 0 : extendLeaf(leaf, isBack, size);
  if (record == 0) return false;
  copyBytes(record, spanData(head), spanLength(head));
  copyBytes(record + spanLength(head), spanData(tail), spanLength(tail));
  endChanged(tree, leaf, isBack, 1);
  return true;
}

/** The last or first record if `removeEnd` can remove it, else NO_PLACE. */
@inline
export function removableEnd(tree: Tree, isBack: bool): Place {
  const leaf = tree.root == 0 || nodeAt(tree.root).size < LARGE_TREE ? 0 : ownEndLeaf(tree, isBack);
  if (leaf == 0 || recordsIn(leaf) == 1) return NO_PLACE;
  const i = isBack ? recordsIn(leaf) - 1 : 0;
  return hasText(leaf, i) ? NO_PLACE : placeIn(leaf, i);
}

export function removeEnd(tree: Tree, end: Place, isBack: bool): void {
  shortenLeaf(leafOfPlace(end), isBack);
  endChanged(tree, leafOfPlace(end), isBack, -1);
}

/** 0 if a node on the way is shared, or has forgotten its parent: `descend` mends both. */
@inline
function ownEndLeaf(tree: Tree, isBack: bool): usize {
  let node = tree.root;
  while (nodeAt(node).references == 1 && nodeAt(node).parent != 0) {
    if (!isTreeBranch(node)) return node;
    node = subtreeAt(node, isBack ? childrenIn(node) - 1 : 0);
  }
  return 0;
}

@inline
function endChanged(tree: Tree, leaf: usize, isBack: bool, change: i32): void {
  tree.count += change;
  let node = leaf;
  if (isBack) {
    while (node != tree.root) {
      node = nodeAt(node).parent;
      recountLast(node, change);
    }
    return;
  }
  const prefix = prefixAt(placeIn(leaf, 0));
  while (node != tree.root) {
    node = nodeAt(node).parent;
    recountFirst(node, change);
    setSlotPrefix(node, 0, prefix);
  }
}
