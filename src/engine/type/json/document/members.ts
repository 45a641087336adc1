/** Walks and searches containers, whether they are split or not. A *member* is an element, or a name with its value. */
import { equalSpans, Span, span, spanData } from "../../../base/span";
import { NO_PLACE, Place } from "../../../tree/record";
import { byteAt, COMMA, isCloser, isObject, isReference, skipName, skipValue } from "../text/scan";
import { mayContinue } from "../work";
import {
  chunkAt, hashOfName, indexOwner, keyAt, lastRankOf, numberAt, ownedPlace, placeAt, rankOf, referredOwner,
} from "./records";

/**
 * The start of a value or member: its address in bits 0-31, and the rank of its record. Valid until the document
 * changes. For a text outside the document, the address alone will do.
 */
export type Node = u64;
export const NO_NODE: Node = 0;

@inline
export function nodeIn(rank: u32, at: usize): Node {
  return <u64>at | (<u64>rank << 32);
}

@inline
export function textOf(node: Node): usize {
  return <usize>node;
}

@inline
export function rankOfNode(node: Node): u32 {
  return <u32>(node >> 32);
}

/** Another address in the same record. */
@inline
export function movedTo(node: Node, at: usize): Node {
  return nodeIn(rankOfNode(node), at);
}

export function rootNode(): Node {
  return firstIn(placeAt(0), 0);
}

@inline
function firstIn(place: Place, rank: u32): Node {
  return place == NO_PLACE ? NO_NODE : nodeIn(rank, spanData(chunkAt(place)) + 1);
}

export function firstMember(container: Node): Node {
  const text = textOf(container);
  if (!isReference(text)) return isCloser(byteAt(text + 1)) ? NO_NODE : container + 1;
  const owner = referredOwner(text);
  const rank = rankOf(owner, 0);
  return firstIn(ownedPlace(owner, rank), rank);
}

@inline
export function valueIn(container: Node, member: Node): Node {
  return isObject(textOf(container)) ? movedTo(member, skipName(textOf(member))) : member;
}

/** With the quotes. */
@inline
export function nameOf(member: Node): Span {
  return span(textOf(member), <u32>(skipName(textOf(member)) - textOf(member)) - 1);
}

export function nextMember(container: Node, member: Node): Node {
  const end = skipValue(textOf(valueIn(container, member)));
  if (byteAt(end) == COMMA) return movedTo(member, end + 1);
  if (!isReference(textOf(container))) return NO_NODE;
  const rank = rankOfNode(member) + 1;
  return firstIn(ownedPlace(referredOwner(textOf(container)), rank), rank);
}

export function countMembers(container: Node): u32 {
  const text = textOf(container);
  if (!isReference(text)) {
    let count: u32 = 0;
    for (let member = firstMember(container); member != NO_NODE; member = nextMember(container, member)) count++;
    return count;
  }
  const owner = referredOwner(text);
  if (isObject(text)) return lastRankOf(indexOwner(owner)) + 1 - rankOf(indexOwner(owner), 0);
  const last = ownedPlace(owner, lastRankOf(owner));
  return last == NO_PLACE ? 0 : keyAt(last) + numberAt(last);
}

export function elementAt(array: Node, index: u32): Node {
  if (isReference(textOf(array))) {
    const owner = referredOwner(textOf(array));
    const rank = lastRankOf(owner, index);
    const place = ownedPlace(owner, rank);
    if (place == NO_PLACE) return NO_NODE;
    array = nodeIn(rank, spanData(chunkAt(place)));
    index -= keyAt(place);
  }
  let element = firstMember(array);
  for (; index != 0 && element != NO_NODE; index--) element = nextMember(array, element);
  return element;
}

/** `name` is a normalized string. */
export function findMember(object: Node, name: Span): Node {
  if (!isReference(textOf(object))) return findInText(object, name);
  const owner = referredOwner(textOf(object));
  const hash = hashOfName(name);
  for (let rank = rankOf(indexOwner(owner), hash); mayContinue(0); rank++) {
    const entry = ownedPlace(indexOwner(owner), rank);
    if (entry == NO_PLACE || keyAt(entry) != hash) break;
    const chunkRank = rankOf(owner, numberAt(entry));
    const chunk = ownedPlace(owner, chunkRank);
    const member = chunk == NO_PLACE ? NO_NODE : findInText(nodeIn(chunkRank, spanData(chunkAt(chunk))), name);
    if (member != NO_NODE) return member;
  }
  return NO_NODE;
}

function findInText(object: Node, name: Span): Node {
  if (isCloser(byteAt(textOf(object) + 1))) return NO_NODE;
  let at = textOf(object);
  do {
    const value = skipName(++at);
    if (equalSpans(span(at, <u32>(value - at) - 1), name)) return movedTo(object, at);
    at = skipValue(value);
  } while (byteAt(at) == COMMA);
  return NO_NODE;
}
