/**
 * Reads a record. It was written as a head and a tail. If together they exceed RECORD_INLINE_MAX, the leaf has only the
 * head, and the tail is a text.
 */
import { blobSpan, EMPTY_SPAN, Span, span, spanData, spanLength } from "../base/span";
import { blobData, blobLength } from "../keyspace/blob";
import { hasText, recordOffset, textFieldOf } from "./leaf";

/** Also the longest head. Four such records fit in a leaf. */
export const RECORD_INLINE_MAX: u32 = 500;

/** A record's leaf and position there. Valid until its tree changes or, unless that is pinned, until `makeSpace`. */
export type Place = u64;
export const NO_PLACE: Place = 0;

@inline
export function placeIn(leaf: usize, i: u32): Place {
  return <u64>leaf | (<u64>i << 32);
}

@inline
export function leafOfPlace(place: Place): usize {
  return <usize>place;
}

@inline
export function indexOfPlace(place: Place): u32 {
  return <u32>(place >> 32);
}

/** The address of the head. */
@inline
export function headAt(place: Place): usize {
  return leafOfPlace(place) + recordOffset(leafOfPlace(place), indexOfPlace(place));
}

/** The bytes in the leaf. */
@inline
export function inlineAt(place: Place): Span {
  const leaf = leafOfPlace(place);
  const i = indexOfPlace(place);
  const start = recordOffset(leaf, i);
  return span(leaf + start, recordOffset(leaf, i + 1) - start - (hasText(leaf, i) ? 4 : 0));
}

/** The bytes in the text, or EMPTY_SPAN. */
@inline
export function textAt(place: Place): Span {
  if (!hasText(leafOfPlace(place), indexOfPlace(place))) return EMPTY_SPAN;
  const stored: usize = load<u32>(textFieldOf(leafOfPlace(place), indexOfPlace(place)));
  return blobSpan(blobData(stored), blobLength(stored));
}

/** The tail of a record whose head has that length. */
@inline
export function tailAt(place: Place, headLength: u32): Span {
  const leaf = leafOfPlace(place);
  const i = indexOfPlace(place);
  if (hasText(leaf, i)) return textAt(place);
  const start = recordOffset(leaf, i) + headLength;
  return span(leaf + start, recordOffset(leaf, i + 1) - start);
}

/** The first 8 bytes of head and tail, padded with zeros, as a number that sorts like them. */
export function sortPrefix(head: Span, tail: Span): u64 {
  const length = spanLength(head);
  const prefix = leadingBytes(head);
  return length >= 8 ? prefix : prefix | (leadingBytes(tail) >> <u64>(length << 3));
}

@inline
function leadingBytes(bytes: Span): u64 {
  const word = bswap<u64>(load<u64>(spanData(bytes)));
  return spanLength(bytes) >= 8 ? word : word & ~(u64.MAX_VALUE >> <u64>(spanLength(bytes) << 3));
}

@inline
export function prefixAt(place: Place): u64 {
  const bytes = inlineAt(place);
  return spanLength(bytes) >= 8 ? bswap<u64>(load<u64>(spanData(bytes))) : sortPrefix(bytes, textAt(place));
}
