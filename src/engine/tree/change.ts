/**
 * Changes a tree by rank. A head or tail may point into any tree, this one included. Each function returns false if out
 * of memory. The tree is then still valid, but a removal may be incomplete.
 */
import { moveBytes } from "../base/bytes";
import { Span, span, spanData, spanLength } from "../base/span";
import { dropText, newText } from "../dict/text";
import { BLOB_HEADER, isShared } from "../keyspace/blob";
import { SCRATCH_RECORD } from "../layout/memory";
import { sizeOf } from "../memory/heap";
import { nodeAt } from "../memory/node";
import { childrenIn, recordsBefore, recordsBelow } from "./branch";
import { placeOfRank } from "./cursor";
import { LARGE_TREE, removableEnd, removeEnd, tryAddAtEnd } from "./ends";
import { Tree } from "./header";
import {
  bytesOfRecords, capacityOf, cutRecords, EMPTY_LEAF_BYTES, hasText, newTreeLeaf, putRecord, RECORD_OVERHEAD,
  RECORDS_MAX, recordsIn, TREE_LEAF_MAX, usedInLeaf,
} from "./leaf";
import {
  descend, nodeChanged, pathBranch, pathDepth, pathRank, pathSlot, renewNode, replaceSubtrees, setRoot,
} from "./path";
import { headAt, NO_PLACE, placeIn, RECORD_INLINE_MAX, tailAt } from "./record";
import { AT_BACK, AT_FRONT, canAddSibling, INSIDE, splitOnce, tidyNode } from "./reshape";
import { clearTree } from "./version";

/** A full leaf gives up this much unused space. */
const SPARE_MIN: u32 = 256;
/** Keeps `Node.size` within 32 bits. */
const TREE_BYTES_MAX: u64 = 0xf8000000;

/** Set by every change that fails. */
export let hasTreeFailed: bool = false;

@inline
export function setTreeFailed(hasFailed: bool): void {
  hasTreeFailed = hasFailed;
}

function fail(): bool {
  hasTreeFailed = true;
  return false;
}

/** The new record gets this rank. */
@inline
export function insertRecord(tree: Tree, rank: u32, head: Span, tail: Span): bool {
  if ((rank == 0 || rank == tree.count) && tryAddAtEnd(tree, rank != 0, head, tail)) return true;
  return spliceRecord(tree, rank, 0, head, tail);
}

@inline
export function replaceRecord(tree: Tree, rank: u32, head: Span, tail: Span): bool {
  return spliceRecord(tree, rank, 1, head, tail);
}

/** Replaces the first bytes of a record's head. These bytes must not be in the tree. */
export function overwriteHead(tree: Tree, rank: u32, bytes: Span): bool {
  let leaf = descend(tree, rank, 0);
  if (leaf != 0 && nodeAt(leaf).references != 1) leaf = renewNode(tree, leaf, 0);
  if (leaf == 0) return fail();
  moveBytes(headAt(placeIn(leaf, pathRank)), spanData(bytes), spanLength(bytes));
  if (pathRank == 0) nodeChanged(tree, leaf, recordsIn(leaf), nodeAt(leaf).size, true);
  return true;
}

/**
 * The address of a record's tail, which may be overwritten until the tree is next changed or shared; 0 if out of
 * memory. A shared tail is copied first. The record's first 8 bytes must stay as they are: branches repeat them.
 */
export function writableTail(tree: Tree, rank: u32, headLength: u32): usize {
  let leaf = descend(tree, rank, 0);
  if (leaf != 0 && nodeAt(leaf).references != 1) leaf = renewNode(tree, leaf, 0);
  if (leaf == 0) return <usize>fail();
  const place = placeIn(leaf, pathRank);
  const tail = tailAt(place, headLength);
  if (!hasText(leaf, pathRank) || !isShared(spanData(tail) - BLOB_HEADER)) return spanData(tail);
  if (!replaceRecord(tree, rank, span(headAt(place), headLength), span(spanData(tail), spanLength(tail)))) return 0;
  return spanData(tailAt(placeOfRank(tree, rank), headLength));
}

/** `replaced` is 0 or 1. */
function spliceRecord(tree: Tree, rank: u32, replaced: u32, head: Span, tail: Span): bool {
  const length = spanLength(head);
  assert(rank + replaced <= tree.count && length <= RECORD_INLINE_MAX);
  if (length != 0) moveBytes(SCRATCH_RECORD, spanData(head), length);
  if (length + spanLength(tail) <= RECORD_INLINE_MAX) {
    moveBytes(SCRATCH_RECORD + length, spanData(tail), spanLength(tail));
    return placeRecord(tree, rank, replaced, length + spanLength(tail), false) || fail();
  }
  const stored = newText(tail);
  if (stored == 0) return fail();
  store<u32>(SCRATCH_RECORD + length, <u32>stored);
  // A blob can be in a tree many times, and counts each time.
  const overflows = tree.root != 0 && <u64>nodeAt(tree.root).size + sizeOf(stored) > TREE_BYTES_MAX;
  const isPlaced = !overflows && placeRecord(tree, rank, replaced, length + 4, true);
  dropText(stored, 0);
  return isPlaced || fail();
}

