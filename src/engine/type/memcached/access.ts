/** Item lookup and expiry updates for memcached commands. */
import { hash, isFrozen, now, root } from "../../command/context";
import { findKey, peekKey, readKey } from "../../command/key";
import { makeSpace } from "../../eviction/reclaim";
import { expire, EXPIRED_NOW, NO_MEMORY } from "../../keyspace/expire";
import { FETCHED, hasExtension, marksOf, setMarks } from "../../keyspace/extension";
import { EXPIRY_FIELDS, itemBytes } from "../../keyspace/item";
import { clearExpiry, lastSlot, noteChange } from "../../keyspace/keys";
import { addExtension } from "../../keyspace/move";
import { NOTE_DEL, NOTE_EXPIRE, NOTE_PERSIST } from "../../layout/note";
import { STAT_MC_GET_HITS, STAT_MC_GET_MISSES } from "../../layout/stats";
import { count } from "../../stats";
import { failReply } from "../../wire/reply";
import { isString, NO_EXPIRY } from "../string/value";
import { expiryOfTime } from "./exptime";

/** Returned instead of an item when out of memory. */
export const NO_SPACE: usize = 1;

/** The current key's item for reading, 0 when there is none. */
export function readItem(access: bool): usize {
  const item = access ? readKey() : peekKey();
  count(item == 0 || !isString(item) ? STAT_MC_GET_MISSES : STAT_MC_GET_HITS);
  return item;
}

/**
 * Gives the item last found an extension, unless it has one, is no string, or the command is frozen. Returns the item
 * or `NO_SPACE`.
 */
export function extended(item: usize): usize {
  if (hasExtension(item) || isFrozen || !isString(item)) return item;
  const moved = addExtension(item, lastSlot());
  return moved == 0 ? NO_SPACE : moved;
}

@inline
export function markFetched(item: usize): void {
  if (hasExtension(item) && (marksOf(item) & FETCHED) == 0) setMarks(item, marksOf(item) | FETCHED);
}

/** An item's first expiry may move it to a larger block. */
export function makeSpaceForExpiry(): void {
  const item = findKey();
  if (item != 0) makeSpace(itemBytes(item) + EXPIRY_FIELDS);
}

/** Sets the expiry of the item last found. This may move or remove the item. */
export function setTime(item: usize, time: i32): void {
  const expiry = expiryOfTime(time);
  if (expiry == NO_EXPIRY) {
    clearExpiry(root, item);
    noteChange(NOTE_PERSIST);
    return;
  }
  const outcome = expire(item, lastSlot(), hash, expiry);
  if (outcome == NO_MEMORY) failReply();
  else noteChange(outcome == EXPIRED_NOW ? NOTE_DEL : NOTE_EXPIRE);
}

/** Whether a memcached expiry time is in the past. */
export function isPast(time: i32): bool {
  const expiry = expiryOfTime(time);
  return expiry != NO_EXPIRY && expiry <= now;
}
