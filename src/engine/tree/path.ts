/** The branches above the node that is being changed. They are unshared, and their sums and prefixes follow the node. */
import { SCRATCH_PATH } from "../layout/memory";
import { nodeAt } from "../memory/node";
import {
  firstPrefix, insertSubtree, isTreeBranch, recordsBefore, recordsBelow, recount, setSlotPrefix, setSubtree, slotOfRank,
  subtreeAt, takeSubtree,
} from "./branch";
import { Tree } from "./header";
import { copyOfPart, releaseCopied, releaseSubtree } from "./nodes";

/** A level more takes 15 times as many insertions. */
const DEPTH_MAX: u32 = 32;

/** The number of branches, and the rank within the node that `descend` has returned. */
export let pathDepth: u32 = 0;
export let pathRank: u32 = 0;

@inline
export function pathBranch(level: u32): usize {
  return load<u32>(level << 3, SCRATCH_PATH);
}

@inline
export function pathSlot(level: u32): u32 {
  return load<u32>(level << 3, SCRATCH_PATH + 4);
}

/**
 * Goes down to the leaf with this rank, or to the highest node that has only the `covered` records from there on.
 * Returns that node, which may be shared; 0 if out of memory.
 */
export function descend(tree: Tree, rank: u32, covered: u32): usize {
  let node = tree.root;
  // A node forgets its parent when another version releases it, and compaction cannot move anything below it.
  if (nodeAt(node).parent == 0) nodeAt(node).parent = changetype<usize>(tree);
  pathDepth = 0;
  while (isTreeBranch(node) && (rank != 0 || recordsBelow(node) > covered)) {
    if (nodeAt(node).references != 1) node = renewNode(tree, node, 0);
    if (node == 0) return 0;
    const slot = slotOfRank(node, rank);
    assert(pathDepth < DEPTH_MAX);
    store<u64>(pathDepth++ << 3, <u64>node | (<u64>slot << 32), SCRATCH_PATH);
    rank -= recordsBefore(node, slot);
    const child = subtreeAt(node, slot);
    nodeAt(child).parent = node;
    node = child;
  }
  pathRank = rank;
  return node;
}

/** Shortens the path by its last branch, and returns that. */
@inline
export function ascend(): usize {
  return pathBranch(--pathDepth);
}

/** Call after changing the node below the path, with its previous `recordsBelow` and `size`. */
export function nodeChanged(tree: Tree, node: usize, records: u32, bytes: u32, hasNewFirst: bool): void {
  const change = <i32>(recordsBelow(node) - records);
  const growth = nodeAt(node).size - bytes;
  tree.count += change;
  if (pathDepth == 0) return;
  const prefix = hasNewFirst ? firstPrefix(node) : 0;
  for (let level = pathDepth; level-- != 0; ) {
    const branch = pathBranch(level);
    const slot = pathSlot(level);
    if (change != 0) recount(branch, slot, change);
    nodeAt(branch).size += growth;
    if (hasNewFirst) setSlotPrefix(branch, slot, prefix);
    hasNewFirst = hasNewFirst && slot == 0;
  }
}

/** The node must be unshared. */
export function setRoot(tree: Tree, node: usize): void {
  tree.root = node;
  nodeAt(node).depth = 0;
  nodeAt(node).parent = changetype<usize>(tree);
}

/** Replaces the node below the path by an unshared copy; a leaf gets `more` free bytes. Returns the copy, or 0. */
export function renewNode(tree: Tree, node: usize, more: u32): usize {
  const fresh = copyOfPart(node, 0, nodeAt(node).count, more);
  if (fresh == 0) return 0;
  if (pathDepth == 0) setRoot(tree, fresh);
  else setSubtree(pathBranch(pathDepth - 1), pathSlot(pathDepth - 1), fresh);
  nodeChanged(tree, fresh, recordsBelow(node), nodeAt(node).size, false);
  releaseCopied(node, nodeAt(fresh).parent);
  return fresh;
}

/**
 * In the path's last branch, replaces `slots` children by `left` and `right`, which may be 0. If both are, the records
 * are discarded. Ascends to that branch, and returns it.
 */
export function replaceSubtrees(tree: Tree, slot: u32, slots: u32, left: usize, right: usize): usize {
  const branch = ascend();
  const records = recordsBelow(branch);
  const bytes = nodeAt(branch).size;
  for (; slots != 0; slots--) {
    const child = takeSubtree(branch, slot);
    if (left == 0) releaseSubtree(child, branch);
    else releaseCopied(child, branch);
  }
  if (left != 0) insertSubtree(branch, slot, left);
  if (right != 0) insertSubtree(branch, slot + 1, right);
  nodeChanged(tree, branch, records, bytes, slot == 0);
  return branch;
}
