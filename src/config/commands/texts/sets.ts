/** Constant replies of set commands, and of scans and samples of elements. */

export const SET_TEXTS = {
  NUMKEYS_NOT_POSITIVE: '-ERR numkeys should be greater than 0\r\n',
  NUMKEYS_TOO_LARGE: "-ERR Number of keys can't be greater than number of args\r\n",
  LIMIT_NEGATIVE: "-ERR LIMIT can't be negative\r\n",
  OUT_OF_RANGE: '-ERR value is out of range\r\n',
  NOT_POSITIVE: '-ERR value is out of range, must be positive\r\n',
  NOT_NEGATABLE: '-ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807\r\n',
  SAMPLE_TOO_LARGE: '-ERR value is out of range, the reply would exceed 16777216 elements or 512 MB\r\n',
  NOVALUES_WITHOUT_HASH: '-ERR NOVALUES option can only be used in HSCAN\r\n',
} as const;
