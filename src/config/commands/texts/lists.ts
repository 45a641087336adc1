/** Constant replies of list commands and SORT. */
import { WRONG_ARITY } from './templates.js';

export const LIST_TEXTS = {
  COUNT_NOT_POSITIVE: '-ERR count should be greater than 0\r\n',
  INDEX_OUT_OF_RANGE: '-ERR index out of range\r\n',
  WRONG_ARITY_LPOP: WRONG_ARITY('lpop'),
  WRONG_ARITY_RPOP: WRONG_ARITY('rpop'),
  LPOS_RANK_ZERO:
    "-ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... " +
    'or use negative to start from the end of the list\r\n',
  LPOS_COUNT_NEGATIVE: "-ERR COUNT can't be negative\r\n",
  LPOS_MAXLEN_NEGATIVE: "-ERR MAXLEN can't be negative\r\n",
  MOVE_TOO_LARGE: '-ERR the elements to move exceed 512 MiB\r\n',
  SORT_TOO_LARGE: '-ERR the values found by the patterns of SORT exceed 1 GiB\r\n',
  SORT_NOT_NUMBERS: "-ERR One or more scores can't be converted into double\r\n",
} as const;
