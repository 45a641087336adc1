/**
 * Layout of a chunk. An external argument travels to its shard as a linked list of chunks.
 *
 *   u32 next chunk, 0 at the end | u32 bytes | u32 capacity | u32 memory that holds the bytes, 0: here
 *   the bytes; or, when they are in another memory, their address there
 *
 * Compiled by `tsc` and by `asc`.
 */
export const CHUNK_NEXT: u32 = 0;
export const CHUNK_USED: u32 = 4;
export const CHUNK_CAPACITY: u32 = 8;
export const CHUNK_ELSEWHERE: u32 = 12;
export const CHUNK_HEADER: u32 = 16;
