/**
 * Changes to a trie's shape that keep its elements: copying, splitting and merging nodes. Each happens whole or, when
 * out of memory, not at all. `nameHash` selects the place. `parent` is the unshared branch above it, or 0 at the root.
 */
import { freeNode, nodeAt, releaseNode, touchLines } from "../memory/node";
import { blockSize } from "../memory/slab";
import {
  BRANCH_BITS, BRANCH_SLOTS, branchSlot, childAt, copyBranch, isBranch, newBranch, setChild, slotsOfChild,
} from "./branch";
import { entrySize } from "./entry";
import { Trie } from "./header";
import {
  appendToLeaf, fillLeaf, freeLeaf, INDEX_ENTRY, leafContent, leafCount, leafEntry, leafHash, newLeaf, TRIE_NODE_HEADER,
} from "./leaf";
import { keepLoads } from "./prefetch";

/** A leaf that has to grow beyond this content or count splits. It bounds the cost of a copy. */
export const LEAF_CONTENT_MAX: u32 = 2048 - TRIE_NODE_HEADER;
export const LEAF_COUNT_MAX: u32 = 64;
/** A leaf shrinks if it wastes a third of its block, and at least this many bytes. */
const WASTE_MIN: u32 = 128;

function attach(trie: Trie, parent: usize, nameHash: u32, node: usize): void {
  trie.bytes += blockSize(node);
  if (parent == 0) trie.root = node;
  else setChild(parent, branchSlot(parent, nameHash), node);
}

/** Releases a leaf, or a shared branch, that has been replaced. */
function detach(trie: Trie, parent: usize, node: usize): void {
  trie.bytes -= blockSize(node);
  if (releaseNode(node, parent == 0 ? changetype<usize>(trie) : parent)) freeLeaf(node);
}

/** Result of `unsharePath` when out of memory. */
export const NO_PATH: usize = 1;

/** Copies the shared branches above a leaf. Returns the leaf's parent. */
export function unsharePath(trie: Trie, nameHash: u32): usize {
  let parent: usize = 0;
  let node = trie.root;
  while (isBranch(node)) {
    if (nodeAt(node).references != 1) {
      const fresh = copyBranch(node);
      if (fresh == 0) return NO_PATH;
      attach(trie, parent, nameHash, fresh);
      detach(trie, parent, node);
      node = fresh;
    }
    parent = node;
    node = childAt(parent, branchSlot(parent, nameHash));
    nodeAt(node).parent = parent;
  }
  return parent;
}

/** Replaces a leaf by an unshared copy with `more` free bytes. Returns the copy, or 0. */
export function renewLeaf(trie: Trie, parent: usize, nameHash: u32, leaf: usize, more: u32): usize {
  keepLoads(touchLines(leaf, leafContent(leaf)));
  const fresh = newLeaf(leafContent(leaf) + more, nodeAt(leaf).depth);
  if (fresh == 0) return 0;
  fillLeaf(fresh, leaf);
  attach(trie, parent, nameHash, fresh);
  detach(trie, parent, leaf);
  return fresh;
}

/** Divides a leaf by the next bit of the hash. A leaf that occupies one slot gets a branch of its own. */
export function splitLeaf(trie: Trie, parent: usize, nameHash: u32, leaf: usize): bool {
  keepLoads(touchLines(leaf, leafContent(leaf)));
  const depth: u32 = nodeAt(leaf).depth;
  const bit = <u32>0x80000000 >> depth;
  let middle: u32 = 0;
  let lowContent: u32 = 0;
  for (; middle < leafCount(leaf) && (leafHash(leaf, middle) & bit) == 0; middle++) {
    lowContent += INDEX_ENTRY + entrySize(leafEntry(leaf, middle));
  }
  const low = newLeaf(lowContent, depth + 1);
  const high = low == 0 ? 0 : newLeaf(leafContent(leaf) - lowContent, depth + 1);
  const branch = high == 0 ? 0 : depth % BRANCH_BITS == 0 ? newBranch(leaf) : parent;
  if (branch == 0) {
    if (low != 0) freeLeaf(low);
    if (high != 0) freeLeaf(high);
    return false;
  }
  appendToLeaf(low, leaf, 0, middle);
  appendToLeaf(high, leaf, middle, leafCount(leaf));
  if (branch != parent) attach(trie, parent, nameHash, branch);
  attach(trie, branch, nameHash & ~bit, low);
  attach(trie, branch, nameHash | bit, high);
  detach(trie, parent, leaf);
  return true;
}

/** After a removal: merges a small leaf with its buddy, or moves it to a smaller block. */
export function tidyLeaf(trie: Trie, parent: usize, nameHash: u32, leaf: usize): void {
  while (parent != 0 && leafContent(leaf) <= LEAF_CONTENT_MAX / 4 && leafCount(leaf) <= LEAF_COUNT_MAX / 4) {
    const merged = mergeWithBuddy(trie, parent, nameHash, leaf);
    if (merged == 0) break;
    leaf = merged;
    parent = nodeAt(leaf).parent;
  }
  const size = blockSize(leaf);
  const waste = size - TRIE_NODE_HEADER - leafContent(leaf);
  if (waste >= WASTE_MIN && waste * 3 > size) renewLeaf(trie, parent, nameHash, leaf, 0);
}

/** The buddy's prefix differs in the last bit. Returns the merged leaf, or 0. */
function mergeWithBuddy(trie: Trie, parent: usize, nameHash: u32, leaf: usize): usize {
  const slot = branchSlot(parent, nameHash);
  const slots = slotsOfChild(parent, leaf);
  const buddy = childAt(parent, slot ^ slots);
  if (isBranch(buddy) || nodeAt(buddy).depth != nodeAt(leaf).depth) return 0;
  const content = leafContent(leaf) + leafContent(buddy);
  if (content > LEAF_CONTENT_MAX / 2 || leafCount(leaf) + leafCount(buddy) > LEAF_COUNT_MAX / 2) return 0;
  const merged = newLeaf(content, <u32>nodeAt(leaf).depth - 1);
  if (merged == 0) return 0;
  const low = childAt(parent, slot & ~slots);
  const high = childAt(parent, slot | slots);
  appendToLeaf(merged, low, 0, leafCount(low));
  appendToLeaf(merged, high, 0, leafCount(high));
  detach(trie, parent, low);
  detach(trie, parent, high);
  if (slots * 2 == BRANCH_SLOTS) {
    // The only child replaces its branch.
    const above = nodeAt(parent).depth == 0 ? 0 : nodeAt(parent).parent;
    trie.bytes -= blockSize(parent);
    freeNode(parent);
    parent = above;
  }
  attach(trie, parent, nameHash, merged);
  return merged;
}
