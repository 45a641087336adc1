/** For tests: asserts the invariants of a dict. */
import { nodeAt } from "../memory/node";
import { blockSize } from "../memory/slab";
import { BRANCH_BITS, BRANCH_SLOTS, childAt, countAt, isBranch, slotsOfChild } from "./branch";
import {
  bytesOfTexts, entryExpires, entryExpiry, entryHasTexts, entryName, entrySize, NEVER, savedBytesOf, textField, textIn,
  TEXTS_PER_ENTRY, untriedBytes,
} from "./entry";
import { asTrie, Dict, hashOfName, isTrie } from "./header";
import { INDEX_ENTRY, leafContent, leafCount, leafEntry, leafHash, searchLeaf, trieNodeAt } from "./leaf";
import { packedStart } from "./packed";
import { isTextNode, nodeOfText } from "./text";

/** Totals of the dict being checked. */
let bytesSeen: u32 = 0;
let expiringSeen: u32 = 0;
let untriedSeen: u32 = 0;
let savedSeen: i32 = 0;

export function checkDict(dict: Dict): void {
  bytesSeen = 0;
  expiringSeen = 0;
  untriedSeen = 0;
  savedSeen = 0;
  let elements: u32 = 0;
  if (isTrie(dict)) {
    assert(nodeAt(asTrie(dict).root).depth == 0);
    elements = checkNode(asTrie(dict).root, changetype<usize>(dict), 0);
    assert(untriedSeen == asTrie(dict).untried && savedSeen == asTrie(dict).saved);
  } else {
    for (; bytesSeen < dict.bytes; elements++) {
      const entry = packedStart(dict) + bytesSeen;
      assert(!entryHasTexts(entry));
      expiringSeen += <u32>entryExpires(entry);
      bytesSeen += entrySize(entry);
    }
  }
  assert(elements == dict.count && bytesSeen == dict.bytes && expiringSeen == dict.expiring);
}

function checkReference(address: usize, referrer: usize): void {
  const node = nodeAt(address);
  assert(node.kind != 0 && node.references != 0);
  assert(node.references > 1 || node.parent == 0 || node.parent == referrer);
}

/** Returns the number of elements below. */
function checkNode(node: usize, referrer: usize, prefix: u32): u32 {
  checkReference(node, referrer);
  bytesSeen += blockSize(node);
  if (!isBranch(node)) return checkLeaf(node, prefix);
  let total: u32 = 0;
  let earliest = NEVER;
  let latest: i64 = 0;
  for (let slot: u32 = 0; slot < BRANCH_SLOTS; ) {
    const child = childAt(node, slot);
    const bits = slot << (32 - BRANCH_BITS - <u32>nodeAt(node).depth);
    let below = checkNode(child, node, prefix | bits);
    total += below;
    earliest = min(earliest, trieNodeAt(child).earliest);
    latest = max(latest, trieNodeAt(child).latest);
    for (const end = slot + slotsOfChild(node, child); slot < end; slot++) {
      assert(childAt(node, slot) == child);
      below -= countAt(node, slot);
    }
    assert(below == 0);
  }
  assert(earliest == trieNodeAt(node).earliest && latest == trieNodeAt(node).latest);
  return total;
}

function checkLeaf(leaf: usize, prefix: u32): u32 {
  let content: u32 = 0;
  let earliest = NEVER;
  let latest: i64 = 0;
  for (let i: u32 = 0; i < leafCount(leaf); i++) {
    const entry = leafEntry(leaf, i);
    const nameHash = hashOfName(entryName(entry));
    assert(clz(nameHash ^ prefix) >= <u32>nodeAt(leaf).depth);
    assert(searchLeaf(leaf, nameHash, entryName(entry)) == <i32>i && (i == 0 || leafHash(leaf, i - 1) <= nameHash));
    earliest = min(earliest, entryExpiry(entry));
    if (entryExpires(entry)) latest = max(latest, entryExpiry(entry));
    for (let part: u32 = 0; part < TEXTS_PER_ENTRY; part++) {
      const field = textField(entry, part);
      if (field != 0 && isTextNode(textIn(field))) checkReference(nodeOfText(textIn(field)), leaf);
    }
    content += INDEX_ENTRY + entrySize(entry);
    bytesSeen += bytesOfTexts(entry);
    untriedSeen += untriedBytes(entry);
    savedSeen += savedBytesOf(entry);
    expiringSeen += <u32>entryExpires(entry);
  }
  assert(content == leafContent(leaf));
  assert(earliest == trieNodeAt(leaf).earliest && latest == trieNodeAt(leaf).latest);
  return leafCount(leaf);
}
