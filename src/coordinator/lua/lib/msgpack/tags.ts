/** The first bytes of MessagePack values. Wider forms of a type follow its narrowest, each twice as wide. */

/** These three hold a length in their low bits. */
export const SHORT_MAP = 0x80;
export const SHORT_ARRAY = 0x90;
export const SHORT_STRING = 0xa0;
export const NIL = 0xc0;
export const FALSE = 0xc2;
export const TRUE = 0xc3;
export const FLOAT_32 = 0xca;
export const UNSIGNED_8 = 0xcc;
export const SIGNED_8 = 0xd0;
export const STRING_8 = 0xd9;
export const ARRAY_16 = 0xdc;
export const MAP_16 = 0xde;
export const SHORT_NEGATIVE = 0xe0;
