/**
 * Layout of the commands queued since MULTI, in the acceptor's memory: a header and a chain of segments. A segment has
 * consecutive frames, either all for the engine or all for the acceptor. They follow its header, except for a large
 * request, which keeps its own block. All fields are u32 unless noted.
 *
 * A queued frame's FRAME_INDEX is its only shard plus 1, or 0. It is a hint: the log may take the frame to other nodes.
 *
 * Compiled by `tsc` and by `asc`.
 */
export const QUEUE_FIRST: u32 = 0;
export const QUEUE_LAST: u32 = 4;
export const QUEUE_COMMANDS: u32 = 8;
/** Memory that the segments and large requests occupy. */
export const QUEUE_BYTES: u32 = 12;
/** u64: a bit for each shard that the commands need. */
export const QUEUE_SHARDS: u32 = 16;
/** The union of the commands' flags (COMMAND_...). */
export const QUEUE_FLAGS: u32 = 24;
/** Commands that the framer has accepted, and for which the host has not yet sent QUEUED. */
export const QUEUE_UNANSWERED: u32 = 28;
export const QUEUE_SIZE: u32 = 32;

export const QUEUED_NEXT: u32 = 0;
export const QUEUED_START: u32 = 4;
export const QUEUED_END: u32 = 8;
/** End of the space for frames; 0 for a large request. */
export const QUEUED_LIMIT: u32 = 12;
/** Not 0 if the frames have COMMAND_LOCAL. */
export const QUEUED_IS_LOCAL: u32 = 16;
export const QUEUED_HEADER: u32 = 24;

/** Bits of COMMAND_QUEUEING. The command runs at once, even after MULTI. */
export const QUEUEING_NEVER: u32 = 1;
/** Only the acceptor can tell whether it may be queued. */
export const QUEUEING_CHECKED: u32 = 2;
/** The command may use any shard, whatever its keys. */
export const QUEUEING_EVERYWHERE: u32 = 4;
