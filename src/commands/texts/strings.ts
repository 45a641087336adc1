/** Constant replies of string commands. */
import { WRONG_ARITY } from './templates.js';

export const STRING_TEXTS = {
  OFFSET_OUT_OF_RANGE: '-ERR offset is out of range\r\n',
  INCREMENT_OVERFLOW: '-ERR increment or decrement would overflow\r\n',
  DECREMENT_OVERFLOW: '-ERR decrement would overflow\r\n',
  INCREMENT_NOT_FINITE: '-ERR increment would produce NaN or Infinity\r\n',
  LCS_NOT_STRINGS: '-ERR The specified keys must contain string values\r\n',
  LCS_BOTH: '-ERR If you want both the length and indexes, please just use IDX.\r\n',
  LCS_TOO_LONG: '-ERR String too long for LCS\r\n',
  LCS_MEMORY_LIMIT: '-ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len\r\n',
  LCS_OUT_OF_MEMORY: '-ERR Insufficient memory, failed allocating transient memory for LCS\r\n',
  /** Field names in the reply to LCS IDX. */
  LCS_WORD_MATCHES: '$7\r\nmatches\r\n',
  LCS_WORD_LEN: '$3\r\nlen\r\n',
  WRONG_ARITY_PING: WRONG_ARITY('ping'),
} as const;
