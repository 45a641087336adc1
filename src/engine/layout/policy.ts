/**
 * Eviction policies. Redis's names for LRU and LFU are all served by S3-FIFO; acceptor and engine agree on numbers.
 *
 * Compiled by `tsc` and by `asc`.
 */
export const POLICY_NONE: u32 = 0;
export const POLICY_FIFO: u32 = 1;
export const POLICY_VOLATILE_FIFO: u32 = 2;
export const POLICY_RANDOM: u32 = 3;
export const POLICY_VOLATILE_RANDOM: u32 = 4;
export const POLICY_VOLATILE_TTL: u32 = 5;

/** The bits of these numbers. The flags follow. */
export const POLICY_KIND: u32 = 7;

/** Added to a FIFO policy for Redis's LRM: only a change counts as a use of a key. */
export const POLICY_BY_MODIFICATION: u32 = 8;
/**
 * Added to POLICY_VOLATILE_FIFO: of a few sampled keys, the one that expires first is evicted. It replaces
 * POLICY_VOLATILE_TTL if there are several pools, because that takes its victims from the timer wheel of all databases.
 */
export const POLICY_BY_EXPIRY: u32 = 16;
/** An LFU policy, under which a new key has no minimum stay (eviction/bands.ts). OBJECT answers accordingly. */
export const POLICY_BY_FREQUENCY: u32 = 32;
/** Added to a FIFO policy: a key must earn its place in proportion to its size (eviction/bands.ts). */
export const POLICY_BY_SIZE: u32 = 64;
/** Long values may be compressed before keys are evicted (compression/). */
export const POLICY_COMPRESSES: u32 = 128;
/** For tests: every value is compressed at once, also if that gains nothing, and under any policy. */
export const POLICY_COMPRESSES_ALL: u32 = 256;
