/**
 * Splits and merges, starting at the node below the path (path.ts). They keep the records, and leave a valid tree when
 * out of memory. The path is invalid afterwards.
 */
import { freeNode, nodeAt } from "../memory/node";
import { appendSubtrees, childrenIn, FANOUT, insertSubtree, isTreeBranch, newTreeBranch, subtreeAt } from "./branch";
import { Tree } from "./header";
import {
  bytesOfRecords, capacityOf, EMPTY_LEAF_BYTES, prependRecords, RECORDS_MAX, recordsIn, TREE_LEAF_MAX, usedInLeaf,
} from "./leaf";
import { copyOfPart, freeTreeNode, releaseCopied } from "./nodes";
import { ascend, pathBranch, pathDepth, pathRank, pathSlot, renewNode, replaceSubtrees, setRoot } from "./path";

/** Where a record is being inserted. A split at an end of the tree leaves full nodes behind. */
export const INSIDE: u32 = 0;
export const AT_FRONT: u32 = 1;
export const AT_BACK: u32 = 2;

/** A leaf shrinks if it wastes half its block, and at least this many bytes. */
const WASTE_MIN: u32 = 128;

@inline
export function canAddSibling(): bool {
  return pathDepth != 0 && childrenIn(pathBranch(pathDepth - 1)) < FANOUT;
}

/** One step towards splitting a full leaf: full ancestors come first. Returns false if out of memory. */
export function splitOnce(tree: Tree, node: usize, where: u32): bool {
  while (pathDepth != 0 && !canAddSibling()) node = ascend();
  if (pathDepth == 0) return addLevel(tree);
  const end: u32 = nodeAt(node).count;
  const middle = where == AT_FRONT ? 1 : where == AT_BACK ? end - 1 : middleOf(node);
  const left = copyOfPart(node, 0, middle, 0);
  const right = left == 0 ? 0 : copyOfPart(node, middle, end, 0);
  if (right != 0) replaceSubtrees(tree, pathSlot(pathDepth - 1), 1, left, right);
  else if (left != 0) freeTreeNode(left);
  return right != 0;
}

/** Ascending insertions never return to a leaf's left half, so it should not spill into a larger size class. */
function middleOf(node: usize): u32 {
  let middle = <u32>nodeAt(node).count >> 1;
  if (isTreeBranch(node) || pathRank < middle) return middle;
  while (EMPTY_LEAF_BYTES + bytesOfRecords(node, 0, middle) > TREE_LEAF_MAX / 2) middle--;
  return middle;
}

function addLevel(tree: Tree): bool {
  if (nodeAt(tree.root).references != 1 && renewNode(tree, tree.root, 0) == 0) return false;
  const branch = newTreeBranch();
  if (branch == 0) return false;
  nodeAt(tree.root).depth = 1;
  insertSubtree(branch, 0, tree.root);
  setRoot(tree, branch);
  return true;
}

/** How full a node is, in 1/TREE_LEAF_MAX. */
@inline
function fillOf(node: usize): u32 {
  if (isTreeBranch(node)) return childrenIn(node) * (TREE_LEAF_MAX / FANOUT);
  return max(usedInLeaf(node), recordsIn(node) * (TREE_LEAF_MAX / RECORDS_MAX));
}

/** Call after a removal from the node. */
export function tidyNode(tree: Tree, node: usize): void {
  if (!isTreeBranch(node) && capacityOf(node) - usedInLeaf(node) >= max(usedInLeaf(node), WASTE_MIN)) {
    node = renewNode(tree, node, 0);
  }
  while (node != 0 && pathDepth != 0 && fillOf(node) <= TREE_LEAF_MAX / 4) node = mergeWithSibling(tree);
  while (isTreeBranch(tree.root) && childrenIn(tree.root) == 1 && removeLevel(tree));
}

/** Returns the parent, or 0 if there is nothing more to merge. */
function mergeWithSibling(tree: Tree): usize {
  const parent = pathBranch(pathDepth - 1);
  if (childrenIn(parent) == 1) return ascend();
  const slot = max<u32>(pathSlot(pathDepth - 1), 1) - 1;
  const left = subtreeAt(parent, slot);
  const right = subtreeAt(parent, slot + 1);
  if (fillOf(left) + fillOf(right) > TREE_LEAF_MAX * 3 / 4) return 0;
  const merged = isTreeBranch(left)
    ? copyOfPart(left, 0, childrenIn(left), 0)
    : copyOfPart(right, 0, recordsIn(right), usedInLeaf(left) - EMPTY_LEAF_BYTES);
  if (merged == 0) return 0;
  if (isTreeBranch(left)) appendSubtrees(merged, right, 0, childrenIn(right));
  else prependRecords(merged, left, 0, recordsIn(left));
  return replaceSubtrees(tree, slot, 2, merged, 0);
}

/** The root's only child is copied, because another version may have it below its root. */
function removeLevel(tree: Tree): bool {
  const old = tree.root;
  const child = subtreeAt(old, 0);
  const fresh = copyOfPart(child, 0, nodeAt(child).count, 0);
  if (fresh == 0) return false;
  setRoot(tree, fresh);
  releaseCopied(child, old);
  freeNode(old);
  return true;
}
