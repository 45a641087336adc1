/**
 * Weighs sizes in eviction. A pool has a small and a main queue for each *band* of weights, and eviction draws the
 * queue of each entry that it examines by the queues' bytes. So a key that is four times as large is examined four
 * times as often, and must be read four times as often to stay. Without POLICY_BY_SIZE, all keys are in band 0.
 * Under LRU, so are those in the small queue.
 */
import { POLICY_BY_FREQUENCY, POLICY_BY_SIZE } from "../layout/policy";
import { POOL_ENTRY, state } from "../state";
import { Fifo } from "./fifo";
import { Pool } from "./pools";

export const BANDS: u32 = 8;
/**
 * No key counts as more than this many average ones. Otherwise a value of megabytes among tiny ones would be examined
 * at nearly every eviction, and no reader could keep it.
 */
const WEIGHT_RATIO_MAX: u64 = 16;
/** 2^32 divided by the golden ratio. Its multiples spread evenly, so no band is drawn often in a row by chance. */
const DRAW_STEP: u32 = 0x9e3779b9;

@inline
export function weighsSizes(pool: Pool): bool {
  return (pool.policy & POLICY_BY_SIZE) != 0;
}

/** LRU: every new item passes through the one small queue, so it stays until that has turned over. */
@inline
export function keepsNewKeys(pool: Pool): bool {
  return (pool.policy & POLICY_BY_FREQUENCY) == 0;
}

@inline
function hasBands(pool: Pool, isMain: bool): bool {
  return weighsSizes(pool) && (isMain || !keepsNewKeys(pool));
}

/** The bands end at 256 bytes, 1 KiB, 4 KiB and so on. The last has all from 1 MiB. */
@inline
export function queueFor(pool: Pool, isMain: bool, weight: u32): Fifo {
  return queueIn(pool, isMain, hasBands(pool, isMain) ? min(BANDS - 1, (25 - clz<u32>(weight | 64)) >> 1) : 0);
}

@inline
export function queueIn(pool: Pool, isMain: bool, band: u32): Fifo {
  if (offsetof<Pool>() + 2 * BANDS * offsetof<Fifo>() > POOL_ENTRY) ERROR("A pool exceeds POOL_ENTRY.");
  return changetype<Fifo>(changetype<usize>(pool) + offsetof<Pool>() + (2 * band + <u32>isMain) * offsetof<Fifo>());
}

/** The bytes in all small queues of a pool, or in all main ones. */
export function bytesInQueues(pool: Pool, isMain: bool): u64 {
  let bytes: u64 = 0;
  for (let band: u32 = 0; band < BANDS; band++) bytes += queueIn(pool, isMain, band).bytes;
  return bytes;
}

export function itemsInQueues(pool: Pool): u32 {
  let items: u32 = 0;
  for (let band: u32 = 0; band < BANDS; band++) {
    items += queueIn(pool, false, band).live + queueIn(pool, true, band).live;
  }
  return items;
}

/** The average weight of a pool's queued items, and at least 1. */
export function meanWeight(pool: Pool): u64 {
  return max<u64>((bytesInQueues(pool, false) + bytesInQueues(pool, true)) / max<u32>(itemsInQueues(pool), 1), 1);
}

/** How many ghosts may follow that of a key with this weight before it expires. */
export function ghostLifetime(pool: Pool, weight: u32): u32 {
  const items = state().queuedItems;
  // While keys that were never read again have much of the memory, a large one displaces nothing of worth.
  if (!weighsSizes(pool) || bytesInQueues(pool, false) > bytesInQueues(pool, true) / 2) return items;
  const mean = meanWeight(pool);
  return <u32>(mean * items / min(max<u64>(weight, mean), mean * WEIGHT_RATIO_MAX));
}

@inline
function shareOf(queue: Fifo, mean: u64): u64 {
  return min(queue.bytes, mean * WEIGHT_RATIO_MAX * queue.live);
}

/** Draws one of the small queues, or of the main ones. Some of them must have bytes. */
export function drawQueue(pool: Pool, isMain: bool, mean: u64): Fifo {
  if (!hasBands(pool, isMain)) return queueIn(pool, isMain, 0);
  let total: u64 = 0;
  for (let band: u32 = 0; band < BANDS; band++) total += shareOf(queueIn(pool, isMain, band), mean);
  assert(total != 0);
  if (isMain) pool.mainDraw += DRAW_STEP;
  else pool.smallDraw += DRAW_STEP;
  const draw = isMain ? pool.mainDraw : pool.smallDraw;
  // Values that COPY has shared can add up to more than 32 bits.
  let at = (total * (draw >> 12)) >> 20;
  for (let band: u32 = 0; band < BANDS - 1; band++) {
    const queue = queueIn(pool, isMain, band);
    if (at < shareOf(queue, mean)) return queue;
    at -= shareOf(queue, mean);
  }
  return queueIn(pool, isMain, BANDS - 1);
}
