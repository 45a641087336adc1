/**
 * Stored format: the limits of JSON documents and commands, and the costs of their work. They decide whether a logged
 * write applies, so a change needs a feature level. So does a change to where work is charged or checked: faster code
 * must charge what the slower code did. test/unit/engine/json/budget.test.ts compares that with the releases.
 *
 * Compiled by `tsc` and by `asc`.
 */

/** Bytes of a document's text without white space. */
export const JSON_SIZE_MAX: u32 = 16 * 1024 * 1024;
/** Arrays and objects inside one another. */
export const JSON_DEPTH_MAX: u32 = 128;
export const JSON_PATH_MAX: u32 = 8192;
/** Selectors and tests in progress. It bounds the stack: the paths in a filter can start at the root again. */
export const JSON_CALLS_MAX: u32 = 400;
/** Filters and parentheses inside one another. */
export const JSON_NESTING_MAX: u32 = 32;
/** Instructions of a compiled regular expression. */
export const PATTERN_SIZE_MAX: u32 = 4096;
/** Nesting depth of a regular expression's groups. */
export const PATTERN_DEPTH_MAX: u32 = 32;
/** Values that the paths of a command may select. */
export const JSON_MATCHES_MAX: u32 = 1024 * 1024;
/** Bytes of a text in a request or a reply. */
export const JSON_REPLY_MAX: u32 = 64 * 1024 * 1024;
/** The work of one command. A byte that is skipped or rendered costs 1. */
export const JSON_WORK_MAX: u32 = 400_000_000;

export const KEY_COST: u32 = 1000;
export const ARGUMENT_COST: u32 = 32;
export const TEXT_BYTE_COST: u32 = 4;
/**
 * From level 9 on, a number that the parser converts costs this in place of its conversions. The longest text with the
 * most numbers that a document can hold stays within the budget.
 */
export const NUMBER_COST: u32 = 30;
export const PATH_BYTE_COST: u32 = 16;

/** Skipping a value, beside its bytes. */
export const VALUE_COST: u32 = 4;
/** A byte of a string or an integer that is decoded. */
export const DECODED_BYTE_COST: u32 = 2;
export const ESCAPE_COST: u32 = 16;
/** Converting a double in either direction. One of more than LONG_NUMBER bytes may need arithmetic on big numbers. */
export const CONVERSION_COST: u32 = 100;
export const LONG_NUMBER: u32 = 19;
export const LONG_CONVERSION_COST: u32 = 500;
export const LONG_NUMBER_BYTE_COST: u32 = 16;

/** Visiting a selector, a test, a member or a selected value. */
export const STEP_COST: u32 = 16;
export const PATTERN_STEP_COST: u32 = 8;
export const PATTERN_INSTRUCTION_COST: u32 = 16;
export const PATTERN_CLASS_COST: u32 = 512;
export const PATTERN_STATE_COST: u32 = 12;
export const PATTERN_SET_BYTES_PER_UNIT: u32 = 8;

export const SEARCH_COST: u32 = 100;
export const RECORD_COST: u32 = 16;
export const RENUMBER_COST: u32 = 32;
export const EDIT_COST: u32 = 150;
export const PATCH_MEMBER_COST: u32 = 32;
export const REMOVED_BYTES_PER_UNIT: u32 = 4;
