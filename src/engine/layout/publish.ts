/**
 * Layout of the buffer of encoded messages that one client publishes consecutively to one channel (wire/publish.ts). It
 * is at DIRECT_IN of the acceptor's memory, which is free because that memory executes no batches.
 *
 *   u32 command | u32 messages | u32 end | u32 channel's length | RESP2 messages, back to back
 *
 * Compiled by `tsc` and by `asc`.
 */

/** Id of the command that may take the fast path on the current connection; 0 for none. */
export const PUBLISH_COMMAND: u32 = 0;
export const PUBLISH_COUNT: u32 = 4;
/** End of the last message. */
export const PUBLISH_END: u32 = 8;
export const PUBLISH_CHANNEL: u32 = 12;
export const PUBLISH_TEXTS: u32 = 16;

/** `*3\r\n$7\r\nmessage\r\n$`, and then the channel's length. */
export const PUBLISH_HEAD: u32 = 18;
