/** Repairs a trie after compaction has copied one of its nodes to another block. */
import { NODE_TEXT, nodeAt } from "../memory/node";
import { BRANCH_SLOTS, childAt, isBranch, setChild } from "./branch";
import { textField, textIn, TEXTS_PER_ENTRY, VALUE_FLAGS } from "./entry";
import { Trie } from "./header";
import { leafCount, leafEntry } from "./leaf";
import { isTextNode, nodeOfText, textOfNode } from "./text";

export function relocateTrieNode(from: usize, to: usize): void {
  const node = nodeAt(to);
  if (node.kind == NODE_TEXT) {
    relinkTexts(node.parent, from, to);
    return;
  }
  if (node.depth == 0) {
    changetype<Trie>(node.parent).root = to;
  } else {
    let slot: u32 = 0;
    while (childAt(node.parent, slot) != from) slot++;
    setChild(node.parent, slot, to);
  }
  if (isBranch(to)) for (let slot: u32 = 0; slot < BRANCH_SLOTS; slot++) nodeAt(childAt(to, slot)).parent = to;
  else if (node.hasTexts) relinkTexts(to, 0, 0);
}

/** Replaces the text node `from` by `to`; with `from` 0, makes the leaf the parent of all its text nodes. */
function relinkTexts(leaf: usize, from: usize, to: usize): void {
  for (let i: u32 = 0; i < leafCount(leaf); i++) {
    for (let part: u32 = 0; part < TEXTS_PER_ENTRY; part++) {
      const field = textField(leafEntry(leaf, i), part);
      if (field == 0) continue;
      const stored = textIn(field);
      if (nodeOfText(stored) == from) store<u32>(field, <u32>textOfNode(to) | (load<u32>(field) & VALUE_FLAGS));
      else if (from == 0 && isTextNode(stored)) nodeAt(nodeOfText(stored)).parent = leaf;
    }
  }
}
