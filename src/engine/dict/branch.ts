/**
 * A branch of a trie selects a child by the next four bits of the hash.
 *
 *   header | 16 x u32 child | 16 x u32 number of elements with these bits
 *
 * As in extendible hashing, a leaf with a shorter prefix occupies a run of 2, 4 or 8 slots. The run is one reference.
 */
import { copyBytes } from "../base/bytes";
import { pair, Pair } from "../base/pair";
import {
  addToGarbage, allocateNode, freeNode, Node, NODE_BRANCH, nodeAt, releaseNode, shareNode,
} from "../memory/node";
import { leafCount, leafHash, TRIE_NODE_HEADER, trieNodeAt } from "./leaf";

export const BRANCH_BITS: u32 = 4;
export const BRANCH_SLOTS: u32 = 1 << BRANCH_BITS;
const COUNTS: u32 = TRIE_NODE_HEADER + BRANCH_SLOTS * 4;
export const BRANCH_SIZE: u32 = COUNTS + BRANCH_SLOTS * 4;

@inline
export function isBranch(node: usize): bool {
  return nodeAt(node).kind == NODE_BRANCH;
}

@inline
export function branchSlot(branch: usize, nameHash: u32): u32 {
  return (nameHash << <u32>nodeAt(branch).depth) >> (32 - BRANCH_BITS);
}

@inline
export function childAt(branch: usize, slot: u32): usize {
  return load<u32>(branch + (slot << 2), TRIE_NODE_HEADER);
}

@inline
export function countAt(branch: usize, slot: u32): u32 {
  return load<u32>(branch + (slot << 2), COUNTS);
}

@inline
export function addToCount(branch: usize, slot: u32, change: i32): void {
  store<u32>(branch + (slot << 2), countAt(branch, slot) + change, COUNTS);
}

/** Number of slots that a child occupies. */
@inline
export function slotsOfChild(branch: usize, child: usize): u32 {
  return BRANCH_SLOTS >> (<u32>nodeAt(child).depth - <u32>nodeAt(branch).depth);
}

/** Whether the slot is the first of its child. */
@inline
export function beginsChild(branch: usize, slot: u32): bool {
  return slot == 0 || childAt(branch, slot) != childAt(branch, slot - 1);
}

/** The child that has the element of this rank below the branch, and the element's rank below that child. */
export function childOfRank(branch: usize, rank: u32): Pair {
  // Ranks are often random, so a search with conditional jumps would be mispredicted at every level.
  const limit = i32x4.splat(rank);
  let passed = i32x4.splat(0);
  let before = i32x4.splat(0);
  let total = i32x4.splat(0);
  for (let at: u32 = 0; at < BRANCH_SLOTS * 4; at += 16) {
    const counts = v128.load(branch + at, COUNTS);
    const sums = i32x4.add(runningSums(counts), total);
    const isPassed = i32x4.le_u(sums, limit);
    passed = i32x4.sub(passed, isPassed);
    before = i32x4.add(before, v128.and(counts, isPassed));
    total = i32x4.shuffle(sums, sums, 3, 3, 3, 3);
  }
  let slot = <u32>i32x4.extract_lane(runningSums(passed), 3);
  rank -= i32x4.extract_lane(runningSums(before), 3);
  while (!beginsChild(branch, slot)) rank += countAt(branch, --slot);
  return pair(<u32>childAt(branch, slot), rank);
}

@inline
function runningSums(lanes: v128): v128 {
  const zero = i32x4.splat(0);
  const pairs = i32x4.add(lanes, i32x4.shuffle(zero, lanes, 3, 4, 5, 6));
  return i32x4.add(pairs, i32x4.shuffle(zero, pairs, 2, 3, 4, 5));
}

/** Puts a child into the run of slots that contains `slot`. Reference counts do not change. */
export function setChild(branch: usize, slot: u32, child: usize): void {
  const slots = slotsOfChild(branch, child);
  const first = slot & ~(slots - 1);
  for (let i = first; i < first + slots; i++) store<u32>(branch + (i << 2), <u32>child, TRIE_NODE_HEADER);
  nodeAt(child).parent = branch;
}

/** A branch that counts the entries of the leaf that it will replace, still without children. 0 if out of memory. */
export function newBranch(leaf: usize): usize {
  const branch = allocateNode(BRANCH_SIZE, NODE_BRANCH, nodeAt(leaf).depth);
  if (branch == 0) return 0;
  trieNodeAt(branch).earliest = trieNodeAt(leaf).earliest;
  trieNodeAt(branch).latest = trieNodeAt(leaf).latest;
  memory.fill(branch + COUNTS, 0, BRANCH_SLOTS * 4);
  for (let i: u32 = 0; i < leafCount(leaf); i++) addToCount(branch, branchSlot(branch, leafHash(leaf, i)), 1);
  return branch;
}

/** A copy that shares the children, or 0. */
export function copyBranch(branch: usize): usize {
  const fresh = allocateNode(BRANCH_SIZE, NODE_BRANCH, nodeAt(branch).depth);
  if (fresh == 0) return 0;
  copyBytes(fresh + offsetof<Node>(), branch + offsetof<Node>(), BRANCH_SIZE - <u32>offsetof<Node>());
  for (let slot: u32 = 0; slot < BRANCH_SLOTS; slot++) {
    if (beginsChild(fresh, slot)) shareNode(childAt(fresh, slot), fresh);
  }
  return fresh;
}

/** Frees a branch without references. Children that only it referred to become garbage. */
export function freeBranch(branch: usize): void {
  for (let slot: u32 = 0; slot < BRANCH_SLOTS; slot++) {
    const child = childAt(branch, slot);
    if (beginsChild(branch, slot) && releaseNode(child, branch)) addToGarbage(child);
  }
  freeNode(branch);
}
