/**
 * A tag set has the tags of one string, its stale period and the end of its lease. The item's extension points to it.
 * It never changes: a new lease makes a new set. So an item and its copy in the journal can share one.
 */
import { Span } from "../base/span";
import { marksOf, setMarks, setTagSet, STALE, tagSetOf, TOKEN_SENT } from "../keyspace/extension";
import { free, sizeOf } from "../memory/heap";
import { state } from "../state";
import { addLink, findOrAddTag, hasChangedSinceCut, Link, removeLink, Tag, weightOfTag } from "./tag";

/** Followed in memory by its links. The size is a multiple of 16, so the address leaves four bits for the marks. */
@unmanaged
export class TagSet {
  /** `state().tagClock` when it was made. */
  stamp: u64;
  /** Milliseconds since 1970; 0: the lease has no end. */
  leaseEnd: i64;
  /** The value is stale for this many milliseconds before it expires. */
  staleMs: i64;
  /** 0 only within a command, or while only the journal has the set. */
  item: usize;
  references: u16;
  count: u8;
  /** The key exists only for its lease. */
  isValueless: bool;
}

export function bytesForTags(count: u32): u32 {
  return <u32>offsetof<TagSet>() + count * <u32>offsetof<Link>();
}

@inline
export function linkAt(set: TagSet, i: u32): Link {
  return changetype<Link>(changetype<usize>(set) + bytesForTags(i));
}

/** For an item that `hasTagSet`. */
@inline
export function tagsOf(item: usize): TagSet {
  return changetype<TagSet>(tagSetOf(item));
}

/** Adds a tag to a new set, unless it has it. Returns false if out of memory. */
export function addTag(set: TagSet, physical: u32, name: Span): bool {
  const tag = findOrAddTag(physical, name);
  if (tag == null) return false;
  const last = tag.last;
  if (last != null && last.owner == changetype<usize>(set)) return true;
  const link = linkAt(set, set.count++);
  link.owner = changetype<usize>(set);
  addLink(tag, link);
  return true;
}

export function hasTag(set: TagSet, tag: Tag | null): bool {
  for (let i: u32 = 0; i < <u32>set.count; i++) if (linkAt(set, i).tag == tag) return true;
  return false;
}

/** The weight of the tags that no other key has, and that are therefore freed with the item. */
export function weightOfOwnTags(item: usize): u32 {
  if (tagSetOf(item) == 0) return 0;
  let weight: u32 = 0;
  for (let i: u32 = 0; i < <u32>tagsOf(item).count; i++) {
    const tag = linkAt(tagsOf(item), i).tag;
    if (tag.first == tag.last) weight += weightOfTag(tag);
  }
  return weight;
}

export function releaseTagSet(set: TagSet | null): void {
  if (set == null || --set.references != 0) return;
  for (let i: u32 = 0; i < <u32>set.count; i++) removeLink(linkAt(set, i));
  state().tagBytes -= sizeOf(changetype<usize>(set));
  free(changetype<usize>(set));
}

/** For an item that is about to be freed. */
export function detachTagSet(item: usize): void {
  if (tagsOf(item).item == item) tagsOf(item).item = 0;
  releaseTagSet(tagsOf(item));
}

/** For an item that has got the address of its set by a copy. */
export function shareTagSet(item: usize): void {
  tagsOf(item).references++;
  tagsOf(item).item = item;
}

/** For a new item with an extension, whose value derives from that of `old`, which it is about to replace. */
export function inheritTags(item: usize, old: usize): void {
  setMarks(item, marksOf(item) | (marksOf(old) & (STALE | TOKEN_SENT)));
  setTagSet(item, tagSetOf(old));
  shareTagSet(item);
}

/** Whether one of the tags has been invalidated, so that the key counts as missing. */
export function isGone(set: TagSet, atCut: bool = false): bool {
  for (let i: u32 = 0; i < <u32>set.count; i++) {
    const tag = linkAt(set, i).tag;
    if (set.stamp < (atCut && hasChangedSinceCut(tag) ? tag.goneAtCut : tag.goneBefore)) return true;
  }
  return false;
}

export function hasStaleTag(set: TagSet, atCut: bool = false): bool {
  for (let i: u32 = 0; i < <u32>set.count; i++) {
    const tag = linkAt(set, i).tag;
    if (set.stamp < (atCut && hasChangedSinceCut(tag) ? tag.staleAtCut : tag.staleBefore)) return true;
  }
  return false;
}

/** An item's marks with the effect of its tags. Unlike `marksOf`, they are the same on all replicas. */
export function marksWithTags(item: usize, atCut: bool = false): u32 {
  const marks = marksOf(item);
  return tagSetOf(item) != 0 && hasStaleTag(tagsOf(item), atCut) ? (marks | STALE) & ~TOKEN_SENT : marks;
}
