/**
 * The large form of a dict: a trie over the 32-bit hashes of its names, with leaves (leaf.ts) under branches
 * (branch.ts). A write copies the shared nodes on its path (reshape.ts), so other versions do not see it. The order of
 * the elements depends only on their names.
 */
import { firstOf, pair, Pair, secondOf } from "../base/pair";
import { Span } from "../base/span";
import { TYPE_SET } from "../keyspace/item";
import { addToGarbage, nodeAt, releaseNode } from "../memory/node";
import { state } from "../state";
import { isBound, narrowBounds } from "./bounds";
import { addToCount, BRANCH_BITS, branchSlot, childAt, isBranch } from "./branch";
import {
  bytesOfTexts, entryExpires, entryExpiry, entryHasTexts, entryName, entrySize, NEVER, savedBytesOf, untriedBytes,
} from "./entry";
import { ABSENT, ADDED, EXISTED, NOT_ALLOCATED, REMOVED, Trie } from "./header";
import {
  freeLeaf, INDEX_ENTRY, insertInLeaf, leafContent, leafCount, leafEntry, leafHash, leafSpace, overwriteInLeaf,
  removeFromLeaf, searchLeaf, trieNodeAt, widenBounds,
} from "./leaf";
import { LEAF_CONTENT_MAX, LEAF_COUNT_MAX, NO_PATH, renewLeaf, splitLeaf, tidyLeaf, unsharePath } from "./reshape";

const HASH_BITS: u8 = 32;

@inline
export function leafFor(trie: Trie, nameHash: u32): usize {
  let node = trie.root;
  for (; isBranch(node); nameHash <<= BRANCH_BITS) node = childAt(node, nameHash >> (32 - BRANCH_BITS));
  return node;
}

/** Like `leafFor`, and second the leaf's parent; NO_PATH if a write needs `unsharePath` first. */
@inline
function leafAndParent(trie: Trie, nameHash: u32): Pair {
  let node = trie.root;
  let parent: usize = 0;
  let differences: u32 = 0;
  for (; isBranch(node); nameHash <<= BRANCH_BITS) {
    parent = node;
    node = childAt(parent, nameHash >> (32 - BRANCH_BITS));
    differences |= (nodeAt(parent).references ^ 1) | <u32>(nodeAt(node).parent ^ parent);
  }
  return pair(<u32>node, <u32>(differences == 0 ? parent : NO_PATH));
}

export function findInTrie(trie: Trie, nameHash: u32, name: Span): usize {
  const leaf = leafFor(trie, nameHash);
  const i = searchLeaf(leaf, nameHash, name);
  return i < 0 ? 0 : leafEntry(leaf, i);
}

/** Adds a copy of an entry that is not stored in this trie, or replaces the entry of that name. */
export function putInTrie(trie: Trie, nameHash: u32, entry: usize): i32 {
  const found = leafAndParent(trie, nameHash);
  let leaf: usize = firstOf(found);
  const i = searchLeaf(leaf, nameHash, entryName(entry));
  const isNew = i < 0;
  if (!isNew && trie.type == TYPE_SET) return EXISTED;
  const parent: usize = secondOf(found) != NO_PATH ? secondOf(found) : unsharePath(trie, nameHash);
  if (parent == NO_PATH) return NOT_ALLOCATED;

  const size = entrySize(entry);
  const more = isNew ? INDEX_ENTRY + size : entrySize(leafEntry(leaf, i)) == size ? 0 : size;
  const isFull = leafSpace(leaf) < more;
  if (isFull && (leafContent(leaf) + more > LEAF_CONTENT_MAX || leafCount(leaf) >= LEAF_COUNT_MAX)) {
    if (nodeAt(leaf).depth < HASH_BITS) {
      return splitLeaf(trie, parent, nameHash, leaf) ? putInTrie(trie, nameHash, entry) : NOT_ALLOCATED;
    }
    // All names have one hash. The hash is keyed, so in practice there are never this many.
    if (leafCount(leaf) >= LEAF_COUNT_MAX / 2) return NOT_ALLOCATED;
  }
  if (isFull || nodeAt(leaf).references != 1) {
    leaf = renewLeaf(trie, parent, nameHash, leaf, more);
    if (leaf == 0) return NOT_ALLOCATED;
  }

  const oldExpiry = isNew ? NEVER : entryExpiry(leafEntry(leaf, i));
  if (!isNew) account(trie, leafEntry(leaf, i), -1);
  account(trie, entry, 1);
  if (more == 0) {
    overwriteInLeaf(leaf, i, entry);
  } else {
    if (!isNew) removeFromLeaf(leaf, i);
    insertInLeaf(leaf, isNew ? ~i : i, nameHash, entry);
  }
  if (isNew || entryExpires(entry)) updatePath(trie, nameHash, <i32>isNew, entryExpiry(entry));
  if (isBound(leaf, oldExpiry)) narrowBounds(leaf);
  return isNew ? ADDED : EXISTED;
}

