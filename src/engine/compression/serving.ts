/**
 * Serving comes before saving memory. When the plain copies (copies.ts) have no more room, the hottest strings are stored
 * in plain form instead. While the server is behind, more of them are, and nothing is compressed.
 *
 * Both cost keys, so they are for the node that evicts. A follower must fit whatever its leader keeps.
 */
import { hasQueues, poolOf } from "../eviction/pools";
import { flagsOf, QUEUED } from "../keyspace/item";
import { idleSecondsAt } from "../keyspace/last-use";
import { stringLength } from "../keyspace/string-bytes";
import { PAGE } from "../layout/memory";
import { sharePages } from "../memory/grant";
import { state } from "../state";
import { beginSweep, hasWork } from "./candidates";

/** Hot strings take up to 1/HOT_SHARE of the memory, and cool down after so long without a read. */
const HOT_SHARE: f64 = 16;
const HOT_SHARE_BEHIND: f64 = 4;
const HOT_SECONDS: u32 = 2;
/** A server at the edge of its capacity falls behind again and again, and must not sweep each time. */
const SWEEP_PAUSE_MS: i64 = 10_000;

/** It may be called without the shard's lock. */
export function setBehind(isBehind: bool): void {
  state().isBehind = isBehind;
}

function isEvictedHere(item: usize): bool {
  return !state().isFollower && (flagsOf(item) & QUEUED) != 0 && hasQueues(poolOf(item));
}

/** Whether to leave a candidate plain until the server has caught up. Where no value shrinks, trials cost less than another sweep. */
export function passOver(item: usize): bool {
  const s = state();
  if (!s.isBehind || s.compressedValues == 0 || !isEvictedHere(item)) return false;
  s.hasPassedOver = true;
  return true;
}

/** Begins a sweep for what was passed over, once the server has caught up. */
export function catchUp(): void {
  const s = state();
  if (!s.hasPassedOver || s.isBehind || hasWork() || s.tickMs < s.sweepDueMs) return;
  s.hasPassedOver = false;
  s.sweepDueMs = s.tickMs + SWEEP_PAUSE_MS;
  beginSweep();
}

/**
 * Whether a string may be plain for being hot. If so it counts towards `hotBytes`, which begins anew with each look at the
 * deferred strings.
 */
export function claimPlainForm(item: usize): bool {
  const s = state();
  // The clock of a command may be ahead of the last housekeeping's.
  const idle = idleSecondsAt(item, <u32>(max(s.tickMs, s.nowMs) / 1000));
  const ownLimit = poolOf(item).limit / s.shards;
  const limit = min(<f64>sharePages() * PAGE, ownLimit != 0 ? ownLimit : Infinity);
  const most = limit / (s.isBehind ? HOT_SHARE_BEHIND : HOT_SHARE);
  if (idle > HOT_SECONDS || !isEvictedHere(item) || <f64>(s.hotBytes + stringLength(item)) > most) return false;
  s.hotBytes += stringLength(item);
  return true;
}
