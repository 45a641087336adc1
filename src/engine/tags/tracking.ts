/**
 * Tells client-side caches of an invalidation when it happens. The sweep is too late for that: it runs in idle time,
 * rests during a snapshot, and leaves stale keys alone.
 */
import { keyLength } from "../keyspace/item";
import { NOTE_OUTDATED } from "../layout/note";
import { hasListeners, noteAllOutdated, noteItem } from "../notify";
import { Tag } from "./tag";
import { TagSet } from "./tag-set";

/** The keys that one command names on a shard. Beyond that clients drop all keys, so its time stays bounded. */
const NAMED_MAX: i32 = 1024;
/** A key counts once more for each such part of its name. */
const BYTES_PER_COUNT: u32 = 256;
const NOBODY_TO_TELL: i32 = -1;

/** The first `allowance` of a command. */
export function noteAllowance(): i32 {
  return hasListeners(NOTE_OUTDATED) ? NAMED_MAX : NOBODY_TO_TELL;
}

/** Call before `invalidateTag`. Returns the allowance for the command's next tag. */
export function noteOutdated(tag: Tag, keepsStale: bool, allowance: i32): i32 {
  if (allowance < 0) return allowance;
  // An earlier invalidation has done the same to the keys with a lower stamp.
  const since = keepsStale ? max(tag.goneBefore, tag.staleBefore) : tag.goneBefore;
  let link = tag.last;
  while (link != null && changetype<TagSet>(link.owner).stamp >= since) {
    const item = changetype<TagSet>(link.owner).item;
    allowance -= 1 + (item == 0 ? 0 : keyLength(item) / BYTES_PER_COUNT);
    link = link.previous;
    if (allowance >= 0) continue;
    noteAllOutdated();
    return NOBODY_TO_TELL;
  }
  link = link == null ? tag.first : link.next;
  while (link != null) {
    const item = changetype<TagSet>(link.owner).item;
    if (item != 0) noteItem(NOTE_OUTDATED, item);
    link = link.next;
  }
  return allowance;
}
