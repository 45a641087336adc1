/**
 * Layout of a compressed value (compression/), which stands where the bytes of a string or a hash's value would:
 *
 *   u32 length of the string | u32 bytes of LZF | u64 id, and in its low bits the slot of its last plain copy | LZF
 *
 * The LZF of a *long* value, of over COMPRESS_SHORT_MAX bytes, refers back only within blocks of COMPRESSED_BLOCK plain
 * bytes. So a part can be expanded alone. After the LZF, such a value has a u32 for each block: the offset of its LZF.
 *
 * It exists only in memory. Compiled by `tsc` and by `asc`.
 */
export const COMPRESSED_LENGTH: u32 = 0;
export const COMPRESSED_BYTES: u32 = 4;
export const COMPRESSED_ID: u32 = 8;
export const COMPRESSED_HEADER: u32 = 16;
export const COMPRESSED_SLOT_BITS: u32 = 11;

/** Shorter strings gain too little without a dictionary. */
export const COMPRESS_MIN: u32 = 1024;
/** A read expands a string in one step, which takes about a millisecond at this length. */
export const COMPRESS_SHORT_MAX: u32 = 1048576;
export const COMPRESS_MAX: u32 = 16 * 1048576;
export const COMPRESSED_BLOCK: u32 = 65536;
/** A string must lose 1/GAIN_SHARE of its length, or it is not worth expanding at every read. */
export const GAIN_SHARE: u32 = 8;