export function removeFromTrie(trie: Trie, nameHash: u32, name: Span): i32 {
  const found = leafAndParent(trie, nameHash);
  let leaf: usize = firstOf(found);
  const i = searchLeaf(leaf, nameHash, name);
  if (i < 0) return ABSENT;
  const parent: usize = secondOf(found) != NO_PATH ? secondOf(found) : unsharePath(trie, nameHash);
  if (parent == NO_PATH) return NOT_ALLOCATED;
  if (nodeAt(leaf).references != 1) {
    leaf = renewLeaf(trie, parent, nameHash, leaf, 0);
    if (leaf == 0) return NOT_ALLOCATED;
  }
  const expiry = entryExpiry(leafEntry(leaf, i));
  removeAt(trie, leaf, i);
  if (isBound(leaf, expiry)) narrowBounds(leaf);
  tidyLeaf(trie, parent, nameHash, leaf);
  return REMOVED;
}

/** Removes the entries of a leaf that have expired at `time`. Returns false if shared nodes could not be copied. */
export function purgeLeaf(trie: Trie, leaf: usize, time: i64): bool {
  const nameHash = leafHash(leaf, 0);
  // Copies can wait, so they must not use up the reserve.
  if (state().usedPages > state().limitPages && isPathShared(trie, nameHash)) return false;
  const parent = unsharePath(trie, nameHash);
  if (parent == NO_PATH) return false;
  if (nodeAt(leaf).references != 1) leaf = renewLeaf(trie, parent, nameHash, leaf, 0);
  if (leaf == 0) return false;
  for (let i = <i32>leafCount(leaf) - 1; i >= 0; i--) {
    if (entryExpiry(leafEntry(leaf, i)) <= time) removeAt(trie, leaf, i);
  }
  narrowBounds(leaf);
  tidyLeaf(trie, parent, nameHash, leaf);
  return true;
}

export function isPathShared(trie: Trie, nameHash: u32): bool {
  let node = trie.root;
  while (nodeAt(node).references == 1 && isBranch(node)) node = childAt(node, branchSlot(node, nameHash));
  return nodeAt(node).references != 1;
}

@inline
function removeAt(trie: Trie, leaf: usize, i: u32): void {
  account(trie, leafEntry(leaf, i), -1);
  updatePath(trie, leafHash(leaf, i), -1, NEVER);
  removeFromLeaf(leaf, i);
}

/** Adds an entry to the header's totals (`sign` 1) or subtracts it (-1). */
@inline
export function account(trie: Trie, entry: usize, sign: i32): void {
  trie.count += sign;
  if (entryExpires(entry)) trie.expiring += sign;
  if (entryHasTexts(entry)) accountTexts(trie, entry, sign);
}

function accountTexts(trie: Trie, entry: usize, sign: i32): void {
  trie.bytes += sign * bytesOfTexts(entry);
  trie.untried += sign * untriedBytes(entry);
  trie.saved += sign * savedBytesOf(entry);
}

@inline
function updatePath(trie: Trie, nameHash: u32, change: i32, expiry: i64): void {
  for (let node = trie.root; isBranch(node); nameHash <<= BRANCH_BITS) {
    const slot = nameHash >> (32 - BRANCH_BITS);
    addToCount(node, slot, change);
    if (expiry != NEVER) widenBounds(trieNodeAt(node), expiry);
    node = childAt(node, slot);
  }
}

/** Releases the trie's root in constant time. */
export function releaseTrie(trie: Trie): void {
  const node = trie.root;
  if (!releaseNode(node, changetype<usize>(trie))) return;
  if (isBranch(node) || nodeAt(node).hasTexts) addToGarbage(node);
  else freeLeaf(node);
}
