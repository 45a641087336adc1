/** A shard's idle-time housekeeping, in steps of tens of microseconds. */
import { compressInBackground, compressInstead, takeIdleStep } from "./compression/schedule";
import { sweepStubs } from "./disk/sweep";
import { givePages, reviewBudget } from "./eviction/budget";
import { enforceLimits } from "./eviction/limits";
import { adoptSome, evict, pickVictim } from "./eviction/policy";
import { shrinkQueues } from "./eviction/queues";
import { closeGaps, overTarget } from "./eviction/reclaim";
import { expireFields } from "./expiry/fields";
import { ageSome } from "./keyspace/aging";
import { freeDeadKeys } from "./keyspace/flush";
import { regainHeadroom } from "./memory/commit";
import { compactNodes, compactOne, hasGaps } from "./memory/compact";
import { pagesInExcess } from "./memory/grant";
import { releaseIdle } from "./memory/slab";
import { indexSome } from "./search/indexer";
import { SAVING } from "./snapshot/copy-on-write";
import { state } from "./state";
import { BLOCKS_PER_STEP, freeNodes } from "./value/nodes";

const VICTIMS_PER_STEP: u32 = 64;
/** Shrinking evicts no key while compaction can close gaps of over 1/GAPS_SHARE of the pages. */
const GAPS_SHARE: u32 = 16;
/** Leaves change their size class as they grow. Each class keeps this many slabs' worth of free blocks for that. */
export const SPARE_SLABS: u32 = 4;

/** Makes one step of housekeeping; false when there is nothing to do. */
export function housekeep(): bool {
  state().changing = 1;
  regainHeadroom();
  // Keep flushed and invalidated keys during a snapshot: freeing them would force copies.
  const busy = freeNodes(BLOCKS_PER_STEP) || (state().snapshotPhase != SAVING && freeDeadKeys()) || adoptSome()
    || sweepStubs() || enforceLimits() || givePages() || indexSome()
    || (overTarget() ? compactNodes(0) || shrink() : compactNodes(SPARE_SLABS) || closeGaps())
    || shrinkQueues() || ageSome() || compressInBackground();
  reviewBudget();
  state().excessPages = min(state().excessPages, pagesInExcess());
  state().changing = 0;
  return busy;
}

/** For the acceptor, between two turns. */
export function compressWhileIdle(): void {
  state().changing = 1;
  takeIdleStep();
  reviewBudget();
  state().changing = 0;
}

/** Evicts and compacts towards the memory target. A replicated shard only compacts; it evicts through the log. */
function shrink(): bool {
  if (expireFields()) return true;
  if (compressInstead() != 0) {
    compactOne();
    return true;
  }
  // Victims leave gaps in many slabs faster than one compaction a step closes them.
  if (hasGaps(GAPS_SHARE) && compactOne()) return true;
  // Plain values leave gaps and empty slabs when they are compressed. After a load, those may be all that is too much.
  if (state().compressedValues != 0 && (compactOne() || releaseIdle())) return true;
  let victims: u32 = 0;
  while (victims < VICTIMS_PER_STEP && overTarget() && state().garbageNodes == 0) {
    const victim = state().replicated != 0 ? 0 : pickVictim();
    if (victim == 0) break;
    evict(victim);
    victims++;
  }
  return compactOne() || victims != 0;
}
