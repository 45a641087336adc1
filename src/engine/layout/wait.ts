/**
 * The WAITS area (memory.ts): what the engine knows about blocked clients. Only the acceptor writes the count and the
 * filter, without owning the shard (blocking/waited-keys.ts). Emptying a shard leaves them as they are.
 *
 * Compiled by `tsc` and by `asc`.
 */

/** u32: the number of waited keys. While it is 0, nothing looks at the filter. */
export const WAITED_KEYS: u32 = 0;
/** u32, in the acceptor's memory: which writes to waited keys it gets, instead of their being staged. DIVERTS_... */
export const DIVERTED_WRITES: u32 = 4;
export const DIVERTS_NONE: u32 = 0;
export const DIVERTS_ALL: u32 = 1;
/** Only the writes that may wake a waiter, which the host decides. */
export const DIVERTS_WAKING: u32 = 2;
/** u64: the hash that a NOTE_READY has in place of a key. */
export const SIGNALLED_HASH: u32 = 64;
/**
 * The result of a cross-shard command's last step: f64 timeout (negative if it does not wait), f64 time until a retry, and u32
 * address of its fixes or 0.
 *
 *   fixes   u32 bytes that follow, then for each:  u32 offset of an argument in its frame | the new argument
 */
export const ATTEMPT_TIMEOUT: u32 = 72;
export const ATTEMPT_RETRY: u32 = 80;
export const ATTEMPT_FIXES: u32 = 88;
/** A bit for each value of a hash's low FILTER_BITS bits, set if a waited key has it. */
export const WAIT_FILTER: u32 = 4096;
export const FILTER_BITS: u32 = 19;

/** Signals travel as notes (note.ts) without a class. */
export const NOTE_READY: u32 = 1;
export const NOTE_ALL_READY: u32 = 2;

/** A logical database that is always empty. An attempt in it only checks its arguments. */
export const EMPTY_DATABASE: u32 = 255;

/** `listHashes` lists this many keys at a time, each as u64 hash | u32 shard | u32 spare. */
export const HASHES_PER_STEP: u32 = 64;
export const LISTED_HASH_SIZE: u32 = 16;

/** `describeKey` returns a key's type (0 if it is missing) in the low bits, and its number of elements above them. */
export const DESCRIBED_TYPE_BITS: u32 = 3;
export const WAITS_FOR_LIST: u32 = 2;
export const WAITS_FOR_ZSET: u32 = 4;
export const WAITS_FOR_STREAM: u32 = 6;
