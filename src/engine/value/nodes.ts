/** What the heap does with nodes of any kind: freeing the garbage list in steps, and moving a node. */
import { freeBranch, isBranch } from "../dict/branch";
import { freeLeaf, leafCount } from "../dict/leaf";
import { relocateTrieNode } from "../dict/relocate";
import { STAT_LAZY_FREED } from "../layout/stats";
import { nodeAt } from "../memory/node";
import { state } from "../state";
import { countMany } from "../stats";

/** Blocks for one step of housekeeping or eviction. */
export const BLOCKS_PER_STEP: i32 = 128;

/** Frees about `blocks` blocks of garbage. Returns false if there was none. */
export function freeNodes(blocks: i32): bool {
  const s = state();
  if (s.garbageNodes == 0) return false;
  while (blocks > 0 && s.garbageNodes != 0) {
    const node: usize = s.garbageNodes;
    s.garbageNodes = <u32>nodeAt(node).parent;
    blocks -= nodeAt(node).hasTexts ? 1 + leafCount(node) : 1;
    if (isBranch(node)) freeBranch(node);
    else freeLeaf(node);
  }
  if (s.garbageNodes == 0) {
    countMany(STAT_LAZY_FREED, s.garbageValues);
    s.garbageValues = 0;
  }
  return true;
}

/** Call after copying a node for which `isMovable` holds. */
@inline
export function nodeMoved(from: usize, to: usize): void {
  relocateTrieNode(from, to);
}
