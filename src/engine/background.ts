/** What a shard does when it has time: steps of some ten microseconds. */
import { adoptSome, pickVictim } from "./eviction/policy";
import { overTarget } from "./eviction/room";
import { freeGarbage } from "./keyspace/flush";
import { removeByAddress } from "./keyspace/keys";
import { NOTE_EVICTED } from "./layout/note";
import { STAT_EVICTED } from "./layout/stats";
import { compactOne } from "./memory/compact";
import { noteItem } from "./notify";
import { CAPTURING } from "./snapshot/copy-on-write";
import { state } from "./state";
import { count } from "./stats";

const VICTIMS_PER_STEP: u32 = 64;

/** Makes one step of housekeeping; false when there is nothing to do. */
export function housekeep(): bool {
  state().changing = 1;
  // What a snapshot still needs of emptied databases would have to be copied.
  const busy = (state().capture != CAPTURING && freeGarbage()) || adoptSome() || (overTarget() && shrink());
  state().changing = 0;
  return busy;
}

/** Gives items up and slabs back until data fits. With a log only slabs: items are given up by all replicas. */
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
