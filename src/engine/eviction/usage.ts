/**
 * How much memory a shard's data takes. Deleted data is freed in steps, after the reply, and must not make writes fail
 * meanwhile. Any thread may call these functions at any time.
 */
import { snapshotBytes } from "../snapshot/allowance";
import { state } from "../state";
import { bytesIn } from "./pools";

export function usedBytes(): f64 {
  // Another thread may ask while a JSON command or a search runs, and must not evict for its working memory.
  const before = state().bytesBeforeLoan;
  return max<f64>((before != 0 ? <f64>before : <f64>state().usedBytes) - <f64>state().exemptBytes, 0);
}

export function hasGarbage(): bool {
  const s = state();
  return s.garbageDatabases != 0 || s.hasGarbageNodes || s.hasDeadRows;
}

/** The bytes of all databases, in which a shared value counts for each of its keys. */
export function unsharedBytes(): f64 {
  let bytes: f64 = 0;
  for (let logical: u32 = 0; logical < state().databases; logical++) bytes += bytesIn(logical);
  return bytes;
}

/** The memory in use without a snapshot's and without garbage. Garbage has no known size, but the databases have. */
export function liveBytes(): f64 {
  const most = hasGarbage() ? unsharedBytes() : Infinity;
  return min(most, max<f64>(usedBytes() - <f64>snapshotBytes(), 0));
}
