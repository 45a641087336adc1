/**
 * The margin is memory beyond the limit, for two needs that eviction serves badly. A command's working memory is soon
 * free again, and reads and deletions need it also where nothing can be evicted. And a long value needs adjacent pages,
 * which victims leave only once a large part of them has gone.
 */
import { SHARD_MAX_PAGES } from "../layout/budget";
import { state } from "../state";

/** 0 where only the address space limits the shard. Each of the two needs may take this much. */
export function marginPages(): u32 {
  const s = state();
  return s.replicated != 0 ? 0 : min(s.marginPages, (SHARD_MAX_PAGES - min(s.limitPages, SHARD_MAX_PAGES)) >> 1);
}

/** As an allowance beyond the limit: the reserve and the margin. It is resolved only when pages are needed. */
export const FOR_WORK: u32 = u32.MAX_VALUE;

export function pagesOfAllowance(extra: u32): u32 {
  return extra == FOR_WORK ? state().reservePages + marginPages() : extra;
}
