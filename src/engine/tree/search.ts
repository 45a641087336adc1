/** Searches a tree whose records are in byte order. Nothing here writes memory. */
import { compareBytes } from "../base/bytes";
import { EMPTY_SPAN, Span, span, spanData, spanLength } from "../base/span";
import { childrenIn, isTreeBranch, recordsBefore, slotPrefix, subtreeAt } from "./branch";
import { placeOfRank } from "./cursor";
import { Tree } from "./header";
import { recordsIn } from "./leaf";
import { inlineAt, NO_PLACE, Place, placeIn, prefixAt, sortPrefix, tailAt, textAt } from "./record";

/** The first record that is at least the key; that is greater; that is greater and does not begin with the key. */
export const AT_KEY: u32 = 0;
export const AFTER_KEY: u32 = 1;
export const AFTER_PREFIX: u32 = 2;

/** The record at the rank that `searchTree` has returned; NO_PLACE at the end. */
export let foundPlace: Place = 0;

let keyHead: Span = 0;
let keyTail: Span = 0;
let keyBound: u32 = 0;

/** Returns the rank that `bound` describes for the key `head` + `tail`. */
export function searchTree(tree: Tree, head: Span, tail: Span, bound: u32): u32 {
  foundPlace = NO_PLACE;
  if (tree.root == 0) return 0;
  keyHead = head;
  keyTail = tail;
  keyBound = bound;
  const length = spanLength(head) + spanLength(tail);
  const prefix = sortPrefix(head, tail) | (bound == AFTER_PREFIX && length < 8 ? u64.MAX_VALUE >> <u64>(length << 3) : 0);
  let rank: u32 = 0;
  let node = tree.root;
  while (isTreeBranch(node)) {
    const slot = searchBranch(node, prefix);
    rank += recordsBefore(node, slot);
    node = subtreeAt(node, slot);
  }
  const i = searchRecords(node, prefix);
  foundPlace = i < recordsIn(node) ? placeIn(node, i) : placeOfRank(tree, rank + i);
  return rank + i;
}

/** The last child that begins before the bound, or else the first. */
@inline
function searchBranch(branch: usize, prefix: u64): u32 {
  let slot: u32 = 0;
  for (let slots = childrenIn(branch); slots > 1; ) {
    const half = slots >> 1;
    const other = slotPrefix(branch, slot + half);
    slot += half & -<i32>(other == prefix ? beginsBefore(subtreeAt(branch, slot + half)) : other < prefix);
    slots -= half;
  }
  return slot;
}

function beginsBefore(node: usize): bool {
  while (isTreeBranch(node)) node = subtreeAt(node, 0);
  return isBefore(placeIn(node, 0));
}

@inline
function searchRecords(leaf: usize, prefix: u64): u32 {
  let low: u32 = 0;
  for (let positions = recordsIn(leaf) + 1; positions > 1; ) {
    const half = positions >> 1;
    const place = placeIn(leaf, low + half - 1);
    const other = prefixAt(place);
    low += half & -<i32>(other == prefix ? isBefore(place) : other < prefix);
    positions -= half;
  }
  return low;
}

/** The record has the key's `sortPrefix`. If that is the whole head, only the tails can differ. */
@inline
function isBefore(place: Place): bool {
  const hasSameHead = spanLength(keyHead) == 8 && spanLength(inlineAt(place)) >= 8 && textAt(place) == EMPTY_SPAN;
  const order = hasSameHead ? compareTails(tailAt(place, 8), keyTail) : compareRecord(place, keyHead, keyTail);
  return order < <i32>keyBound;
}

/** Like `compareRecord`, for two plain strings. */
@inline
export function compareTails(own: Span, key: Span): i32 {
  const order = compareBytes(spanData(own), spanData(key), min(spanLength(own), spanLength(key)));
  // Computed without a branch, which a search could not predict.
  if (order != 0) return (order >> 31) | 2;
  return <i32>(spanLength(own) > spanLength(key)) - <i32>(spanLength(own) < spanLength(key));
}

/** -1 if the record sorts before the key, 0 if it is equal, 1 if it is longer and begins with the key, else 2. */
export function compareRecord(place: Place, head: Span, tail: Span): i32 {
  let own = inlineAt(place);
  let ownRest = textAt(place);
  while (true) {
    if (spanLength(own) == 0) {
      own = ownRest;
      ownRest = EMPTY_SPAN;
    }
    if (spanLength(head) == 0) {
      head = tail;
      tail = EMPTY_SPAN;
    }
    const length = min(spanLength(own), spanLength(head));
    if (length == 0) return <i32>(spanLength(own) != 0) - <i32>(spanLength(head) != 0);
    const order = compareBytes(spanData(own), spanData(head), length);
    if (order != 0) return order < 0 ? -1 : 2;
    own = span(spanData(own) + length, spanLength(own) - length);
    head = span(spanData(head) + length, spanLength(head) - length);
  }
}
