/** Converts between a tag set and its encoded form (layout/tags.ts). Every set is made from that form. */
import { copyBytes } from "../base/bytes";
import { Span, span, spanData, spanLength } from "../base/span";
import { tagSetOf } from "../keyspace/extension";
import {
  ENCODED_HEADER, ENCODED_IS_VALUELESS, ENCODED_LEASE_END, ENCODED_MAX, ENCODED_STALE_MS, TAG_BYTES_MAX, TAGS_MAX,
} from "../layout/tags";
import { allocateWork, sizeOf } from "../memory/heap";
import { state } from "../state";
import { nameOfTag } from "./tag";
import { addTag, bytesForTags, linkAt, releaseTagSet, TagSet, tagsOf } from "./tag-set";

/** 0 for an item without a tag set. */
export function encodedBytes(item: usize): u32 {
  if (tagSetOf(item) == 0) return 0;
  const set = tagsOf(item);
  let bytes = ENCODED_HEADER;
  for (let i: u32 = 0; i < <u32>set.count; i++) bytes += 2 + spanLength(nameOfTag(linkAt(set, i).tag));
  return bytes;
}

/** This and the next two return the end of what they have written. */
export function encodeHeader(to: usize, leaseEnd: i64, staleMs: i64, isValueless: bool): usize {
  store<i64>(to, leaseEnd, ENCODED_LEASE_END);
  store<i64>(to, staleMs, ENCODED_STALE_MS);
  store<bool>(to, isValueless, ENCODED_IS_VALUELESS);
  return to + ENCODED_HEADER;
}

export function encodeTag(to: usize, name: Span): usize {
  store<u16>(to, spanLength(name));
  copyBytes(to + 2, spanData(name), spanLength(name));
  return to + 2 + spanLength(name);
}

export function encodeTagSet(to: usize, set: TagSet): usize {
  to = encodeHeader(to, set.leaseEnd, set.staleMs, set.isValueless);
  for (let i: u32 = 0; i < <u32>set.count; i++) to = encodeTag(to, nameOfTag(linkAt(set, i).tag));
  return to;
}

/** Moves the end of the lease to another clock. */
export function shiftLease(encoded: usize, ms: i64): void {
  const end = load<i64>(encoded, ENCODED_LEASE_END);
  if (end != 0) store<i64>(encoded, end + ms, ENCODED_LEASE_END);
}

@inline
export function encodedName(at: usize): Span {
  return span(at + 2, load<u16>(at));
}

@inline
export function nextEncoded(at: usize): usize {
  return at + 2 + load<u16>(at);
}

export function countEncoded(encoded: usize, end: usize): u32 {
  let count: u32 = 0;
  for (let at = encoded + ENCODED_HEADER; at < end; at = nextEncoded(at)) count++;
  return count;
}

/** For bytes from a file or another node. */
export function isValidEncoding(encoded: usize, bytes: u32): bool {
  if (bytes < ENCODED_HEADER || bytes > ENCODED_MAX || load<u8>(encoded, ENCODED_IS_VALUELESS) > 1) return false;
  const end = encoded + bytes;
  let at = encoded + ENCODED_HEADER;
  for (; at < end; at = nextEncoded(at)) if (<u32>load<u16>(at) > TAG_BYTES_MAX) return false;
  return at == end && countEncoded(encoded, end) <= TAGS_MAX;
}

/** Makes a set for a key of a physical database. It may use the reserve, so make space afterwards. Null on failure. */
export function newTagSet(physical: u32, encoded: usize, end: usize): TagSet | null {
  const block = allocateWork(bytesForTags(countEncoded(encoded, end)));
  if (block == 0) return null;
  assert((block & 15) == 0);
  state().tagBytes += sizeOf(block);
  const set = changetype<TagSet>(block);
  set.stamp = state().tagClock;
  set.leaseEnd = load<i64>(encoded, ENCODED_LEASE_END);
  set.staleMs = load<i64>(encoded, ENCODED_STALE_MS);
  set.item = 0;
  set.references = 1;
  set.count = 0;
  set.isValueless = load<bool>(encoded, ENCODED_IS_VALUELESS);
  for (let at = encoded + ENCODED_HEADER; at < end; at = nextEncoded(at)) {
    if (addTag(set, physical, encodedName(at))) continue;
    releaseTagSet(set);
    return null;
  }
  return set;
}
