/**
 * The WATCHES area (memory.ts): what a shard knows about WATCH. Only the acceptor writes the classes and the filter
 * (transactions/watches.ts). Emptying a shard leaves the area as it is.
 *
 * Compiled by `tsc` and by `asc`.
 */

/** u32: the classes of events (note.ts) that are checked against the filter; 0 while no key is watched. */
export const WATCHED_CLASSES: u32 = 0;
/** u64: the hash that a NOTE_TOUCHED has in place of a key. */
export const TOUCHED_HASH: u32 = 64;
/** u32: changes whenever a snapshot is loaded. */
export const WATCH_LOADS: u32 = 72;
/** u32 for each logical database: how often it has been swapped. */
export const WATCH_SWAPS: u32 = 128;
/** A bit for each value of a hash's low WATCH_FILTER_BITS bits, set if a watched key has it. */
export const WATCH_FILTER: u32 = 4096;
export const WATCH_FILTER_BITS: u32 = 19;

/** A note without a class: a command has written a key that may be watched. */
export const NOTE_TOUCHED: u32 = 3;
