/**
 * Finds out whether an evicted key of the sample would have been invalidated since. It keeps the hashes of its last four
 * tags. Invalidations wait in a hash table, so that one pass over the sample serves many.
 *
 *   waiting tag   u32 hash, 0 if unused | u32 its latest number among the invalidations
 */
import { Span, spanData, spanLength } from "../base/span";
import { hashOf } from "../index/hash";
import { databaseOf } from "../keyspace/item";
import { CURVE_INVALIDATED } from "../layout/curve";
import { nameOfTag } from "../tags/tag";
import { linkAt, tagsOf } from "../tags/tag-set";
import { entryAt, printAt, sample, slotCount, TAGS, WAITING_TAGS } from "./sample";
import { simulateRemoval } from "./simulation";

const KEPT_TAGS: u32 = 4;
const PLACES: u32 = 1024;

function hashOfTag(database: u32, name: Span): u32 {
  return max<u32>(<u32>hashOf(spanData(name), spanLength(name)) + database, 1);
}

/** The tag's place, or an unused one. */
function placeOf(hash: u32): usize {
  for (let i = hash; ; i++) {
    const at = WAITING_TAGS + ((i & (PLACES - 1)) << 3);
    if (load<u32>(at) == hash || load<u32>(at) == 0) return at;
  }
  return unreachable();
}

/** For an item with a tag set that is being evicted. */
export function keepTags(slot: u32, item: usize): void {
  const set = tagsOf(item);
  if (set.count == 0) return;
  for (let i: u32 = 0; i < KEPT_TAGS; i++) {
    const link = linkAt(set, <u32>max(<i32>set.count - 1 - <i32>i, 0));
    store<u32>(TAGS + ((KEPT_TAGS * slot + i) << 2), hashOfTag(databaseOf(item), nameOfTag(link.tag)));
  }
  entryAt(slot).stamp = sample().invalidations;
  entryAt(slot).hasTags = sample().hasTaggedKeys = true;
}

export function applyInvalidations(slot: u32): void {
  const entry = entryAt(slot);
  for (let i: u32 = 0; i < KEPT_TAGS && entry.hasTags; i++) {
    const at = placeOf(load<u32>(TAGS + ((KEPT_TAGS * slot + i) << 2)));
    if (load<u32>(at) != 0 && <i32>(load<u32>(at, 4) - entry.stamp) > 0) simulateRemoval(slot, CURVE_INVALIDATED);
  }
}

export function sampleInvalidation(database: u32, name: Span): void {
  const own = sample();
  if (!own.hasTaggedKeys) return;
  const hash = hashOfTag(database, name);
  const at = placeOf(hash);
  own.waitingTags += <u32>(load<u32>(at) == 0);
  store<u32>(at, hash);
  store<u32>(at, ++own.invalidations, 4);
  if (own.waitingTags < PLACES / 2) return;
  own.hasTaggedKeys = false;
  for (let slot: u32 = 0; slot < slotCount(); slot++) {
    if (load<u16>(printAt(slot)) == 0) continue;
    applyInvalidations(slot);
    if (entryAt(slot).hasTags) own.hasTaggedKeys = true;
  }
  memory.fill(WAITING_TAGS, 0, PLACES << 3);
  own.waitingTags = 0;
}
