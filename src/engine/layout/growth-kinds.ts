/**
 * Kinds of commands that can store far more than their request (COMMAND_GROWTH in command.ts).
 *
 * Compiled by `tsc` and by `asc`.
 */

/** The command edits a string: extends it up to an offset among its arguments, and copies it if it is shared. */
export const GROWTH_EDIT: u32 = 1;
/** The command stores at most its largest source. */
export const GROWTH_COPY: u32 = 2;
/** The command stores a value computed from all its sources. */
export const GROWTH_COMPUTED: u32 = 3;
/** The command gives values other keys, which copies them only between shards. */
export const GROWTH_MOVE: u32 = 4;
/** The command's options can add any number of other values for each element of its source. */
export const GROWTH_SORT: u32 = 5;
/** The command unpacks its third argument. */
export const GROWTH_PAYLOAD: u32 = 6;
/** The command moves one element to its second key. That takes no more memory, but the value may be copied next. */
export const GROWTH_ELEMENT: u32 = 7;
/** The command sets bits of a Bloom filter, whose size the arguments do not show. */
export const GROWTH_BITS: u32 = 8;
/** The command puts a JSON value at every place that the path after each key selects. */
export const GROWTH_PATH: u32 = 9;

/** Without a measurement, no value counts as smaller than this. */
export const SMALL_VALUE: u32 = 16 * 1024;

/** The memory of the largest JSON document, with the index of its names. */
export const JSON_MEMORY_MAX: u32 = 96 * 1024 * 1024;

/** The most bits that one item sets (type/bloom), and the memory that they can take, each in a record of its own. */
export const BLOOM_HASHES_MAX: u32 = 64;
export const BLOOM_ITEM_BYTES: u32 = 1024;

/** Scores, indexes and work memory can make a computed value this much larger than its sources. */
export const COMPUTED_FACTOR: u32 = 3;

/** What SORT's patterns may find (type/sort/job.ts), and the memory that this can take. */
export const FOUND_BYTES_MAX: u32 = 1024 * 1024 * 1024;
export const FOUND_MEMORY_MAX: u32 = 1536 * 1024 * 1024;

/** LZF makes up to 88 bytes of one, and an element of 2 bytes there can take 6. */
export const PAYLOAD_FACTOR: u32 = 264;
/**
 * A bit for each RDB type below 32 that is a stream: 15, 19, 21, 26 and 27. Higher ones may hide one. No factor bounds
 * a stream, because its entries share their field names only in the payload.
 */
export const STREAM_TYPES: u32 = 0x0c288000;
