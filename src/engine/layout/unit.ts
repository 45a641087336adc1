/**
 * Constants of units: transactions and script runs (engine/unit, src/coordinator/transactions).
 *
 * Compiled by `tsc` and by `asc`.
 */

/** Offsets in the UNIT area: the running command's part (cross-shard/part.ts), the journal's fields, its first records. */
export const UNIT_PART: u32 = 0;
export const UNIT_JOURNAL: u32 = 256;
export const UNIT_RECORDS: u32 = 1024;

/** A call's context is one word: the database, the protocol and these flags. */
export const CONTEXT_PROTOCOL_SHIFT: u32 = 8;
/** Another call counts this command in the statistics. */
export const CONTEXT_UNCOUNTED: u32 = 0x10000;
/** The command has other shards too. */
export const CONTEXT_CROSS_SHARD: u32 = 0x20000;
/** The frame has only this shard's keys. */
export const CONTEXT_DIVIDED: u32 = 0x40000;
/** For `runCall`: the first argument is that of its last call. */
export const CONTEXT_SAME_FIRST: u32 = 0x80000;

/** Results of `runCalls`, unless it is the shard of the next frame. */
export const CALLS_DONE: u32 = 64;
/** The next frame has become a job. */
export const CALLS_JOB: u32 = 65;
/** The next frame needs a held key. */
export const CALLS_HELD: u32 = 66;
/** The next frame is more than one call on one shard. */
export const CALLS_COMPLEX: u32 = 67;
/** The frames have run, but the script is out of memory. */
export const CALLS_FULL: u32 = 68;
