/**
 * The areas of the RDB codec's memory, whose addresses `codecArea` gives (snapshot/rdb/areas.ts), and its results.
 *
 * Compiled by `tsc` and by `asc`.
 */

/** Input: snapshot records, or a chunk of a file. */
export const CODEC_INPUT: u32 = 0;
/** A value stored outside its record, or decompressed from a file. */
export const CODEC_VALUE: u32 = 1;
/** A key that was written as a number or compressed, or whose elements are being decoded. */
export const CODEC_KEY: u32 = 2;
/** Output: a chunk of a file, or snapshot records. */
export const CODEC_OUTPUT: u32 = 3;
/** The encoded tags of the file's next key. */
export const CODEC_TAGS: u32 = 4;
/** What goes to a server apart from the output: RESP requests, or a single record. */
export const CODEC_REQUESTS: u32 = 5;
export const CODEC_AREAS: u32 = 6;

/** Maximum length of a string in a file. */
export const CODEC_STRING_MAX: u32 = 0x20000000;

/** Results of `decode`. DECODE_MORE: it needs more input. */
export const DECODE_MORE: u32 = 0;
/** A shard's record buffer is full, and the host must drain it. */
export const DECODE_FULL: u32 = 1;
/** The host must take a record whose value is too long to store inline. */
export const DECODE_LONG: u32 = 2;
/** An AUX field: metadata about the file. */
export const DECODE_AUX: u32 = 3;
/** End of file. */
export const DECODE_END: u32 = 4;
/** The file is corrupt. */
export const DECODE_DAMAGED: u32 = 5;
/** A database number is out of range. */
export const DECODE_DATABASE: u32 = 6;
/** A database's key count (RESIZEDB). */
export const DECODE_SIZE: u32 = 7;
/** An unknown type, which cannot be skipped. */
export const DECODE_UNKNOWN: u32 = 8;
/** A stream is too large for one RESTORE request. */
export const DECODE_TOO_LARGE: u32 = 9;
/** The source of a function library. */
export const DECODE_LIBRARY: u32 = 10;
/** A key is skipped for one of the following reasons. */
export const DECODE_REFUSED: u32 = 11;

export const REFUSED_DOCUMENT: u32 = 1;
export const REFUSED_VALKEY_BLOOM: u32 = 2;
