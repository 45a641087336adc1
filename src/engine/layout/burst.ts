/**
 * Layout of a burst: consecutive whole transactions of one read, whose commands have one key each. Commands on
 * different shards commute, so the frames are sorted by shard. Like queued frames (queue.ts), they hint at their shard.
 *
 * Compiled by `tsc` and by `asc`.
 */
export const BURST_COMMANDS_MAX: u32 = 255;

/** u64: a bit for each shard. */
export const BURST_SHARDS: u32 = 0;
/** u32: where the rest of the input begins, and where the frames end. */
export const BURST_INPUT_END: u32 = 8;
export const BURST_FRAMES_END: u32 = 12;
/** u8 */
export const BURST_TRANSACTIONS: u32 = 16;
/** u8: not 0 if all the transactions need memory. Otherwise none does. */
export const BURST_NEEDS_MEMORY: u32 = 17;
/** u8 for each transaction: its number of commands. */
export const BURST_LENGTHS: u32 = 24;
/** u8 for each command, in the client's order: its rank among the frames. */
export const BURST_RANKS: u32 = BURST_LENGTHS + BURST_COMMANDS_MAX + 1;
export const BURST_FRAMES: u32 = BURST_RANKS + BURST_COMMANDS_MAX + 1;
