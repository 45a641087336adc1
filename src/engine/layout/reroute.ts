/**
 * A parcel: consecutive batches that wire/reroute.ts has built for one shard.
 *
 *   u32 next parcel, or 0 | u32 shard | u32 address of the end of its batches | u32 spare | batches
 *
 * Compiled by `tsc` and by `asc`.
 */
export const PARCEL_NEXT: u32 = 0;
export const PARCEL_SHARD: u32 = 4;
export const PARCEL_END: u32 = 8;
export const PARCEL_HEADER: u32 = 16;

/** Results of `reroute` other than the address of a frame. */
export const REROUTE_DONE: u32 = 0;
export const REROUTE_NO_MEMORY: u32 = 1;
