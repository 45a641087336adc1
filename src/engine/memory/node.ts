/**
 * A node is a reference-counted block of the NODES heap: a part of a large value. Versions of a value share nodes. A
 * node may change only if it and all its ancestors have one reference; otherwise the writer copies it.
 */
import { countUnowned } from "../snapshot/allowance";
import { state } from "../state";
import { allocateBlock, blockSize, classOf, freeBlock, NODES, sizeClass } from "./slab";

/** Values of `Node.kind`. 0 marks a free block. */
export const NODE_TEXT: u8 = 1;
export const NODE_LEAF: u8 = 2;
export const NODE_BRANCH: u8 = 3;
export const NODE_TREE_LEAF: u8 = 4;
export const NODE_TREE_BRANCH: u8 = 5;

@unmanaged
export class Node {
  kind: u8;
  /** 0 exactly for a root. In a trie, the number of leading hash bits that all elements below have in common. */
  depth: u8;
  /** For the kind's own use. */
  count: u8;
  hasTexts: bool;
  /**
   * One of the nodes that refer to it, or for a root the value of an item; 0 if unknown. Compaction follows it. A node
   * without references keeps the link of the garbage list here.
   */
  parent: usize;
  /** For the kind's own use. */
  size: u32;
  references: u32;
}

@inline
export function nodeAt(address: usize): Node {
  return changetype<Node>(address);
}

/** Allocates a node with one reference. It may use the reserve, so that a write that has begun can end. 0 on failure. */
export function allocateNode(bytes: u32, kind: u8, depth: u32): usize {
  const address = allocateBlock(NODES + classOf(bytes));
  if (address == 0) return 0;
  state().hasNodes = true;
  countUnowned(sizeClass(NODES + classOf(bytes)).size);
  store<u64>(address, <u32>kind | (depth << 8));
  nodeAt(address).size = 0;
  nodeAt(address).references = 1;
  return address;
}

/** Rounds up the size of a leaf, so that leaves occupy few size classes and a growing one is seldom copied. */
export function leafSizeFor(bytes: u32): u32 {
  const step: u32 = bytes <= 256 ? 32 : bytes <= 1024 ? 128 : 256;
  return (bytes + step - 1) & ~(step - 1);
}

/** Loads a node's cache lines, so that their misses overlap. Pass the result to `keepLoads`. */
export function touchLines(node: usize, bytes: u32): u32 {
  let sum: u32 = 0;
  for (let at: u32 = 64; at < bytes; at += 64) sum += load<u32>(node + at);
  return sum;
}

export function freeNode(node: usize): void {
  countUnowned(-<i64>blockSize(node));
  freeBlock(node);
}

@inline
export function shareNode(node: usize, referrer: usize): void {
  nodeAt(node).references++;
  nodeAt(node).parent = referrer;
}

/** Removes `referrer`'s reference. Returns true if it was the last; the caller then frees the node. */
@inline
export function releaseNode(address: usize, referrer: usize): bool {
  const node = nodeAt(address);
  assert(node.kind != 0 && node.references != 0);
  if (node.parent == referrer) node.parent = 0;
  return --node.references == 0;
}

/** Leaves a node without references to be freed later, with everything below it (value/nodes.ts). */
export function addToGarbage(node: usize): void {
  nodeAt(node).parent = state().garbageNodes;
  state().garbageNodes = <u32>node;
  state().hasGarbageNodes = true;
}

/**
 * Whether only one item, or only garbage, reaches the node. So the nodes of a pinned version never move, and any thread
 * may read them.
 */
export function isMovable(address: usize): bool {
  let node = nodeAt(address);
  while (node.references == 1 && node.parent != 0) {
    if (node.depth == 0) return true;
    node = nodeAt(node.parent);
    if (node.references == 0) return true;
  }
  return false;
}
