/** Keeps the expiry bounds of trie nodes (`TrieNode`) exact when elements go. */
import { nodeAt } from "../memory/node";
import { BRANCH_SLOTS, childAt, isBranch } from "./branch";
import { entryExpires, entryExpiry, NEVER } from "./entry";
import { leafCount, leafEntry, trieNodeAt } from "./leaf";

/** Whether a node's bounds may change if an element with this expiry goes. */
@inline
export function isBound(node: usize, expiry: i64): bool {
  return expiry != NEVER && (expiry == trieNodeAt(node).earliest || expiry == trieNodeAt(node).latest);
}

/** Recomputes the bounds of a leaf and its ancestors. `unsharePath` must have set their parents. */
export function narrowBounds(leaf: usize): void {
  let node = leaf;
  while (recomputeBounds(node) && nodeAt(node).depth != 0) node = nodeAt(node).parent;
}

/** Returns whether they changed. They can only narrow, so it stops once it has met both. */
function recomputeBounds(address: usize): bool {
  const node = trieNodeAt(address);
  let earliest = NEVER;
  let latest: i64 = 0;
  for (let i: u32 = 0, end = isBranch(address) ? BRANCH_SLOTS : leafCount(address); i < end; i++) {
    if (isBranch(address)) {
      const child = trieNodeAt(childAt(address, i));
      earliest = min(earliest, child.earliest);
      latest = max(latest, child.latest);
    } else if (entryExpires(leafEntry(address, i))) {
      const expiry = entryExpiry(leafEntry(address, i));
      earliest = min(earliest, expiry);
      latest = max(latest, expiry);
    }
    if (earliest == node.earliest && latest == node.latest) return false;
  }
  node.earliest = earliest;
  node.latest = latest;
  return true;
}
