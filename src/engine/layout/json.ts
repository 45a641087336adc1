/**
 * Limits of JSON documents and commands. Logs are replayed under them, so a change needs a feature level.
 *
 * Compiled by `tsc` and by `asc`.
 */

/** Bytes of a document's text without white space. */
export const JSON_SIZE_MAX: u32 = 16 * 1024 * 1024;
/** Arrays and objects inside one another. */
export const JSON_DEPTH_MAX: u32 = 128;
export const JSON_PATH_MAX: u32 = 8192;
/** Values that the paths of a command may select. */
export const JSON_MATCHES_MAX: u32 = 1024 * 1024;
/** Bytes of a text in a request or a reply. */
export const JSON_REPLY_MAX: u32 = 64 * 1024 * 1024;