/** Puts the record in SCRATCH_RECORD into the tree. */
function placeRecord(tree: Tree, rank: u32, replaced: u32, size: u32, withText: bool): bool {
  if (tree.root == 0) {
    const only = leafWithRecord(0, size, withText);
    if (only == 0) return false;
    setRoot(tree, only);
    tree.count = 1;
    return true;
  }
  while (true) {
    let leaf = descend(tree, rank, 0);
    if (leaf == 0) return false;
    const i = pathRank;
    const records = recordsIn(leaf);
    const more = <u32>max<i32>(0, size + RECORD_OVERHEAD - bytesOfRecords(leaf, i, i + replaced));
    const needed = usedInLeaf(leaf) + more;
    if (needed <= TREE_LEAF_MAX && records - replaced < RECORDS_MAX) {
      if (needed > capacityOf(leaf) || nodeAt(leaf).references != 1) leaf = renewNode(tree, leaf, more);
      if (leaf == 0) return false;
      const bytes = nodeAt(leaf).size;
      if (replaced != 0) cutRecords(leaf, i, i + 1);
      putRecord(leaf, i, SCRATCH_RECORD, size, withText);
      nodeChanged(tree, leaf, records, bytes, i == 0);
      if (more == 0) tidyNode(tree, leaf);
      return true;
    }
    const where = rank + replaced == 0 ? AT_FRONT : rank == tree.count ? AT_BACK : INSIDE;
    if (where != INSIDE && canAddSibling()) return addEndLeaf(tree, leaf, where, size, withText);
    if (!splitOnce(tree, leaf, where)) return false;
  }
}

function leafWithRecord(capacity: u32, size: u32, withText: bool): usize {
  const leaf = newTreeLeaf(max(capacity, EMPTY_LEAF_BYTES + RECORD_OVERHEAD + size));
  if (leaf != 0) putRecord(leaf, 0, SCRATCH_RECORD, size, withText);
  return leaf;
}

function addEndLeaf(tree: Tree, full: usize, where: u32, size: u32, withText: bool): bool {
  if (capacityOf(full) - usedInLeaf(full) >= SPARE_MIN) renewNode(tree, full, 0);
  const leaf = leafWithRecord(nodeAt(tree.root).size >= LARGE_TREE ? TREE_LEAF_MAX : 0, size, withText);
  if (leaf != 0) replaceSubtrees(tree, pathSlot(pathDepth - 1) + <u32>(where == AT_BACK), 0, leaf, 0);
  return leaf != 0;
}

/** Removes `records` records from `rank` on, in logarithmic time. */
export function removeRecords(tree: Tree, rank: u32, records: u32): bool {
  assert(rank <= tree.count && records <= tree.count - rank);
  const remaining = tree.count - records;
  const end = records == 1 && (rank == 0 || rank == remaining) ? removableEnd(tree, rank != 0) : NO_PLACE;
  if (end != NO_PLACE) removeEnd(tree, end, rank != 0);
  else if (remaining == 0) clearTree(tree);
  while (tree.count > remaining) {
    const left = tree.count - remaining;
    let node = descend(tree, rank, left);
    if (node == 0) return fail();
    node = pathRank == 0 && recordsBelow(node) <= left ? dropSubtrees(tree, left) : cutFromLeaf(tree, node, left);
    if (node == 0) return fail();
    tidyNode(tree, node);
  }
  return true;
}

/** Drops the node below the path, and following siblings, up to `most` records. Returns their parent. */
function dropSubtrees(tree: Tree, most: u32): usize {
  const parent = pathBranch(pathDepth - 1);
  const slot = pathSlot(pathDepth - 1);
  let end = slot + 1;
  while (end < childrenIn(parent) && recordsBefore(parent, end + 1) - recordsBefore(parent, slot) <= most) end++;
  return replaceSubtrees(tree, slot, end - slot, 0, 0);
}

/** Returns the changed leaf, or 0. */
@inline
function cutFromLeaf(tree: Tree, leaf: usize, most: u32): usize {
  if (nodeAt(leaf).references != 1) leaf = renewNode(tree, leaf, 0);
  if (leaf == 0) return 0;
  const records = recordsIn(leaf);
  const bytes = nodeAt(leaf).size;
  cutRecords(leaf, pathRank, min(records, pathRank + most));
  nodeChanged(tree, leaf, records, bytes, pathRank == 0);
  return leaf;
}
