/**
 * A record of a key that a node's clients have looked up (eviction/shared-reads.ts). Nodes of different releases send
 * these to each other, so the layout never changes.
 *
 *   u64 hash of the key | u8 logical database | u8 hits
 *
 * Compiled by `tsc` and by `asc`.
 */
export const READ_DATABASE: u32 = 8;
export const READ_HITS: u32 = 9;
export const READ_HITS_MAX: u32 = 3;
export const READ_RECORD: u32 = 10;
/** The records of one message, which a shard counts in about 0.1 ms. */
export const READS_PER_MESSAGE: u32 = 1024;
