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

/** `slotOfRank` and `recount` are unrolled for this many slots. */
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
  const last = childrenIn(branch) - 1;
  if (rank >= recordsBefore(branch, last)) return last;
  const ranks = i32x4.splat(rank);
  return ctz(endsAbove(branch, ranks) | (endsAbove(branch + 64, ranks) << 16));
}

/** A bit for each of 16 slots that ends after the rank. The bits of unused slots are arbitrary. */
@inline
function endsAbove(at: usize, ranks: v128): u32 {
  return i8x16.bitmask(i8x16.narrow_i16x8_s(eightEndsAbove(at, ranks), eightEndsAbove(at + 32, ranks)));
}

@inline
function eightEndsAbove(at: usize, ranks: v128): v128 {
  return i16x8.narrow_i32x4_s(i32x4.gt_s(v128.load(at, ENDS), ranks), i32x4.gt_s(v128.load(at, ENDS + 16), ranks));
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
  if (slot + 1 == childrenIn(branch)) return recountLast(branch, change);
  // Masks instead of a loop, whose length the CPU could not predict.
  const before = i32x4.splat(slot - 1);
  const changes = i32x4.splat(change);
  addToEnds(branch, i32x4(0, 1, 2, 3), before, changes);
  addToEnds(branch + 16, i32x4(4, 5, 6, 7), before, changes);
  addToEnds(branch + 32, i32x4(8, 9, 10, 11), before, changes);
  addToEnds(branch + 48, i32x4(12, 13, 14, 15), before, changes);
  addToEnds(branch + 64, i32x4(16, 17, 18, 19), before, changes);
  addToEnds(branch + 80, i32x4(20, 21, 22, 23), before, changes);
  addToEnds(branch + 96, i32x4(24, 25, 26, 27), before, changes);
  addToEnds(branch + 112, i32x4(28, 29, 30, -1), before, changes);
}

@inline
export function recountLast(branch: usize, change: i32): void {
  const at = branch + (childrenIn(branch) << 2);
  store<i32>(at, load<i32>(at, ENDS - 4) + change, ENDS - 4);
}

@inline
export function recountFirst(branch: usize, change: i32): void {
  const end = branch + (childrenIn(branch) << 2);
  let at = branch;
  for (; at + 16 <= end; at += 16) v128.store(at, i32x4.add(v128.load(at, ENDS), i32x4.splat(change)), ENDS);
  for (; at < end; at += 4) store<i32>(at, load<i32>(at, ENDS) + change, ENDS);
}

@inline
function addToEnds(at: usize, slots: v128, before: v128, changes: v128): void {
  v128.store(at, i32x4.add(v128.load(at, ENDS), v128.and(changes, i32x4.gt_s(slots, before))), ENDS);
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
