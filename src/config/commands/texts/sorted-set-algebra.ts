/** Constant replies of ZUNION, ZINTER, ZDIFF and their other forms. */

const NO_KEYS = (name: string): string => `-ERR at least 1 input key is needed for '${name}' command\r\n`;

export const SORTED_SET_ALGEBRA_TEXTS = {
  INVALID_WEIGHT: '-ERR weight value is not a float\r\n',
  NO_KEYS_ZUNION: NO_KEYS('zunion'),
  NO_KEYS_ZUNIONSTORE: NO_KEYS('zunionstore'),
  NO_KEYS_ZINTER: NO_KEYS('zinter'),
  NO_KEYS_ZINTERSTORE: NO_KEYS('zinterstore'),
  NO_KEYS_ZINTERCARD: NO_KEYS('zintercard'),
  NO_KEYS_ZDIFF: NO_KEYS('zdiff'),
  NO_KEYS_ZDIFFSTORE: NO_KEYS('zdiffstore'),
} as const;
