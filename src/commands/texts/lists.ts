/** Constant replies of list commands and SORT. */

export const LIST_TEXTS = {
  COUNT_NOT_POSITIVE: '-ERR count should be greater than 0\r\n',
} as const;
