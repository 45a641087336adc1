/**
 * A document is normalized text (text/scan.ts) in the records of a module value. A small one is a single record. A
 * container of more than INLINE_MAX bytes is *split*: a reference takes its place, and its members are in *chunks*,
 * each the text of a container of the same kind. So a change rewrites little, however large the document is.
 *
 * The records are in byte order. Each has a head of three u32, the first two of them big-endian:
 *
 *   owner                     key                    number         tail
 *   0                         the next unused id     bytes of text  `[`, the document, `]`
 *   id * 4 + ARRAY_REFERENCE  first element's index  members        a chunk
 *   id * 4 + OBJECT_REFERENCE position               members        a chunk
 *   id * 4 + NAME_INDEX       hash of a name         its chunk's position
 *
 * A chunk's position is at least that of the one before plus its members, so a chunk can be divided without moving
 * others. No chunk is empty. Replicas have the same records, because snapshots and moves copy them as they are.
 * Where a write divides them is a stored format too: the work of later writes and the ETag depend on it.
 */
import { EMPTY_SPAN, Span, span, spanData, spanLength } from "../../../base/span";
import { unkeyedHashOf } from "../../../index/hash";
import { SEARCH_COST } from "../../../layout/json";
import { placeOfRank } from "../../../tree/cursor";
import { Tree } from "../../../tree/header";
import { headAt, NO_PLACE, Place, tailAt } from "../../../tree/record";
import { AFTER_PREFIX, AT_KEY, searchTree } from "../../../tree/search";
import { ARRAY_REFERENCE, byteAt, FIRST_LETTER, OPEN_ARRAY, OPEN_OBJECT, REFERENCE_BYTES } from "../text/scan";
import { charge, WORK_HEAD } from "../work";

export const INLINE_MAX: u32 = 2048;
export const HEAD_BYTES: u32 = 12;
export const NAME_INDEX: u32 = 3;
/** A document is stored anew when an owner or a position reaches this, so that they never overflow. */
export const COUNTER_MAX: u32 = 1 << 31;

/** The records of the document that the command works on. None if the key is missing. */
export let records: Tree = changetype<Tree>(0);

@inline
export function useRecords(tree: Tree): void {
  records = tree;
}

@inline
export function ownerAt(place: Place): u32 {
  return bswap(load<u32>(headAt(place)));
}

@inline
export function keyAt(place: Place): u32 {
  return bswap(load<u32>(headAt(place), 4));
}

@inline
export function numberAt(place: Place): u32 {
  return load<u32>(headAt(place), 8);
}

@inline
export function chunkAt(place: Place): Span {
  return tailAt(place, HEAD_BYTES);
}

/** The address of a chunk's closing bracket. */
@inline
export function closerAt(place: Place): usize {
  return spanData(chunkAt(place)) + spanLength(chunkAt(place)) - 1;
}

@inline
export function placeAt(rank: u32): Place {
  return placeOfRank(records, rank);
}

/** The record of that rank if it has that owner, or else NO_PLACE. */
export function ownedPlace(owner: u32, rank: u32): Place {
  const place = placeAt(rank);
  return place != NO_PLACE && ownerAt(place) == owner ? place : NO_PLACE;
}

/** Valid until the next call or search. */
export function headOf(owner: u32, key: u32, number: u32): Span {
  store<u32>(WORK_HEAD, bswap(owner));
  store<u32>(WORK_HEAD, bswap(key), 4);
  store<u32>(WORK_HEAD, number, 8);
  return span(WORK_HEAD, HEAD_BYTES);
}

/** The number of records before this owner and key. */
export function rankOf(owner: u32, key: u32): u32 {
  return search(owner, key, AT_KEY);
}

/** The rank of the last record up to this owner and key. */
export function lastRankOf(owner: u32, key: u32 = u32.MAX_VALUE): u32 {
  return search(owner, key, AFTER_PREFIX) - 1;
}

function search(owner: u32, key: u32, bound: u32): u32 {
  charge(SEARCH_COST);
  return searchTree(records, span(spanData(headOf(owner, key, 0)), 8), EMPTY_SPAN, bound);
}

@inline
export function indexOwner(owner: u32): u32 {
  return owner | NAME_INDEX;
}

@inline
export function openerOf(owner: u32): u32 {
  return (owner & 3) <= ARRAY_REFERENCE ? OPEN_ARRAY : OPEN_OBJECT;
}

/** `name` includes the quotes. */
@inline
export function hashOfName(name: Span): u32 {
  return <u32>unkeyedHashOf(spanData(name), spanLength(name));
}

/** The owner of the chunks that a reference stands for. */
export function referredOwner(reference: usize): u32 {
  let id: u32 = 0;
  for (let i: u32 = 1; i < REFERENCE_BYTES; i++) id = (id << 4) | (byteAt(reference + i) - FIRST_LETTER);
  return (id << 2) | byteAt(reference);
}

/** Returns the end. */
export function writeReference(to: usize, owner: u32): usize {
  store<u8>(to, owner & 3);
  for (let i = REFERENCE_BYTES, id = owner >> 2; --i != 0; id >>= 4) store<u8>(to + i, FIRST_LETTER + (id & 15));
  return to + REFERENCE_BYTES;
}
