/** Constants of the memory budget that the shards share (rings/budget.ts). Compiled by `tsc` and by `asc`. */

/** The most that one shard holds, 4032 MiB. The rest of its 4 GiB is for the fixed areas and the reserve. */
export const SHARD_MAX_PAGES: u32 = 4032 * 256;
/** In place of a shard's page limit: it draws its pages from the budget. */
export const LIMIT_SHARED: u32 = 0x7fffffff;

/** Answers to a shard's report. The shards are within the budget. */
export const BUDGET_MET: u32 = 0;
/** The shards are over the budget, and this shard must free pages. */
export const BUDGET_GIVE: u32 = 1;
/** The shards are over the budget, and other shards are freeing pages. */
export const BUDGET_WAIT: u32 = 2;
/** The shards are over the budget, and none can free a page. */
export const BUDGET_STUCK: u32 = 3;

/** The margin (memory/margin.ts) is 1/MARGIN_SHARE of `maxmemory`, and at least 8 MiB. */
export const MARGIN_SHARE: u32 = 8;
export const MARGIN_MIN_PAGES: u32 = 2048;

/** The most working memory of a JSON command (type/json/loan.ts), 128 MiB. */
export const LOAN_MAX_PAGES: u32 = 128 * 256;
