/** The errors of blocking commands' timeouts. */
export const BLOCKING_TEXTS = {
  TIMEOUT_NOT_A_FLOAT: '-ERR timeout is not a float or out of range\r\n',
  TIMEOUT_NOT_AN_INTEGER: '-ERR timeout is not an integer or out of range\r\n',
  TIMEOUT_NEGATIVE: '-ERR timeout is negative\r\n',
  TIMEOUT_OUT_OF_RANGE: '-ERR timeout is out of range\r\n',
} as const;
