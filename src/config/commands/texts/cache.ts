/** Constant replies of the CACHE commands. */
import { INVALIDATED_MAX, TAG_BYTES_MAX, TAGS_BYTES_MAX, TAGS_MAX } from '../../../engine/layout/tags.js';
import { INVALID_EXPIRE, WRONG_ARITY } from './templates.js';

export const CACHE_TEXTS = {
  STATE_FRESH: '+fresh\r\n',
  STATE_STALE: '+stale\r\n',
  STATE_MISS: '+miss\r\n',
  STATE_REFRESHING: '+refreshing\r\n',
  STATE_LOADING: '+loading\r\n',
  INVALID_EXPIRE_CACHE_SET: INVALID_EXPIRE('cache.set'),
  WRONG_ARITY_CACHE_GET: WRONG_ARITY('cache.get'),
  INVALID_PERIOD: '-ERR the period must be a positive number of milliseconds\r\n',
  INVALID_LEASE: '-ERR invalid lease token\r\n',
  STALE_WITHOUT_EXPIRY: '-ERR STALE needs an expiry time\r\n',
  TAG_TOO_LONG: `-ERR a tag can have at most ${TAG_BYTES_MAX} bytes\r\n`,
  TOO_MANY_TAGS:
    `-ERR too many tags: a key can have ${TAGS_MAX}, with ${TAGS_BYTES_MAX} bytes in all, ` +
    `and an invalidation ${INVALIDATED_MAX}\r\n`,
  TAG_NOT_LEASED: '-ERR each tag must have been named when the lease was taken\r\n',
  INVALIDATE_WHILE_SEALED: '-TRYAGAIN slots are changing hands\r\n',
  INVALIDATE_ACROSS_GROUPS: '-ERR tags concern all groups, so a transaction or script cannot invalidate them\r\n',
} as const;
