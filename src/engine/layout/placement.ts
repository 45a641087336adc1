/**
 * Where keys can be: slots, bins, shards (index/placement.ts) and databases.
 *
 * Compiled by `tsc` and by `asc`.
 */
export const SLOTS: u32 = 16384;
/** A bin is this many consecutive slots. */
export const BIN_SLOTS: u32 = 128;
export const SHARDS_MAX: u32 = 64;
/** Every shard has this many logical databases. The `databases` option limits only which of them clients can name. */
export const DATABASES_MAX: u32 = 64;
