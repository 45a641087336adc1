/**
 * The types whose values are module values (module/value.ts). Each has a tag, which is stored in files:
 *
 *   bits 0-3   the module's number, from 1
 *   bits 4-6   the version of its records' format
 *   bit  7     MODULE_UNFINISHED
 *
 * Compiled by `tsc` and by `asc`.
 */
export const MODULE_BLOOM: u32 = 1;
export const MODULE_JSON: u32 = 2;

export const MODULE_NUMBER_MASK: u32 = 15;
/** The value is moving here from another group, and lacks its last records. No command accepts it. */
export const MODULE_UNFINISHED: u32 = 128;

/** The names that Redis gives the types, in the order of their numbers. */
export const MODULE_NAMES: string = 'MBbloom--ReJSON-RL';
export const MODULE_NAME_BYTES: u32 = 9;

/** The kinds of fields of a module's value in an RDB file. */
export const MODULE_FIELD_END: u32 = 0;
export const MODULE_FIELD_SIGNED: u32 = 1;
export const MODULE_FIELD_UNSIGNED: u32 = 2;
export const MODULE_FIELD_FLOAT: u32 = 3;
export const MODULE_FIELD_DOUBLE: u32 = 4;
export const MODULE_FIELD_STRING: u32 = 5;
