/**
 * The list of edits that `_edit` takes (value/edit-list.ts). Each edit is a header, a name and a value, unaligned.
 * Logs store this format.
 */

/** u32 */
export const EDIT_NAME_BYTES: u32 = 0;
/** u32, or EDIT_REMOVES; then no value follows. */
export const EDIT_VALUE_BYTES: u32 = 4;
export const EDIT_HEADER: u32 = 8;
export const EDIT_REMOVES: u32 = 0xffffffff;
