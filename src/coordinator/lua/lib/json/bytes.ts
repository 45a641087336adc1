/** Constants for reading and writing JSON text. */

export const QUOTE = 0x22;
export const COMMA = 0x2c;
export const COLON = 0x3a;
export const OPEN_ARRAY = 0x5b;
export const BACKSLASH = 0x5c;
export const CLOSE_ARRAY = 0x5d;
export const OPEN_OBJECT = 0x7b;
export const CLOSE_OBJECT = 0x7d;

/** Beyond this length, a regular expression scans a string faster than a loop. */
export const LONG_STRING = 32;

/** The letters that can follow a backslash, except `u`, and the characters that they stand for. */
export const ESCAPE_LETTERS = '"\\/bfnrt';
export const ESCAPED_CHARACTERS = '"\\/\b\f\n\r\t';
