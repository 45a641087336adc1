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

/**
 * The frames of a burst of scripts use their headers differently. FRAME_HASH is that of the first declared key.
 * u32: where the request's input ends.
 */
export const SCRIPT_INPUT_END: u32 = 12;
/** u8: the shard of that key, or SCRIPT_NO_KEY. */
export const SCRIPT_SHARD: u32 = 6;
export const SCRIPT_NO_KEY: u32 = 255;
/** u8: the first argument, the database and the protocol are those of the frame before. */
export const SCRIPT_IS_REPEATED: u32 = 7;
