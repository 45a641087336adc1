/** What the heap does with nodes of any kind: freeing the garbage list in steps, and moving a node. */
import { freeBranch, isBranch } from "../dict/branch";
import { freeLeaf } from "../dict/leaf";
import { relocateTrieNode } from "../dict/relocate";
import { STAT_LAZY_FREED } from "../layout/stats";
import { NODE_TEXT, nodeAt } from "../memory/node";
import { state } from "../state";
import { countMany } from "../stats";
import { isTreeBranch } from "../tree/branch";
import { freeTreeNode, isTreeNode, relocateTreeNode } from "../tree/nodes";

/** Blocks for one step of housekeeping or eviction. */
export const BLOCKS_PER_STEP: i32 = 128;

/** Frees about `blocks` blocks of garbage. Returns false if there was none. */
export function freeNodes(blocks: i32): bool {
  const s = state();
  if (s.garbageNodes == 0) return false;
  while (blocks > 0 && s.garbageNodes != 0) {
    const node: usize = s.garbageNodes;
    s.garbageNodes = <u32>nodeAt(node).parent;
    blocks -= nodeAt(node).hasTexts || isTreeBranch(node) ? 1 + <i32>nodeAt(node).count : 1;
    if (isTreeNode(node)) freeTreeNode(node);
    else if (isBranch(node)) freeBranch(node);
    else freeLeaf(node);
  }
  if (s.garbageNodes == 0) {
    countMany(STAT_LAZY_FREED, s.garbageValues);
    s.garbageValues = 0;
    s.hasGarbageNodes = false;
  }
  return true;
}

/** Call after copying a node for which `isMovable` holds. */
@inline
export function nodeMoved(from: usize, to: usize): void {
  if (isTreeNode(nodeAt(to).kind == NODE_TEXT ? nodeAt(to).parent : to)) relocateTreeNode(from, to);
  else relocateTrieNode(from, to);
}
