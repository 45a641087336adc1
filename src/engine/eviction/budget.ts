/**
 * A shard's duties to the budget that it shares (rings/budget.ts): it returns unused pages, reports what more it could
 * free, and frees that when others have overdrawn. memory/grant.ts draws the pages.
 */
import { compressInstead } from "../compression/schedule";
import { expireFields } from "../expiry/fields";
import { keyWheel } from "../expiry/wheel";
import { unfilledSegments } from "../index/table";
import { physicalOf, rootOf } from "../keyspace/databases";
import { freeDeadKeys } from "../keyspace/flush";
import { BUDGET_GIVE, BUDGET_MET, BUDGET_STUCK, LIMIT_SHARED } from "../layout/budget";
import { PAGE } from "../layout/memory";
import { compactOne } from "../memory/compact";
import { charged, evenPages, nowSeconds } from "../memory/grant";
import { ITEMS, NODES, releaseIdle, sizeClass, SLAB_PAGES, SLAB_SIZE } from "../memory/slab";
import { snapshotBytes } from "../snapshot/allowance";
import { CLASS_COUNT, state } from "../state";
import { canEvict, evict, pickVictim } from "./policy";
import { requeue } from "./queues";
import { hasGarbage, liveBytes, usedBytes } from "./usage";
import { isLargeVictim } from "./victim-age";

@external("env", "reportPages")
declare function reportPages(pages: u32, loose: u32, hasVictims: bool, usedAt: u32, now: u32): u32;

/** Unused pages that a shard may keep until its next housekeeping, so that not every batch needs the ledger. */
const KEPT_PAGES: u32 = 2 * SLAB_PAGES;
/** Eviction always leaves some gaps in slabs. A shard that can evict reports them from 1/GAP_SHARE of its pages on. */
const GAP_SHARE: u32 = 32;
const VICTIMS_PER_STEP: u32 = 64;

/** Sets a fixed limit in pages, or LIMIT_SHARED. */
export function setLimit(pages: u32): void {
  const s = state();
  if (pages == LIMIT_SHARED) {
    s.sharesBudget = true;
    settleBudget();
    return;
  }
  if (s.sharesBudget) reportPages(0, 0, false, 0, nowSeconds());
  s.sharesBudget = false;
  s.limitPages = pages + s.snapshotPages;
}

/** Call after a run of commands. Updates the ledger if other shards need to know what the run has changed. */
@inline
export function reviewBudget(): void {
  const s = state();
  if (!s.sharesBudget) return;
  const hasFreed = s.usedPages + KEPT_PAGES < s.limitPages || s.usedBytes + KEPT_PAGES * PAGE < s.reportedBytes;
  const isOver = s.usedPages > s.limitPages;
  const hasOtherVictims = (keyWheel().count != 0) != s.reportedVolatile;
  if (s.mustReport || hasFreed || isOver || hasGarbage() || hasOtherVictims) settleBudget(SLAB_PAGES);
}

/** Gives up all but `kept` unused pages, so it must not run in the middle of a write. Returns BUDGET_... */
function settleBudget(kept: u32 = 0): u32 {
  const s = state();
  // The snapshot will subtract its pages from the limit. It counts a blob once for each key that shared it.
  const needed = max(s.usedPages, s.snapshotPages);
  s.limitPages = min(s.limitPages, needed + kept);
  s.mustReport = false;
  if (s.presizedPages != 0) s.presizedPages = min(s.presizedPages, unfilledIndexPages());
  const answer = reportBudget();
  if (answer == BUDGET_MET) {
    s.limitPages = max(s.limitPages, needed);
    s.hasFixedNodes = false;
  } else if (answer == BUDGET_STUCK && needed > s.snapshotPages) {
    // Over its limit, a shard refuses even writes that fit into a free block.
    s.limitPages = min(s.limitPages, needed - 1);
  }
  return answer;
}

/** Updates this shard's account. Returns BUDGET_... */
export function reportBudget(): u32 {
  const s = state();
  const hasVictims = canEvict();
  const held = charged(max(s.limitPages, s.usedPages));
  let loose = compactablePages(ITEMS) + (s.hasNodes && !s.hasFixedNodes ? compactablePages(NODES) : 0);
  if (hasVictims && loose < held / GAP_SHARE) loose = 0;
  if (hasGarbage()) loose += garbagePages(held);
  s.reportedBytes = s.usedBytes;
  s.reportedVolatile = keyWheel().count != 0;
  return reportPages(held, min(loose, held), hasVictims, <u32>s.victimsUsedAt, nowSeconds());
}

function garbagePages(held: u32): u32 {
  const s = state();
  const measured = <u32>max<f64>(0, (usedBytes() - <f64>snapshotBytes() - liveBytes()) / PAGE);
  // Values that COPY has shared hide garbage from that. So flushed keys are taken to be of at least average size, and
  // the reserve bridges the time until nodes are freed.
  const flushed = s.garbageKeys == 0 ? 0 : <u32>(<u64>held * s.garbageKeys / (liveKeys() + s.garbageKeys));
  return max(measured, flushed + (s.garbageNodes != 0 ? s.reservePages : 0));
}

function liveKeys(): u32 {
  let keys: u32 = 0;
  for (let i: u32 = 0; i < state().databases; i++) keys += rootOf(physicalOf(i)).keys;
  return keys;
}

function compactablePages(heap: u32): u32 {
  let pages: u32 = 0;
  for (let i: u32 = 1; i < CLASS_COUNT; i++) {
    const k = sizeClass(heap + i);
    if (k.free > k.capacity) pages += (k.free - 1) / k.capacity * k.pages;
  }
  return pages;
}

function unfilledIndexPages(): u32 {
  let pages: u32 = 0;
  for (let i: u32 = 0; i < state().databases; i++) pages += unfilledSegments(rootOf(physicalOf(i)));
  return pages;
}

/** One step of freeing pages for other shards. Returns false if there is nothing to do. */
export function givePages(): bool {
  const s = state();
  // With a log the budget counts bytes. Compaction keeps the pages close to them.
  if (!s.sharesBudget) return s.usedPages > evenPages() && compactOne();
  // Empty slabs are not reported as loose, and an idle shard would keep them for ever.
  releaseIdle();
  if (settleBudget() != BUDGET_GIVE) return false;
  if (freeDeadKeys() || compactOne() || expireFields()) return true;
  s.hasFixedNodes = true;
  // The shard may have been asked only for its loose pages.
  return settleBudget() == BUDGET_GIVE && evictSome();
}

/** Compresses a string, or else evicts up to a slab's worth of keys. Returns false if there is no victim. */
export function evictSome(): bool {
  if (compressInstead() != 0) return true;
  const s = state();
  const before = s.usedBytes;
  for (let i: u32 = 0; i < VICTIMS_PER_STEP && s.usedBytes + SLAB_SIZE > before; i++) {
    const victim = pickVictim();
    if (victim == 0) return i != 0;
    const isLarge = isLargeVictim(victim);
    if (isLarge && s.sharesBudget && settleBudget() != BUDGET_GIVE) {
      requeue(victim);
      break;
    }
    evict(victim);
    if (isLarge || s.garbageNodes != 0) break;
  }
  return true;
}
