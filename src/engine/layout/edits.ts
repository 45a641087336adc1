/**
 * The list of edits that `_edit` takes (type/edit). Each edit is a header, a name and a value, unaligned.
 * Logs store this format.
 */

/** u32 */
export const EDIT_NAME_BYTES: u32 = 0;
/** u32, or EDIT_REMOVES; then no value follows. */
export const EDIT_VALUE_BYTES: u32 = 4;
export const EDIT_HEADER: u32 = 8;
export const EDIT_REMOVES: u32 = 0xffffffff;

/* Modes of `_edit`: what the edits apply to. */
/** The value that the key has. */
export const EDIT_EXISTING: u32 = 0;
/** An empty value, which replaces the key's. */
export const EDIT_REPLACING: u32 = 1;
/** The key's value, or an empty one if it is missing. Not for hashes and sets. */
export const EDIT_CREATING: u32 = 2;

/* For a list, sorted set or stream, the name is an operation as a byte, then its operands of 8 bytes each. */
/** Operand: the index. */
export const EDIT_LSET: u32 = 0;
/** Removes all elements that equal the value. */
export const EDIT_LREM: u32 = 1;
/** Inserts after the elements of earlier EDIT_LPUSH, so they keep their order. No removal may come between two. */
export const EDIT_LPUSH: u32 = 2;
export const EDIT_RPUSH: u32 = 3;
/** Operands: the first and last index to keep. */
export const EDIT_LTRIM: u32 = 4;
export const EDIT_ZREM: u32 = 5;
/** Operand: the score, as f64. */
export const EDIT_ZADD: u32 = 6;
/** Operands: the two parts of the ID. */
export const EDIT_XDEL: u32 = 7;
/** Operands: the two parts of the ID (0-0 for an automatic one), and the number of EDIT_STRING that follow. */
export const EDIT_XADD: u32 = 8;
/** Operand: the most entries to keep. */
export const EDIT_XTRIM: u32 = 9;
/** A field's name or value. */
export const EDIT_STRING: u32 = 10;

/** The type by which `_hold` and `_edit` tell a JSON document from other module values. No item has it. */
export const EDIT_TYPE_JSON: u32 = 8;
/* For a JSON document, the list is instead one of these as a byte, and then a text. */
export const EDIT_JSON_SET: u32 = 0;
export const EDIT_JSON_MERGE: u32 = 1;
