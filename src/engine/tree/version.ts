/** Versions of a TreeValue outside items: pinned for reading, or drafts. They share nodes, and take constant time. */
import { moveBytes } from "../base/bytes";
import { allocateWork, free } from "../memory/heap";
import { nodeAt } from "../memory/node";
import { sizeOfFormat, Tree, TREE_VALUE_MAX, TreeFormat, treeOf, TreeValue } from "./header";
import { releaseSubtree } from "./nodes";

/** Writes an empty value at `to`. */
export function formatTrees(to: usize, format: TreeFormat): TreeValue {
  assert(sizeOfFormat(format) % 4 == 0 && sizeOfFormat(format) <= TREE_VALUE_MAX);
  store<u32>(to, format);
  for (let i: u32 = 4; i < sizeOfFormat(format); i += 4) store<u32>(to + i, 0);
  return changetype<TreeValue>(to);
}

/** Writes another version at `to`. Its nodes stay in place for as long as it is not changed. */
export function cloneTrees(to: usize, value: TreeValue): TreeValue {
  moveBytes(to, changetype<usize>(value), value.size);
  for (let i: u32 = 0; i < <u32>value.trees; i++) {
    if (treeOf(value, i).root != 0) nodeAt(treeOf(value, i).root).references++;
  }
  return changetype<TreeValue>(to);
}

/** Lets compaction move the value's nodes. Call for a value in a new or moved item. */
export function adoptTrees(value: TreeValue): void {
  for (let i: u32 = 0; i < <u32>value.trees; i++) {
    const tree = treeOf(value, i);
    if (tree.root != 0) nodeAt(tree.root).parent = changetype<usize>(tree);
  }
}

/** Removes all records. It cannot fail. */
export function clearTree(tree: Tree): void {
  if (tree.root != 0) releaseSubtree(tree.root, changetype<usize>(tree));
  tree.root = 0;
  tree.count = 0;
}

export function releaseTrees(value: TreeValue): void {
  for (let i: u32 = 0; i < <u32>value.trees; i++) clearTree(treeOf(value, i));
}

/** Another version in a block of its own, to read or to change. Null if out of memory. */
export function pinTrees(value: TreeValue): TreeValue | null {
  const block = allocateWork(value.size);
  return block == 0 ? null : cloneTrees(block, value);
}

/** An empty draft. Null if out of memory. */
export function newTrees(format: TreeFormat): TreeValue | null {
  const block = allocateWork(sizeOfFormat(format));
  return block == 0 ? null : formatTrees(block, format);
}

/** Frees the result of `pinTrees` or `newTrees`. */
export function freeTrees(value: TreeValue | null): void {
  if (value == null) return;
  releaseTrees(value);
  free(changetype<usize>(value));
}
