/**
 * Runs several searches for a score and a member together, only to bring their nodes into the cache. Each loop does one
 * dependent load for every search.
 */
import { Span } from "../../base/span";
import { keepLoads } from "../../dict/prefetch";
import { SCRATCH_LIST } from "../../layout/memory";
import { isTreeBranch, slotBelowPrefix, slotPrefix, subtreeAt, TREE_BRANCH_SIZE } from "../../tree/branch";
import { capacityOf } from "../../tree/leaf";
import { headAt, placeIn } from "../../tree/record";
import { compareTails } from "../../tree/search";
import { recordMember, SCORE_BYTES } from "./record";

@unmanaged
class Search {
  code: u64;
  member: Span;
  node: usize;
  /** The children of `node` that may have the record. There are several if they begin with its score. */
  slot: u32;
  slots: u32;
  /** Leads to the first record of the middle one. */
  probe: usize;
}

/** The number of queued searches. They are at SCRATCH_LIST, which is free between commands. */
let searches: u32 = 0;

@inline
function searchAt(i: u32): Search {
  return changetype<Search>(SCRATCH_LIST + i * offsetof<Search>());
}

/** Loads a branch, or the offsets of a leaf. */
@inline
export function touchTreeNode(node: usize): u32 {
  return load<u32>(node) + load<u32>(node, 64) + load<u32>(node, 128) + load<u32>(node, 192) + load<u32>(node, 256)
    + load<u32>(node, 320) + load<u32>(node, 384) + load<u32>(node, 448);
}

export function queueSearch(members: usize, code: u64, member: Span): void {
  const search = searchAt(searches++);
  search.node = members;
  search.code = code;
  search.member = member;
}

export function prefetchSearches(): void {
  const queued = searches;
  searches = 0;
  let sum: u32 = 0;
  for (let slots = chooseSlots(queued); slots != 0; slots = chooseSlots(queued)) {
    for (; slots > 1; slots -= slots >> 1) halveSlots(queued);
    for (let i: u32 = 0; i < queued; i++) {
      const search = searchAt(i);
      if (search.slots != 0) search.node = subtreeAt(search.node, search.slot);
      sum += touchTreeNode(search.node);
    }
  }
  for (let i: u32 = 0; i < queued; i++) {
    const leaf = searchAt(i).node;
    for (let at = TREE_BRANCH_SIZE; at < capacityOf(leaf); at += TREE_BRANCH_SIZE) sum += touchTreeNode(leaf + at);
  }
  keepLoads(sum);
}

/** Returns the most slots that a search has; 0 if all are at their leaves. */
function chooseSlots(queued: u32): u32 {
  let most: u32 = 0;
  for (let i: u32 = 0; i < queued; i++) {
    const search = searchAt(i);
    const node = search.node;
    search.slots = 0;
    if (!isTreeBranch(node)) continue;
    const slot = slotBelowPrefix(node, search.code);
    const hasTie = slotPrefix(node, slot + 1) == search.code;
    const end = (hasTie ? slotBelowPrefix(node, search.code + 1) : slot) + 1;
    search.slot = slot;
    search.slots = end - slot;
    most = max(most, end - slot);
  }
  return most;
}

function halveSlots(queued: u32): void {
  let sum: u32 = 0;
  for (let i: u32 = 0; i < queued; i++) {
    const search = searchAt(i);
    search.probe = search.slots == 0 ? search.node : subtreeAt(search.node, search.slot + (search.slots >> 1));
  }
  for (let isAboveLeaves = true; isAboveLeaves; ) {
    for (let i: u32 = 0; i < queued; i++) sum += load<u32>(searchAt(i).probe);
    isAboveLeaves = false;
    for (let i: u32 = 0; i < queued; i++) {
      const search = searchAt(i);
      if (search.slots < 2 || !isTreeBranch(search.probe)) continue;
      search.probe = subtreeAt(search.probe, 0);
      isAboveLeaves = true;
    }
  }
  for (let i: u32 = 0; i < queued; i++) {
    if (searchAt(i).slots > 1) sum += load<u32>(headAt(placeIn(searchAt(i).probe, 0)), SCORE_BYTES);
  }
  keepLoads(sum);
  for (let i: u32 = 0; i < queued; i++) {
    const search = searchAt(i);
    if (search.slots < 2) continue;
    const half = search.slots >> 1;
    search.slot += half & -<i32>(compareTails(recordMember(placeIn(search.probe, 0)), search.member) < 0);
    search.slots -= half;
  }
}
