/**
 * A key's tags and lease in encoded form, which snapshot records, RDB files and moves carry:
 *
 *   i64 end of the lease, 0: none | i64 stale period in ms | u8 1 if the key has no value yet | tags
 *
 * A tag is its u16 length and its bytes. Stored format. Compiled by `tsc` and by `asc`.
 */
export const ENCODED_LEASE_END: u32 = 0;
export const ENCODED_STALE_MS: u32 = 8;
export const ENCODED_IS_VALUELESS: u32 = 16;
export const ENCODED_HEADER: u32 = 17;
/** Below EXTERNAL_MIN, with the head of a record. */
export const ENCODED_MAX: u32 = 15360;

/** Limits: the bytes of a tag, and the tags of a key with all their bytes. */
export const TAG_BYTES_MAX: u32 = 1000;
export const TAGS_MAX: u32 = 250;
export const TAGS_BYTES_MAX: u32 = 14000;
/** Tags in one invalidation. */
export const INVALIDATED_MAX: u32 = 4096;
