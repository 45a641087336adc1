/** Looks at a watched key, known by its hash, on a locked shard. It changes and counts nothing. */
import { NEVER } from "../dict/entry";
import { nextExpiryAfter } from "../expiry/next-expiry";
import { isKeyHeld } from "../job/filter";
import { state } from "../state";
import { hasExpired } from "../value/value";
import { findByHash } from "../wait/describe";

/** When the key or one of its live fields expires, which may be never (Infinity). 0 if the key is missing. */
export function nextExpiryOf(logical: u32, hash: u64, nowMs: f64): f64 {
  const item = findByHash(logical, hash);
  const next = item == 0 ? 0 : nextExpiryAfter(item, <i64>nowMs);
  return next == NEVER ? Infinity : <f64>next;
}

/** Whether another database has a live key of this name, which SWAPDB could bring here. */
export function existsElsewhere(logical: u32, hash: u64, nowMs: f64): bool {
  for (let other: u32 = 0; other < state().databases; other++) {
    const item = other == logical ? 0 : findByHash(other, hash);
    if (item != 0 && !hasExpired(item, <i64>nowMs)) return true;
  }
  return false;
}

/** Whether an unfinished command may already count as having written the key. */
export function isUnsettled(hash: u64): bool {
  return state().firstEachKeyJob != 0 || isKeyHeld(hash);
}
