/** Attaching a tag set changes an item's weight, which its database and its eviction queue count. */
import { reweigh } from "../eviction/queues";
import { setTagSet, tagSetOf } from "../keyspace/extension";
import { sizeOf } from "../memory/heap";
import { detachTagSet, TagSet } from "./tag-set";

/** Gives a set to an indexed item with an extension, in place of any that it has. Takes over the caller's reference. */
export function attachTagSet(item: usize, set: TagSet): void {
  const old = tagSetOf(item);
  const before: u32 = old == 0 ? 0 : sizeOf(old);
  if (old != 0) detachTagSet(item);
  set.item = item;
  setTagSet(item, changetype<usize>(set));
  reweigh(item, before, sizeOf(changetype<usize>(set)));
}
