/** Which shard evicts when `maxmemory` is reached: a large one whose victims have long been unused. */

/** Added to idle times, so that the rounding of the access clock to seconds does not decide. */
const IDLE_BASE_SECONDS = 4;
/** Under this part of an even share only the size counts. Such a shard seldom evicts, so its idle time is outdated. */
const SMALL_PART = 1 / 8;

/** Ranks within this factor count as alike. Moving memory between shards is not free: it stays resident in both. */
export const RANK_TOLERANCE = 2;

/** The shard with the highest rank evicts first. `size` and `evenShare` have the same unit. */
export function evictionRank(size: number, evenShare: number, idleSeconds: number): number {
  return size * (IDLE_BASE_SECONDS + (size < evenShare * SMALL_PART ? 0 : Math.max(0, idleSeconds)));
}
