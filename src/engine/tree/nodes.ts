/** Copies, frees and moves the leaves and branches of a tree. */
import { isTextNode, nodeOfText, textOfNode } from "../dict/text";
import { addToGarbage, freeNode, NODE_TEXT, NODE_TREE_LEAF, nodeAt, releaseNode } from "../memory/node";
import { appendSubtrees, childrenIn, isTreeBranch, newTreeBranch, setSubtree, subtreeAt } from "./branch";
import { Tree } from "./header";
import {
  bytesOfRecords, dropRecordTexts, EMPTY_LEAF_BYTES, hasText, newTreeLeaf, prependRecords, recordsIn, textFieldOf,
} from "./leaf";

@inline
export function isTreeNode(node: usize): bool {
  return nodeAt(node).kind >= NODE_TREE_LEAF;
}

/** A new node with the records or children `first` to `end`, or 0. A leaf gets `more` free bytes. */
export function copyOfPart(node: usize, first: u32, end: u32, more: u32): usize {
  const fresh = isTreeBranch(node)
    ? newTreeBranch()
    : newTreeLeaf(EMPTY_LEAF_BYTES + bytesOfRecords(node, first, end) + more);
  if (fresh == 0) return 0;
  if (isTreeBranch(node)) appendSubtrees(fresh, node, first, end);
  else prependRecords(fresh, node, first, end);
  return fresh;
}

/** Frees a node without references. Children that only it referred to become garbage. */
export function freeTreeNode(node: usize): void {
  if (isTreeBranch(node)) {
    for (let slot: u32 = 0; slot < childrenIn(node); slot++) {
      if (releaseNode(subtreeAt(node, slot), node)) addToGarbage(subtreeAt(node, slot));
    }
  } else if (nodeAt(node).hasTexts) {
    dropRecordTexts(node, 0, recordsIn(node));
  }
  freeNode(node);
}

/** Releases a node whose contents live on in others. It is freed at once, or they would count as shared. */
export function releaseCopied(node: usize, referrer: usize): void {
  if (releaseNode(node, referrer)) freeTreeNode(node);
}

/** A leaf with up to this many texts is freed at once. */
const TEXTS_AT_ONCE: u32 = 16;

/** Releases a subtree of any size in constant time. */
export function releaseSubtree(node: usize, referrer: usize): void {
  if (!releaseNode(node, referrer)) return;
  if (isTreeBranch(node) || (nodeAt(node).hasTexts && recordsIn(node) > TEXTS_AT_ONCE)) addToGarbage(node);
  else freeTreeNode(node);
}

/** Repairs a tree after compaction has copied one of its nodes or texts to another block. */
export function relocateTreeNode(from: usize, to: usize): void {
  const node = nodeAt(to);
  if (node.kind == NODE_TEXT) {
    let i: u32 = 0;
    while (!hasText(node.parent, i) || <usize>load<u32>(textFieldOf(node.parent, i)) != textOfNode(from)) i++;
    store<u32>(textFieldOf(node.parent, i), <u32>textOfNode(to));
    return;
  }
  if (node.depth == 0) {
    changetype<Tree>(node.parent).root = to;
  } else {
    let slot: u32 = 0;
    while (subtreeAt(node.parent, slot) != from) slot++;
    setSubtree(node.parent, slot, to);
  }
  if (isTreeBranch(to)) for (let slot: u32 = 0; slot < childrenIn(to); slot++) nodeAt(subtreeAt(to, slot)).parent = to;
  for (let i: u32 = 0; node.hasTexts && i < recordsIn(to); i++) {
    if (!hasText(to, i)) continue;
    const stored: usize = load<u32>(textFieldOf(to, i));
    if (isTextNode(stored)) nodeAt(nodeOfText(stored)).parent = to;
  }
}
