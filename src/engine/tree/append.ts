/** Builds a tree a leaf at a time. */
import { Tree } from "./header";
import { recordsIn } from "./leaf";
import { copyOfPart } from "./nodes";
import { descend, pathDepth, pathSlot, replaceSubtrees, setRoot } from "./path";
import { AT_BACK, canAddSibling, splitOnce } from "./reshape";

/** Adds a copy of a leaf's records at the end. Returns false if out of memory. */
export function appendLeaf(tree: Tree, from: usize): bool {
  while (tree.root != 0) {
    const last = descend(tree, tree.count, 0);
    if (last == 0) return false;
    if (canAddSibling()) break;
    if (!splitOnce(tree, last, AT_BACK)) return false;
  }
  const leaf = copyOfPart(from, 0, recordsIn(from), 0);
  if (leaf == 0) return false;
  if (tree.root == 0) {
    setRoot(tree, leaf);
    tree.count = recordsIn(leaf);
  } else {
    replaceSubtrees(tree, pathSlot(pathDepth - 1) + 1, 0, leaf, 0);
  }
  return true;
}
