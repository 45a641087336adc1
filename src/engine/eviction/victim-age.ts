/** A moving average of when this shard's victims were last used, by which shards are ranked (base/eviction-rank.ts). */
import { lastUseOf } from "../keyspace/last-use";
import { nowSeconds } from "../memory/grant";
import { state } from "../state";
import { weightOfItem } from "../value/value";

/** The average covers about this many bytes of victims. */
const AVERAGED_BYTES: f64 = 128 * 1024;

export function noteVictim(item: usize): void {
  const s = state();
  const usedAt = <f64>lastUseOf(item);
  s.victimsUsedAt += (usedAt - s.victimsUsedAt) * min(1, <f64>weightOfItem(item) / AVERAGED_BYTES);
}

/** Whether this victim alone sets the average. The shard's rank should then be checked again before it is evicted. */
export function isLargeVictim(item: usize): bool {
  return <f64>weightOfItem(item) >= AVERAGED_BYTES;
}

export function victimIdleSeconds(): f64 {
  return <f64>nowSeconds() - state().victimsUsedAt;
}
