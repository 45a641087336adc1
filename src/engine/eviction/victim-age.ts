/** A moving average of when this shard's victims were last used, by which shards are ranked (base/eviction-rank.ts). */
import { accessClock, clockDistance } from "../keyspace/item";
import { nowSeconds } from "../memory/grant";
import { state } from "../state";
import { weightOfItem } from "../value/value";

/** The average covers about this many bytes of victims. */
const AVERAGED_BYTES: f64 = 128 * 1024;

export function noteVictim(item: usize): void {
  const s = state();
  // A write from the log may be stamped a little ahead of this node's clock.
  const latest = nowSeconds() + 2;
  const usedAt = <f64>latest - <f64>clockDistance(accessClock(item), latest);
  s.victimsUsedAt += (usedAt - s.victimsUsedAt) * min(1, <f64>weightOfItem(item) / AVERAGED_BYTES);
}

/** Whether this victim alone sets the average. The shard's rank should then be checked again before it is evicted. */
export function isLargeVictim(item: usize): bool {
  return <f64>weightOfItem(item) >= AVERAGED_BYTES;
}

export function victimIdleSeconds(): f64 {
  return <f64>nowSeconds() - state().victimsUsedAt;
}
