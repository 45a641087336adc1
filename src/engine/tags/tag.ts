/**
 * A shard's tags, each with the list of its keys, oldest first. A tag exists while it has keys or awaits the sweep.
 *
 * An invalidation only stamps the tag with the next value of `state().tagClock`. It affects the keys whose tag sets
 * (tag-set.ts) have a lower stamp, which are the first in the list. Stamps are no data: replicas differ in them.
 */
import { copyBytes } from "../base/bytes";
import { Span, span, spanData, spanLength } from "../base/span";
import { hashOf } from "../index/hash";
import { dropTable, findSlot, insert, remove, Root, slotOf } from "../index/table";
import { rootOf } from "../keyspace/databases";
import { formatItem, keyLength, keyOf, overhead } from "../keyspace/item";
import { PAGE, SCRATCH_TAG } from "../layout/memory";
import { allocateWork, free, sizeOf } from "../memory/heap";
import { isExporting, state, TAG_INDEX } from "../state";
import { isJournaling, journalBytes } from "../unit/records";

/** An item without a value follows, for the index. Its key is the physical database's byte and the name. */
@unmanaged
export class Tag {
  /** Keys with a lower stamp are gone, or stale. */
  goneBefore: u64;
  staleBefore: u64;
  /** Both as they were at the cut of the snapshot, if one of them has changed since. */
  goneAtCut: u64;
  staleAtCut: u64;
  first: Link | null;
  last: Link | null;
  /** The next stale key that an export must hear of. */
  unexported: Link | null;
  /** The sweep's stack (sweep.ts). */
  below: Tag | null;
  awaitsSweep: bool;
}

/** One tag of one key. */
@unmanaged
export class Link {
  tag: Tag;
  previous: Link | null;
  next: Link | null;
  /** The tag set that it is part of. */
  owner: usize;
}

const ITEM_AT: u32 = (<u32>offsetof<Tag>() + 3) & ~3;
/** A tag's average part of the index, which all databases share. */
const INDEX_BYTES: u32 = 8;

@inline
function index(): Root {
  return changetype<Root>(TAG_INDEX);
}

export function weightOfTag(tag: Tag): u32 {
  return sizeOf(changetype<usize>(tag)) + INDEX_BYTES;
}

export function nameOfTag(tag: Tag): Span {
  const item = changetype<usize>(tag) + ITEM_AT;
  return span(keyOf(item) + 1, keyLength(item) - 1);
}

/** `name` has at most TAG_BYTES_MAX bytes. Leaves the tag's key at SCRATCH_TAG. */
export function findTag(physical: u32, name: Span): Tag | null {
  const bytes = spanLength(name) + 1;
  store<u8>(SCRATCH_TAG, physical);
  copyBytes(SCRATCH_TAG + 1, spanData(name), bytes - 1);
  const slot = findSlot(index(), SCRATCH_TAG, bytes, hashOf(SCRATCH_TAG, bytes));
  return slot == 0 ? null : changetype<Tag>(load<u32>(slot) - ITEM_AT);
}

/** The caller must add a link to a new tag. Null if out of memory. */
export function findOrAddTag(physical: u32, name: Span): Tag | null {
  const found = findTag(physical, name);
  if (found != null) return found;
  const bytes = spanLength(name) + 1;
  const block = allocateWork(ITEM_AT + overhead(bytes, false));
  if (block == 0) return null;
  memory.fill(block, 0, ITEM_AT);
  formatItem(block + ITEM_AT, 0, 0, SCRATCH_TAG, bytes, 0);
  if (insert(index(), block + ITEM_AT, hashOf(SCRATCH_TAG, bytes)) == 0) {
    free(block);
    return null;
  }
  state().tagBytes += sizeOf(block);
  rootOf(physical).tagBytes += weightOfTag(changetype<Tag>(block));
  return changetype<Tag>(block);
}

export function dropIfUnused(tag: Tag): void {
  if (tag.first != null || tag.awaitsSweep) return;
  const block = changetype<usize>(tag);
  const hash = hashOf(keyOf(block + ITEM_AT), keyLength(block + ITEM_AT));
  remove(index(), slotOf(index(), block + ITEM_AT, hash), hash);
  if (index().keys == 0) dropTable(index());
  state().tagBytes -= sizeOf(block);
  const root = rootOf(load<u8>(keyOf(block + ITEM_AT)));
  assert(root.tagBytes >= weightOfTag(tag));
  root.tagBytes -= weightOfTag(tag);
  free(block);
}

export function addLink(tag: Tag, link: Link): void {
  const last = tag.last;
  link.tag = tag;
  link.previous = last;
  link.next = null;
  if (last == null) tag.first = link;
  else last.next = link;
  tag.last = link;
}

export function removeLink(link: Link): void {
  const tag = link.tag;
  const previous = link.previous;
  const next = link.next;
  if (previous == null) tag.first = next;
  else previous.next = next;
  if (next == null) tag.last = previous;
  else next.previous = previous;
  if (tag.unexported == link) tag.unexported = next;
  dropIfUnused(tag);
}

/** Removes the tag's keys, or with `keepsStale` marks them stale. Either ends their leases. Takes constant time. */
export function invalidateTag(tag: Tag, keepsStale: bool): void {
  const s = state();
  // No sweep runs while a journal is open, so the tag stays at its address.
  if (isJournaling()) journalBytes(changetype<usize>(tag), <u32>offsetof<Tag>("first"));
  if (!hasChangedSinceCut(tag)) {
    tag.goneAtCut = tag.goneBefore;
    tag.staleAtCut = tag.staleBefore;
  }
  if (!keepsStale) tag.goneBefore = ++s.tagClock;
  else tag.staleBefore = ++s.tagClock;
  if (keepsStale && isExporting()) tag.unexported = tag.first;
  if (tag.awaitsSweep) return;
  tag.awaitsSweep = true;
  tag.below = changetype<Tag | null>(s.sweptTag);
  s.sweptTag = changetype<usize>(tag);
}

@inline
export function hasChangedSinceCut(tag: Tag): bool {
  return max(tag.goneBefore, tag.staleBefore) > state().tagClockAtCut;
}

/** The memory of all tags and tag sets, and of their index. */
export function tagBytes(): f64 {
  return <f64>(state().tagBytes + <u64>index().segments * PAGE);
}
