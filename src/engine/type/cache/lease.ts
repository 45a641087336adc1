/**
 * Leases: the right of one client to load a key's value. They are memcached's: TOKEN_SENT says that one is out, the CAS
 * id is its token, and a missing key gets an empty item. The tag set adds the tags and the end of the lease.
 */
import { database, hash, now } from "../../command/context";
import { findKey } from "../../command/key";
import { expire, NO_MEMORY } from "../../keyspace/expire";
import { BINARY_KEY, hasTagSet, marksOf, newCas, setCas, setMarks, STALE, TOKEN_SENT } from "../../keyspace/extension";
import { expiryOf, flagsOf, VOLATILE } from "../../keyspace/item";
import { countChange, lastSlot, noteChange } from "../../keyspace/keys";
import { isValueless } from "../../keyspace/valueless";
import { SCRATCH_TAGS } from "../../layout/memory";
import { NOTE_EXPIRE, NOTE_SET } from "../../layout/note";
import { ENCODED_HEADER } from "../../layout/tags";
import { preserve } from "../../snapshot/copy-on-write";
import { encodeHeader, encodeTagSet, newTagSet } from "../../tags/encoded";
import { attachTagSet } from "../../tags/attach";
import { marksWithTags, releaseTagSet, tagsOf } from "../../tags/tag-set";
import { extended, NO_SPACE } from "../memcached/access";
import { makeSpaceForValue, putJoined } from "../memcached/value";

/** A string's marks at this time: its stale period may have begun, and its lease may have ended. */
export function marksNow(item: usize): u32 {
  let marks = marksWithTags(item);
  if (!hasTagSet(item)) return marks;
  const set = tagsOf(item);
  if ((flagsOf(item) & VOLATILE) != 0 && expiryOf(item) - now <= set.staleMs) marks |= STALE;
  return set.leaseEnd != 0 && set.leaseEnd <= now ? marks & ~TOKEN_SENT : marks;
}

/**
 * memcached's lease on a stale value without a tag set does not count. It never ends, and with a log, a read may have
 * granted it on one replica alone.
 */
export function isLeased(item: usize): bool {
  return hasTagSet(item) ? (marksNow(item) & TOKEN_SENT) != 0 : isValueless(item);
}

export function needsLoad(item: usize): bool {
  return item == 0 || isValueless(item) || (marksNow(item) & STALE) != 0;
}

export function stalePeriodOf(item: usize): i64 {
  return hasTagSet(item) ? tagsOf(item).staleMs : 0;
}

/** The milliseconds for which `item`, which may be 0, stays fresh; -1 if there is no end. */
export function freshMsOf(item: usize): i64 {
  if (needsLoad(item)) return 0;
  return (flagsOf(item) & VOLATILE) == 0 ? -1 : expiryOf(item) - stalePeriodOf(item) - now;
}

/**
 * Makes the stale value last found expire even if no refresh succeeds. CACHE.STALE cannot do that, because it changes
 * no item. Returns the key's item, or 0 if out of memory.
 */
export function limitStaleness(item: usize, leaseMs: i64): usize {
  const end = now + max(stalePeriodOf(item), leaseMs);
  if ((flagsOf(item) & VOLATILE) != 0 && expiryOf(item) <= end) return item;
  if (expire(item, lastSlot(), hash, end) == NO_MEMORY) return 0;
  noteChange(NOTE_EXPIRE);
  return findKey();
}

/** Begins the encoded form at SCRATCH_TAGS with the tags of `item`, which may be 0. Returns its end. */
export function encodeTagsOf(item: usize): usize {
  return item != 0 && hasTagSet(item) ? encodeTagSet(SCRATCH_TAGS, tagsOf(item)) : SCRATCH_TAGS + ENCODED_HEADER;
}

/**
 * Grants a lease on the current key, found as `item`; with 0, any value is dropped. The tags are encoded at
 * SCRATCH_TAGS, up to `end`. Returns the key's item, or 0 if out of memory.
 */
export function grantLease(item: usize, leaseEnd: i64, end: usize): usize {
  const hasValue = item != 0 && !isValueless(item);
  encodeHeader(SCRATCH_TAGS, leaseEnd, hasValue ? stalePeriodOf(item) : 0, !hasValue);
  const set = newTagSet(database, SCRATCH_TAGS, end);
  if (set == null) return 0;
  item = hasValue ? markLeased(item) : putValueless(leaseEnd, item == 0 ? 0 : marksOf(item) & BINARY_KEY);
  if (item == 0) releaseTagSet(set);
  else attachTagSet(item, set);
  return item;
}

function markLeased(found: usize): usize {
  const item = extended(found);
  if (item == NO_SPACE) return 0;
  preserve(item);
  setMarks(item, marksWithTags(item) | TOKEN_SENT);
  setCas(item, newCas());
  countChange();
  return item;
}

function putValueless(expiry: i64, marks: u32): usize {
  if (!makeSpaceForValue(0, true)) return 0;
  const item = putJoined(findKey(), 0, 0, 0, 0, expiry, 0, marks | TOKEN_SENT, newCas());
  if (item != 0) noteChange(NOTE_SET);
  return item;
}
