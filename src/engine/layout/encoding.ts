/**
 * Redis's default limits of the compact encodings: numbers of elements (ENTRIES) and bytes of one element (VALUE).
 *
 * Compiled by `tsc` and by `asc`.
 */
export const HASH_LISTPACK_ENTRIES: u32 = 512;
export const HASH_LISTPACK_VALUE: u32 = 64;
export const SET_INTSET_ENTRIES: u32 = 512;
export const SET_LISTPACK_ENTRIES: u32 = 128;
export const SET_LISTPACK_VALUE: u32 = 64;
export const ZSET_LISTPACK_ENTRIES: u32 = 128;
export const ZSET_LISTPACK_VALUE: u32 = 64;
/** Elements if positive; -1 to -5 mean 4 to 64 KiB. */
export const LIST_LISTPACK_SIZE: i32 = -2;
/** Bytes of a sparse HyperLogLog. Logged writes always use it, so it must not change. */
export const HLL_SPARSE_BYTES: u32 = 3000;
export const STREAM_NODE_ENTRIES: u32 = 100;
