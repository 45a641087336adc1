/**
 * A string's extension: memcached's CAS id, client flags and marks, and the address of its tag set (tags/tag-set.ts).
 * Items written with SET have none until a client asks for their CAS id.
 */
import { frameVersion } from "../command/context";
import { hashOf, unkeyedHashOf } from "../index/hash";
import { state } from "../state";
import { marksWithTags } from "../tags/tag-set";
import { blobData, blobLength } from "./blob";
import {
  blobOfItem, flagsOf, HAS_EXPIRY_FIELDS, HAS_EXTENSION, HEADER, inlineLength, SEPARATE, TYPE_STRING, typeOf,
  valueField,
} from "./item";

/** The item has been read. */
export const FETCHED: u32 = 1;
/** The value is invalidated, but may be served until it is replaced. */
export const STALE: u32 = 2;
/** A client has been given the right to recache it (the W flag). */
export const TOKEN_SENT: u32 = 4;
/** Its key was given in base64. */
export const BINARY_KEY: u32 = 8;
/** The other bits of their word are the address of the tag set. */
export const MARKS: u32 = 15;

@inline
export function hasExtension(item: usize): bool {
  return (flagsOf(item) & HAS_EXTENSION) != 0;
}

@inline
export function extensionOf(item: usize): usize {
  return item + HEADER + ((flagsOf(item) & HAS_EXPIRY_FIELDS) >> 2);
}

/** 0 if the item has none. */
@inline
export function tagSetOf(item: usize): usize {
  return hasExtension(item) ? load<u32>(extensionOf(item), 12) & ~MARKS : 0;
}

@inline
export function hasTagSet(item: usize): bool {
  return tagSetOf(item) != 0;
}

export function setTagSet(item: usize, set: usize): void {
  store<u32>(extensionOf(item), marksOf(item) | <u32>set, 12);
}

/** Set only in CAS ids that are not stored: those derived from the value, and those that a tag has revoked. */
const OF_VALUE: u64 = 0x8000000000000000;

/**
 * An item's CAS id. Without an extension it is 0, which never matches, or on a replicated shard a hash of the string.
 * The bytes of other types differ between replicas.
 */
@inline
export function casOf(item: usize): u64 {
  if (hasExtension(item)) return storedCasOf(item) | (hasTagSet(item) && isRevoked(item) ? OF_VALUE : 0);
  return state().replicated != 0 && typeOf(item) == TYPE_STRING ? casOfValue(item) : 0;
}

@inline
export function storedCasOf(item: usize): u64 {
  return load<u64>(extensionOf(item));
}

/** Marking a tag stale visits no item, but a value that was loaded before must not pass a compare-and-set. */
function isRevoked(item: usize): bool {
  return (marksWithTags(item) & (STALE | TOKEN_SENT)) == STALE;
}

/** The same on all replicas, because they share the hash key. Groups do not, and the id must survive a move. */
function casOfValue(item: usize): u64 {
  const isSeparate = (flagsOf(item) & SEPARATE) != 0;
  const data = isSeparate ? blobData(blobOfItem(item)) : valueField(item);
  const length = isSeparate ? blobLength(blobOfItem(item)) : inlineLength(item);
  return (state().isPartitioned ? unkeyedHashOf(data, length) : hashOf(data, length)) | OF_VALUE;
}

@inline
export function clientFlagsOf(item: usize): u32 {
  return hasExtension(item) ? load<u32>(extensionOf(item), 8) : 0;
}

@inline
export function marksOf(item: usize): u32 {
  return hasExtension(item) ? load<u32>(extensionOf(item), 12) & MARKS : 0;
}

@inline
export function setMarks(item: usize, marks: u32): void {
  store<u32>(extensionOf(item), marks | <u32>tagSetOf(item), 12);
}

@inline
export function setCas(item: usize, cas: u64): void {
  store<u64>(extensionOf(item), cas);
}

/** For an item without a tag set. */
@inline
export function setExtension(item: usize, cas: u64, clientFlags: u32, marks: u32): void {
  const at = extensionOf(item);
  store<u64>(at, cas);
  store<u32>(at, clientFlags, 8);
  store<u32>(at, marks & MARKS, 12);
}

@inline
export function newCas(): u64 {
  const version = frameVersion();
  if (version == 0) return ++state().lastCas;
  return state().isPartitioned ? version + groupOffset() : version;
}

/**
 * Keys keep their ids when they move, and all groups' logs count from 1. An offset that follows from the group's random
 * hash key keeps their ids apart.
 */
function groupOffset(): u64 {
  return hashOf(0, 0) >> 2;
}

/** Records a loaded CAS id, so that it is not assigned again: clients may still hold it. */
export function noteCas(cas: u64): void {
  const s = state();
  if ((cas & OF_VALUE) == 0) s.lastCas = max(s.lastCas, cas);
}

/** Call when an item's value changes in place. */
@inline
export function renewCas(item: usize): void {
  if (hasExtension(item)) setCas(item, newCas());
}
