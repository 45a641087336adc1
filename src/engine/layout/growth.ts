/**
 * Kinds of commands that can store far more than their request (COMMAND_GROWTH in command.ts).
 *
 * Compiled by `tsc` and by `asc`.
 */

/** It edits a string: extends it up to an offset among its arguments, and copies it if it is shared. */
export const GROWTH_EDIT: u32 = 1;
/** It stores at most its largest source. */
export const GROWTH_COPY: u32 = 2;
/** It stores a value computed from all its sources. */
export const GROWTH_COMPUTED: u32 = 3;
/** It gives values other keys, which copies them only between shards. */
export const GROWTH_MOVE: u32 = 4;

/** Scores, indexes and work memory can make a computed value this much larger than its sources. */
export const COMPUTED_FACTOR: u32 = 3;
