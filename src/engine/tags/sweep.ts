/**
 * Frees the keys of invalidated tags. They count as expired already, so replicas may do it at any time. It also tells
 * an export of the keys that have become stale.
 */
import { followChange } from "../bins/follow";
import { noteExpired, removeByAddress } from "../keyspace/keys";
import { isExporting, state } from "../state";
import { dropIfUnused, Tag } from "./tag";
import { TagSet } from "./tag-set";

const KEYS_PER_STEP: u32 = 128;

/** Makes one step. Returns false if there was nothing to do. */
export function sweepTags(): bool {
  const s = state();
  // A rollback may bring the keys back.
  if (s.sweptTag == 0 || s.journaling != 0 || s.unitPages != 0) return false;
  for (let i: u32 = 0; i < KEYS_PER_STEP && s.sweptTag != 0; i++) sweepOne(changetype<Tag>(s.sweptTag));
  return true;
}

function sweepOne(tag: Tag): void {
  const first = tag.first;
  const stale = tag.unexported;
  if (first != null && changetype<TagSet>(first.owner).stamp < tag.goneBefore) {
    const item = changetype<TagSet>(first.owner).item;
    noteExpired(item, 0);
    removeByAddress(item);
  } else if (stale != null && isExporting() && changetype<TagSet>(stale.owner).stamp < tag.staleBefore) {
    followChange(changetype<TagSet>(stale.owner).item);
    tag.unexported = stale.next;
  } else {
    state().sweptTag = changetype<usize>(tag.below);
    tag.unexported = null;
    tag.awaitsSweep = false;
    dropIfUnused(tag);
  }
}
