/**
 * Compresses the long values of a hash. Each is a text (dict/text.ts), which is replaced where it is. That is no change
 * of the hash, so it happens only in nodes that no other version shares.
 */
import { random32 } from "../base/random";
import { span } from "../base/span";
import { advance, cursorEntry, seek } from "../dict/cursor";
import { entryName, setValueText, untriedBytes, VALUE_COMPRESSED, VALUE_TRIED, valueText } from "../dict/entry";
import { hashOfName, Trie } from "../dict/header";
import { leafCount, leafEntry, lowerBound } from "../dict/leaf";
import { dropText, isTextNode, newText, nodeOfText } from "../dict/text";
import { account, isPathShared, leafFor } from "../dict/trie";
import { blobData, isShared } from "../keyspace/blob";
import { STAT_COMPRESSIONS } from "../layout/stats";
import { sizeOf } from "../memory/heap";
import { nodeAt } from "../memory/node";
import { count } from "../stats";
import { countCompressedField } from "./value";

/** The work of looking at an entry, in bytes of input that take as long, and the entries of one search. */
const VISIT_WORK: u32 = 4;
const VISITS_MAX: u32 = 256;
/** It keeps the plain size of a hash within 32 bits. */
const SAVED_MAX: i32 = 1 << 30;

/** Untried values are found by searching, so they wait until compressing them is more work than that. */
export function hasUntriedValues(trie: Trie): bool {
  return trie.untried > trie.count * VISIT_WORK && trie.saved < SAVED_MAX;
}

export function workOfSearch(trie: Trie): u32 {
  return min(trie.count, VISITS_MAX) * VISIT_WORK;
}

/** Looks at some entries, from a random one on. Returns one with an untried value, or 0. */
export function findUntried(trie: Trie): usize {
  let rank = random32() % trie.count;
  let cursor = seek(trie, rank);
  for (let left = min(trie.count, VISITS_MAX); left != 0; left--) {
    if (untriedBytes(cursorEntry(cursor)) != 0) return cursorEntry(cursor);
    rank = rank + 1 == trie.count ? 0 : rank + 1;
    cursor = rank == 0 ? seek(trie, 0) : advance(trie, cursor, rank);
  }
  return 0;
}

/** Whether another version, a request or a reply has the entry's value too. */
export function isValueShared(trie: Trie, entry: usize): bool {
  return isShared(valueText(entry)) || isPathShared(trie, hashOfName(entryName(entry)));
}

/** The entry whose value is that text, or 0. */
export function findByText(trie: Trie, nameHash: u32, text: usize): usize {
  const leaf = leafFor(trie, nameHash);
  for (let i = lowerBound(leaf, nameHash); i < leafCount(leaf); i++) {
    if (valueText(leafEntry(leaf, i)) == text) return leafEntry(leaf, i);
  }
  return 0;
}

/**
 * Marks the entry's value as tried. It is replaced by the `bytes` at `value`, unless those are 0, gain nothing, or find no
 * memory.
 */
export function storeCompressedField(trie: Trie, entry: usize, value: usize, bytes: u32, mustGain: bool): void {
  const nameHash = hashOfName(entryName(entry));
  assert(untriedBytes(entry) != 0 && !isPathShared(trie, nameHash));
  const old = valueText(entry);
  const fresh: usize = bytes == 0 ? 0 : newText(span(value, bytes));
  account(trie, entry, -1);
  if (fresh == 0 || (mustGain && sizeOf(fresh) >= sizeOf(old))) {
    if (fresh != 0) dropText(fresh, 0);
    setValueText(entry, old, VALUE_TRIED);
  } else {
    const leaf = leafFor(trie, nameHash);
    if (isTextNode(fresh)) nodeAt(nodeOfText(fresh)).parent = leaf;
    setValueText(entry, fresh, VALUE_TRIED | VALUE_COMPRESSED);
    dropText(old, leaf);
    countCompressedField(blobData(fresh), 1);
    count(STAT_COMPRESSIONS);
  }
  account(trie, entry, 1);
}
