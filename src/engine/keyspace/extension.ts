/**
 * A string's extension: memcached's CAS id, client flags and marks, and the address of its tag set (tags/tag-set.ts).
 * Items written with SET have none until a client asks for their CAS id.
 */
import { frameVersion, now } from "../command/context";
import { hashOf } from "../index/hash";
import { REPLICATED_IN_MEMORY } from "../layout/control";
import { hasLevel, LEVEL_9 } from "../level";
import { state } from "../state";
import { flagsOf, HAS_EXPIRY_FIELDS, HAS_EXTENSION, HEADER } from "./item";

/** The item has been read. */
export const FETCHED: u32 = 1;
/** The value is invalidated, but may be served until it is replaced. */
export const STALE: u32 = 2;
/** A client has been given the right to recache it (the W flag). */
export const TOKEN_SENT: u32 = 4;
/** The item's key was given in base64. */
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
export const OF_VALUE: u64 = 0x8000000000000000;

@inline
export function storedCasOf(item: usize): u64 {
  return load<u64>(extensionOf(item));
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

/**
 * Clients hold ids across a restart, which may forget the counter or the end of the log. So ids include the time, at a
 * scale that keeps them exact as doubles. Stored format: logged writes compare with ids that earlier entries have got.
 */
const IDS_PER_MS: u64 = 1000;
/** About 13 days' worth of ids. */
const SKIP_MASK: u64 = (1 << 40) - 1;

/** `last` is the counter from before a reset, or 0. */
export function initCas(last: u64, nowMs: u64): void {
  state().firstCas = nowMs * IDS_PER_MS;
  state().lastCas = max(last, state().firstCas);
}

@inline
export function newCas(): u64 {
  const version = frameVersion();
  return version == 0 ? ++state().lastCas : casOfVersion(version);
}

/** The log's time never goes back, so these ids rise with the versions. */
function casOfVersion(version: u64): u64 {
  return version + (hasLevel(LEVEL_9) ? <u64>now * IDS_PER_MS : 0) + (hasOffset() ? groupOffset() : 0);
}

/** A log without a disk may be followed by another, which counts from 1 again. */
function hasOffset(): bool {
  return state().isPartitioned || state().replicated == REPLICATED_IN_MEMORY;
}

/**
 * Keys keep their ids when they move, and all groups' logs count from 1. An offset that follows from the group's random
 * hash key keeps their ids apart.
 */
function groupOffset(): u64 {
  return hashOf(0, 0) >> 2;
}

/**
 * Records a loaded CAS id, so that it is not assigned again: clients may still hold it. If it is ahead of the clock, two
 * starts from one file must still not go on with the same ids.
 */
export function noteCas(cas: u64): void {
  const s = state();
  if ((cas & OF_VALUE) == 0 && cas > s.lastCas) s.lastCas = (cas + (s.firstCas & SKIP_MASK)) & ~OF_VALUE;
}

/** Call when an item's value changes in place. */
@inline
export function renewCas(item: usize): void {
  if (hasExtension(item)) setCas(item, newCas());
}
