/**
 * Divides a pool's memory between its small and main queues, as ARC does (Megiddo and Modha, FAST 2003): the miss of an
 * evicted key moves memory to the queue that has evicted it. Sessions and tokens, which are read once or a few times long
 * after they were written, so get up to nine tenths. Keys with a lasting popularity leave the small queue a tenth.
 */
import { state } from "../state";
import { bytesInQueues, itemsInQueues, keepsNewKeys } from "./bands";
import { ageOfGhost, findGhost, isFromMain, markMissed } from "./ghost";
import { hasQueues, Pool } from "./pools";

/** Bounds on the small queue's share of the bytes. It also gets at least SMALL_FLOOR, to hold more than a few keys. */
const SHARE_MIN: f64 = 0.1;
const SHARE_MAX: f64 = 0.9;
const SMALL_FLOOR: f64 = 65536;
/** Above this share, the traffic favours new keys. */
const RECENT_SHARE: f64 = 0.2;
/**
 * A miss moves STEP average keys' worth if its queue would have needed at most NEAR of the memory more to keep the key.
 * Beyond that, the step falls with the square of that distance.
 */
const STEP: f64 = 16;
const NEAR: f64 = 1.0 / 32;
/** Steps for the main queue are a little shorter. On traces, too large a small queue costs less than too small a one. */
const MAIN_STEP: f64 = 0.875;
/** After so many misses in a row for one queue, the other one seems to have nothing of worth, and the steps grow. */
const STREAK_MIN: i32 = 32;
const STREAK_MAX: i32 = 1 << 16;
/** Misses show the past, so the share is never set further than this beyond what the queues have now. */
const LEAD: f64 = 1.0 / 16;
/** The main queue is in demand while one of its victims is missed for every so many victims of the small queue. */
const VICTIMS_PER_MISS: u32 = 256;

export function resetBalance(pool: Pool): void {
  pool.smallShare = SHARE_MIN;
  pool.streak = 0;
  pool.quietVictims = 0;
  pool.mainDue = 0;
}

@inline
export function favoursNewKeys(pool: Pool): bool {
  return pool.smallShare > RECENT_SHARE;
}

/** Whether eviction is to examine an entry of the main queues next. `small` and `main` are the queues' bytes. */
@inline
export function isMainNext(pool: Pool, small: u64, main: u64): bool {
  return main != 0 && (pool.mainDue > 0 || <f64>small <= max(<f64>(small + main) * pool.smallShare, SMALL_FLOOR));
}

/** Call when a client finds a key missing, or adds it. Returns its ghost, or 0. */
export function noteMiss(pool: Pool, hash: u64): usize {
  const ghost = hasQueues(pool) ? findGhost(hash) : 0;
  if (ghost != 0 && markMissed(ghost)) followMiss(pool, ghost);
  return ghost;
}

function followMiss(pool: Pool, ghost: usize): void {
  const age = <f64>ageOfGhost(ghost) / max<u32>(state().queuedItems, 1);
  const small = bytesInQueues(pool, false);
  const all = small + bytesInQueues(pool, true);
  if (age > SHARE_MAX - SHARE_MIN || all == 0) return;
  const isMain = isFromMain(ghost);
  pool.streak = isMain ? max(min(pool.streak, 0) - 1, -STREAK_MAX) : min(max(pool.streak, 0) + 1, STREAK_MAX);
  const nearness = NEAR / max(age, NEAR);
  const unopposed = <f64>max(abs(pool.streak) - STREAK_MIN, 0);
  const step = (STEP * nearness * nearness + unopposed * unopposed / STEP) / itemsInQueues(pool);
  const share = pool.smallShare;
  const actual = <f64>small / <f64>all;
  if (isMain) {
    pool.smallShare = max(share - MAIN_STEP * step, max(min(share, actual - LEAD), SHARE_MIN));
    pool.quietVictims -= min(pool.quietVictims, VICTIMS_PER_MISS);
  } else {
    pool.smallShare = min(share + step, min(max(share, actual + LEAD), SHARE_MAX));
  }
}

/**
 * Only promotions move the main queue, so without them it would keep dead keys for ever. So under LRU, once as many
 * keys have been evicted as the cache holds without demand for the main queue, each victim moves it by its share too.
 */
export function noteSmallVictim(pool: Pool, weight: u32): void {
  if (!keepsNewKeys(pool)) return;
  const items = itemsInQueues(pool);
  pool.quietVictims = min(pool.quietVictims + 1, items);
  if (pool.quietVictims < items) return;
  const main = <f64>bytesInQueues(pool, true);
  pool.mainDue = min(pool.mainDue + <f64>weight * main / (main + <f64>bytesInQueues(pool, false) + weight), main);
}

@inline
export function noteMainExamined(pool: Pool, weight: u32): void {
  if (pool.mainDue > 0) pool.mainDue -= weight;
}
