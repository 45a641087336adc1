/** Constant replies of sorted set commands. */
import { WRONG_ARITY } from './templates.js';

export const SORTED_SET_TEXTS = {
  ZADD_XX_AND_NX: '-ERR XX and NX options at the same time are not compatible\r\n',
  ZADD_GT_LT_AND_NX: '-ERR GT, LT, and/or NX options at the same time are not compatible\r\n',
  ZADD_INCR_PAIRS: '-ERR INCR option supports a single increment-element pair\r\n',
  SCORE_IS_NAN: '-ERR resulting score is not a number (NaN)\r\n',
  BOUND_NOT_A_FLOAT: '-ERR min or max is not a float\r\n',
  BOUND_NOT_LEXICAL: '-ERR min or max not valid string range item\r\n',
  LIMIT_BY_RANK: '-ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX\r\n',
  WITHSCORES_BY_LEX: '-ERR syntax error, WITHSCORES not supported in combination with BYLEX\r\n',
  WRONG_ARITY_ZRANK: WRONG_ARITY('zrank'),
  WRONG_ARITY_ZREVRANK: WRONG_ARITY('zrevrank'),
} as const;
