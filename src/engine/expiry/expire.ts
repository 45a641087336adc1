/** Active expiry: frees expired keys and hash fields incrementally. */
import { firstOf, secondOf } from "../base/pair";
import { removeByAddress } from "../keyspace/keys";
import { STAT_ACTIVE_EXPIRED, STAT_EXPIRED } from "../layout/stats";
import { state } from "../state";
import { count } from "../stats";
import { announceRemoval } from "./announce";
import { expireFields, reclaimTime } from "./fields";
import { fieldWheel, followJump, keyWheel, nextDue, nextWork } from "./wheel";

/** Unix milliseconds before which `expireDue` has nothing to do; Infinity if no key or field expires. */
export function nextExpiry(): f64 {
  return min(nextWork(keyWheel()), nextWork(fieldWheel()));
}

/** Spends up to `budget` steps on keys and as many on fields; true when more is due now. */
export function expireDue(nowMs: f64, budget: i32): bool {
  const s = state();
  s.nowMs = <i64>nowMs;
  s.tickMs = max(s.tickMs, s.nowMs);
  const now = reclaimTime();
  if (now == 0) return false;
  s.nowMs = now;
  followJump(keyWheel(), now);
  followJump(fieldWheel(), now);
  s.changing = <u32>(fieldWheel().count != 0);
  const areFieldsDue = expireFields(budget);
  s.changing = 0;
  while (true) {
    const due = nextDue(keyWheel(), now, budget);
    const item: usize = firstOf(due);
    budget = <i32>secondOf(due);
    if (item == 0) return budget <= 0 || areFieldsDue;
    s.changing = 1;
    announceRemoval(item);
    removeByAddress(item);
    s.changing = 0;
    count(STAT_EXPIRED);
    count(STAT_ACTIVE_EXPIRED);
  }
  return false;
}
