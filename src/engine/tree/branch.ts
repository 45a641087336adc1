/**
 * A branch of a tree has three arrays with a slot for each child.
 *
 *   Node | u32 records up to and including the child | u32 child | u64 `sortPrefix` of the child's first record
 *
 * In branches and leaves, `Node.size` is the memory of the subtree with its texts, and `Node.depth` is 1 below the root.
 */
import { moveBytes } from "../base/bytes";
import { allocateNode, NODE_TREE_BRANCH, nodeAt } from "../memory/node";
import { recordsIn } from "./leaf";
import { placeIn, prefixAt } from "./record";

export const FANOUT: u32 = 31;
const ENDS: u32 = 16;
const CHILDREN: u32 = ENDS + FANOUT * 4;
const PREFIXES: u32 = CHILDREN + FANOUT * 4;
export const TREE_BRANCH_SIZE: u32 = PREFIXES + FANOUT * 8;

@inline
export function isTreeBranch(node: usize): bool {
  return nodeAt(node).kind == NODE_TREE_BRANCH;
}

@inline
export function childrenIn(branch: usize): u32 {
  return nodeAt(branch).count;
}

@inline
export function subtreeAt(branch: usize, slot: u32): usize {
  return load<u32>(branch + (slot << 2), CHILDREN);
}

@inline
export function setSubtree(branch: usize, slot: u32, child: usize): void {
  store<u32>(branch + (slot << 2), <u32>child, CHILDREN);
  nodeAt(child).parent = branch;
}

@inline
export function slotPrefix(branch: usize, slot: u32): u64 {
  return load<u64>(branch + (slot << 3), PREFIXES);
}

@inline
export function setSlotPrefix(branch: usize, slot: u32, prefix: u64): void {
  store<u64>(branch + (slot << 3), prefix, PREFIXES);
}

/** Records in the children before this slot. */
@inline
export function recordsBefore(branch: usize, slot: u32): u32 {
  return select<u32>(load<u32>(branch + (slot << 2), ENDS - 4), 0, slot != 0);
}

@inline
export function recordsBelow(node: usize): u32 {
  return isTreeBranch(node) ? recordsBefore(node, childrenIn(node)) : recordsIn(node);
}

export function firstPrefix(node: usize): u64 {
  return isTreeBranch(node) ? slotPrefix(node, 0) : prefixAt(placeIn(node, 0));
}

/** The child that has this rank; the last one if none has. */
@inline
export function slotOfRank(branch: usize, rank: u32): u32 {
  if (rank == 0) return 0;
  let slot: u32 = 0;
  for (let slots = childrenIn(branch); slots > 1; ) {
    const half = slots >> 1;
    slot += half & -<i32>(load<u32>(branch + ((slot + half) << 2), ENDS - 4) <= rank);
    slots -= half;
  }
  return slot;
}

/** In a sorted tree: the last child whose prefix is less than this one, or else the first. */
@inline
export function slotBelowPrefix(branch: usize, prefix: u64): u32 {
  let slot: u32 = 0;
  for (let slots = childrenIn(branch); slots > 1; ) {
    const half = slots >> 1;
    slot += half & -<i32>(slotPrefix(branch, slot + half) < prefix);
    slots -= half;
  }
  return slot;
}

/** Call when the number of records in a child has changed. */
@inline
export function recount(branch: usize, slot: u32, change: i32): void {
  const end = branch + ENDS + (childrenIn(branch) << 2);
  let at = branch + ENDS + (slot << 2);
  for (; at + 16 <= end; at += 16) v128.store(at, i32x4.add(v128.load(at), i32x4.splat(change)));
  for (; at < end; at += 4) store<i32>(at, load<i32>(at) + change);
}

/** A branch without children, or 0. */
export function newTreeBranch(): usize {
  const branch = allocateNode(TREE_BRANCH_SIZE, NODE_TREE_BRANCH, 1);
  if (branch != 0) nodeAt(branch).size = TREE_BRANCH_SIZE;
  return branch;
}

/** Moves the slots from `from` on to `to`. */
function moveSlots(branch: usize, to: u32, from: u32): void {
  const slots = childrenIn(branch) - from;
  moveBytes(branch + ENDS + (to << 2), branch + ENDS + (from << 2), slots << 2);
  moveBytes(branch + CHILDREN + (to << 2), branch + CHILDREN + (from << 2), slots << 2);
  moveBytes(branch + PREFIXES + (to << 3), branch + PREFIXES + (from << 3), slots << 3);
  nodeAt(branch).count = <u8>(to + slots);
}

/** Takes over the caller's reference to the child. */
export function insertSubtree(branch: usize, slot: u32, child: usize): void {
  assert(childrenIn(branch) < FANOUT);
  moveSlots(branch, slot + 1, slot);
  store<u32>(branch + (slot << 2), recordsBefore(branch, slot), ENDS);
  recount(branch, slot, recordsBelow(child));
  setSubtree(branch, slot, child);
  setSlotPrefix(branch, slot, firstPrefix(child));
  nodeAt(branch).size += nodeAt(child).size;
}

/** Returns the child, which the caller has to release. */
export function takeSubtree(branch: usize, slot: u32): usize {
  const child = subtreeAt(branch, slot);
  recount(branch, slot, recordsBefore(branch, slot) - recordsBefore(branch, slot + 1));
  moveSlots(branch, slot, slot + 1);
  nodeAt(branch).size -= nodeAt(child).size;
  return child;
}

/** Appends and shares the children `first` to `end` of another branch. */
export function appendSubtrees(branch: usize, from: usize, first: u32, end: u32): void {
  const shift = recordsBelow(branch) - recordsBefore(from, first);
  for (let i = first; i < end; i++) {
    const slot: u32 = nodeAt(branch).count++;
    const child = subtreeAt(from, i);
    store<u32>(branch + (slot << 2), recordsBefore(from, i + 1) + shift, ENDS);
    setSubtree(branch, slot, child);
    setSlotPrefix(branch, slot, slotPrefix(from, i));
    nodeAt(child).references++;
    nodeAt(branch).size += nodeAt(child).size;
  }
}
