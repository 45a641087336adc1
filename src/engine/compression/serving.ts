/**
 * Serving comes before saving memory. When the plain copies (copies.ts) have no more room, the hottest strings are stored
 * in plain form instead. While the server is behind, more of them are, and nothing is compressed.
 *
 * Both cost keys, so they are for the node that evicts. A follower must fit whatever its leader keeps.
 */
import { hasQueues, poolOf } from "../eviction/pools";
import { accessClock, clockDistance, flagsOf, QUEUED } from "../keyspace/item";
import { stringLength } from "../keyspace/string-bytes";
import { PAGE } from "../layout/memory";
import { sharePages } from "../memory/grant";
import { state } from "../state";

/** Hot strings take up to 1/HOT_SHARE of the memory, and cool down after so long without a read. */
const HOT_SHARE: f64 = 16;
const HOT_SHARE_BEHIND: f64 = 4;
const HOT_SECONDS: u32 = 2;

/** This and the next may be called without the shard's lock. */
export function setBehind(isBehind: bool): void {
  state().isBehind = isBehind;
}

export function isCompressing(): bool {
  return state().isCompressing;
}

function isEvictedHere(item: usize): bool {
  return !state().isFollower && (flagsOf(item) & QUEUED) != 0 && hasQueues(poolOf(item));
}

/** Whether to leave a candidate plain. Eviction then offers the keys that it keeps for two rounds (`noteKept`). */
export function passOver(item: usize): bool {
  if (!state().isBehind || !isEvictedHere(item)) return false;
  state().offersLeft = 2 * state().queuedItems;
  return true;
}

/**
 * Whether a string may be plain for being hot. If so it counts towards `hotBytes`, which begins anew with each look at the
 * deferred strings.
 */
export function claimPlainForm(item: usize): bool {
  const s = state();
  // The clock of a command may be ahead of the last housekeeping's.
  const idle = clockDistance(accessClock(item), <u32>(max(s.tickMs, s.nowMs) / 1000));
  const ownLimit = poolOf(item).limit / s.shards;
  const limit = min(<f64>sharePages() * PAGE, ownLimit != 0 ? ownLimit : Infinity);
  const most = limit / (s.isBehind ? HOT_SHARE_BEHIND : HOT_SHARE);
  if (idle > HOT_SECONDS || !isEvictedHere(item) || <f64>(s.hotBytes + stringLength(item)) > most) return false;
  s.hotBytes += stringLength(item);
  return true;
}
