/**
 * Frees dead data between the entries of a log. Housekeeping alone runs by the clock, and a replay is much faster than
 * the run was: it would pile up keys that never existed at the same time.
 */
import { SPARE_SLABS } from "./background";
import { expireDue } from "./expiry/expire";
import { freeDeadKeys } from "./keyspace/flush";
import { MIB, PAGE } from "./layout/memory";
import { compactNodes, compactOne } from "./memory/compact";
import { evenPages } from "./memory/grant";
import { SAVING } from "./snapshot/copy-on-write";
import { state } from "./state";
import { BLOCKS_PER_STEP, freeNodes } from "./value/nodes";

/** Growth between two searches for dead data, if the last one has left none. */
const SLACK_PAGES: u32 = MIB / PAGE;
/** A step frees at least about this much, so the pause is in proportion to the growth that it makes up for. */
const PAGES_PER_STEP: u32 = 2;
const EXPIRE_STEPS: i32 = 256;

/** Keeps the pages in use near the most that live data has needed. Call between two entries. */
export function keepUp(): void {
  const s = state();
  if (s.usedPages <= s.livePeakPages || s.unitPages != 0 || s.journaling != 0) return;
  const nowMs = s.nowMs;
  let steps = 1 + (s.usedPages - s.livePeakPages) / PAGES_PER_STEP;
  for (; steps != 0 && s.usedPages > s.livePeakPages; steps--) {
    if (!freeSome()) s.livePeakPages = s.usedPages + SLACK_PAGES;
  }
  s.nowMs = nowMs;
}

/** Returns false if it has found nothing to do. */
function freeSome(): bool {
  const s = state();
  const isMoreDue = expireDue(0, EXPIRE_STEPS);
  s.changing = 1;
  const isBusy = freeNodes(BLOCKS_PER_STEP) || (s.snapshotPhase != SAVING && freeDeadKeys()) || isMoreDue
    || compactNodes(SPARE_SLABS) || (s.usedPages > evenPages() && compactOne());
  s.changing = 0;
  return isBusy;
}
