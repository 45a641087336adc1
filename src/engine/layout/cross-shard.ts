/**
 * Constants of cross-shard commands (engine/lend, acceptor/internal/lending).
 *
 * Compiled by `tsc` and by `asc`.
 */

/** Stands for the acceptor's memory where a shard's number is expected. */
export const ACCEPTOR: u32 = 255;

/** If its keys have values (MSETNX), a frame of more bytes is divided among its shards instead of copied to each. */
export const UNDIVIDED_MAX: u32 = 8192;
/** Most arguments after the last value of such a frame (the options of MSETEX). Every shard gets a copy of them. */
export const TRAILING_MAX: u32 = 8;

/** Results of `loadPart`. */
export const PART_LOADED: u32 = 0;
export const PART_LOADING: u32 = 1;
export const PART_NO_MEMORY: u32 = 2;

/** Results of `runShortPart`: a bit beside a part's address, and a value that is no address. */
export const SHORT_HAS_RUN: u32 = 1;
export const SHORT_ENDED: u32 = 2;

/** The result of `runPart`, unless it is the shard that has become the home. */
export const HOME_STAYS: u32 = 255;
