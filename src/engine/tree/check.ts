/** For tests: asserts the invariants of trees. */
import { spanLength } from "../base/span";
import { isTextNode, nodeOfText } from "../dict/text";
import { sizeOf } from "../memory/heap";
import { nodeAt } from "../memory/node";
import { blockSize } from "../memory/slab";
import {
  childrenIn, firstPrefix, isTreeBranch, recordsBefore, recordsBelow, slotPrefix, subtreeAt, TREE_BRANCH_SIZE,
} from "./branch";
import { treeOf, TreeValue } from "./header";
import { capacityOf, EMPTY_LEAF_BYTES, hasText, RECORD_OVERHEAD, recordOffset, recordsIn, textFieldOf } from "./leaf";
import { isTreeNode } from "./nodes";
import { inlineAt, placeIn, RECORD_INLINE_MAX } from "./record";

export function checkTrees(value: TreeValue): void {
  for (let i: u32 = 0; i < <u32>value.trees; i++) {
    const tree = treeOf(value, i);
    assert(tree.count == (tree.root == 0 ? 0 : recordsBelow(tree.root)));
    if (tree.root != 0) checkSubtree(tree.root, changetype<usize>(tree), 0);
  }
}

/** Returns the height. */
function checkSubtree(address: usize, referrer: usize, depth: u8): u32 {
  const node = nodeAt(address);
  assert(isTreeNode(address) && node.count != 0 && node.depth == depth);
  checkReference(address, referrer);
  if (!isTreeBranch(address)) {
    checkRecords(address);
    return 1;
  }
  let bytes = TREE_BRANCH_SIZE;
  let height: u32 = 0;
  for (let slot: u32 = 0; slot < childrenIn(address); slot++) {
    const child = subtreeAt(address, slot);
    const below = checkSubtree(child, address, 1);
    assert(slot == 0 || below == height);
    assert(recordsBefore(address, slot + 1) - recordsBefore(address, slot) == recordsBelow(child));
    assert(slotPrefix(address, slot) == firstPrefix(child));
    height = below;
    bytes += nodeAt(child).size;
  }
  assert(node.size == bytes);
  return height + 1;
}

function checkReference(address: usize, referrer: usize): void {
  const node = nodeAt(address);
  assert(node.references > 1 || (node.references == 1 && (node.parent == 0 || node.parent == referrer)));
}

function checkRecords(leaf: usize): void {
  let bytes = capacityOf(leaf);
  assert(bytes == blockSize(leaf) && recordOffset(leaf, recordsIn(leaf)) <= bytes);
  assert(recordOffset(leaf, 0) >= EMPTY_LEAF_BYTES + recordsIn(leaf) * RECORD_OVERHEAD);
  for (let i: u32 = 0; i < recordsIn(leaf); i++) {
    assert(spanLength(inlineAt(placeIn(leaf, i))) <= RECORD_INLINE_MAX);
    if (!hasText(leaf, i)) continue;
    const stored: usize = load<u32>(textFieldOf(leaf, i));
    assert(nodeAt(leaf).hasTexts);
    if (isTextNode(stored)) checkReference(nodeOfText(stored), leaf);
    bytes += sizeOf(stored);
  }
  assert(nodeAt(leaf).size == bytes);
}
