/**
 * Bins in a partitioned cluster (docs/internals/partitioning.md). Database 0 has a bin for each BIN_SLOTS slots. Every
 * other database is one bin, numbered SLOT_BINS - 1 + database.
 *
 * Compiled by `tsc` and by `asc`.
 */
export const SLOT_BINS: u32 = 128;
export const BINS: u32 = 191;

/** A bin's state on the replicas of a group. The log decides it. Only an owned bin serves clients. */
export const BIN_OWNED: u32 = 0;
/** Being handed over: its keys are kept, and can still be exported. */
export const BIN_SEALED: u32 = 1;
/** Receives the keys of the group's incoming move. */
export const BIN_IMPORTING: u32 = 2;
/** Belongs to another group. Keys that are left in it are garbage. */
export const BIN_ABSENT: u32 = 3;

/** What a node does with a request for a bin. */
export const ROUTE_HERE: u32 = 0;
/** The bin is changing hands, so the request waits until the route changes. */
export const ROUTE_WAIT: u32 = 1;
export const ROUTE_ELSEWHERE: u32 = 2;
