/** A shard's idle-time housekeeping, in steps of tens of microseconds. */
import { adoptSome, pickVictim } from "./eviction/policy";
import { overTarget } from "./eviction/reclaim";
import { freeGarbage } from "./keyspace/flush";
import { removeByAddress } from "./keyspace/keys";
import { NOTE_EVICTED } from "./layout/note";
import { STAT_EVICTED } from "./layout/stats";
import { compactOne } from "./memory/compact";
import { noteItem } from "./notify";
import { SAVING } from "./snapshot/copy-on-write";
import { state } from "./state";
import { count } from "./stats";

const VICTIMS_PER_STEP: u32 = 64;

/** Makes one step of housekeeping; false when there is nothing to do. */
export function housekeep(): bool {
  state().changing = 1;
  // Keep flushed databases during a snapshot: freeing their items would force copies.
  const busy = (state().snapshotPhase != SAVING && freeGarbage()) || adoptSome() || (overTarget() && shrink());
  state().changing = 0;
  return busy;
}

/** Evicts and compacts towards the memory target. A replicated shard only compacts; it evicts through the log. */
function shrink(): bool {
  let victims: u32 = 0;
  while (victims < VICTIMS_PER_STEP && overTarget()) {
    const victim = state().policy == 0 || state().replicated != 0 ? 0 : pickVictim();
    if (victim == 0) break;
    noteItem(NOTE_EVICTED, victim);
    removeByAddress(victim);
    count(STAT_EVICTED);
    victims++;
  }
  return compactOne() || victims != 0;
}
