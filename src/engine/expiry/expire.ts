/** Active expiry: frees expired keys incrementally. */
import { firstOf, secondOf } from "../base/pair";
import { removeByAddress } from "../keyspace/keys";
import { NOTE_EXPIRED } from "../layout/note";
import { STAT_ACTIVE_EXPIRED, STAT_EXPIRED } from "../layout/stats";
import { noteItem } from "../notify";
import { state } from "../state";
import { count } from "../stats";
import { followJump, nextDue } from "./wheel";

/** Spends up to `budget` steps; true when more is due now. */
export function expireDue(nowMs: f64, budget: i32): bool {
  const s = state();
  if (s.activeExpire == 0) return false;
  // With a log, use its time: a pending entry may still change a key that has expired by the local clock.
  const now = s.replicated != 0 ? s.logMs : <i64>nowMs;
  // No log entry has been applied yet.
  if (now == 0) return false;
  s.nowMs = now;
  followJump(now);
  while (true) {
    const due = nextDue(now, budget);
    const item: usize = firstOf(due);
    budget = <i32>secondOf(due);
    if (item == 0) return budget <= 0;
    s.changing = 1;
    noteItem(NOTE_EXPIRED, item);
    removeByAddress(item);
    s.changing = 0;
    count(STAT_EXPIRED);
    count(STAT_ACTIVE_EXPIRED);
  }
  return false;
}
