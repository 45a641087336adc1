/** Options for the limits of the compact encodings of collections. */
import {
  HASH_LISTPACK_ENTRIES,
  HASH_LISTPACK_VALUE,
  HLL_SPARSE_BYTES,
  LIST_LISTPACK_SIZE,
  SET_INTSET_ENTRIES,
  SET_LISTPACK_ENTRIES,
  SET_LISTPACK_VALUE,
  STREAM_NODE_ENTRIES,
  ZSET_LISTPACK_ENTRIES,
  ZSET_LISTPACK_VALUE,
} from '../../engine/layout/encoding.js';
import { INT_MAX, INT_MIN, integer, LONG_MAX, memory } from '../types/number.js';
import { effective } from './option.js';

export const ENCODING_LIMITS = {
  'hash-max-listpack-entries': effective(integer(0, LONG_MAX), {
    default: HASH_LISTPACK_ENTRIES,
    summary: 'most fields of a hash in the listpack encoding',
    live: true,
    alias: 'hash-max-ziplist-entries',
  }),
  'hash-max-listpack-value': effective(memory(0), {
    default: HASH_LISTPACK_VALUE,
    summary: 'longest field or value of a hash in the listpack encoding',
    live: true,
    alias: 'hash-max-ziplist-value',
  }),
  'set-max-intset-entries': effective(integer(0, LONG_MAX), {
    default: SET_INTSET_ENTRIES,
    summary: 'most members of a set in the intset encoding',
    live: true,
  }),
  'set-max-listpack-entries': effective(integer(0, LONG_MAX), {
    default: SET_LISTPACK_ENTRIES,
    summary: 'most members of a set in the listpack encoding',
    live: true,
  }),
  'set-max-listpack-value': effective(memory(0), {
    default: SET_LISTPACK_VALUE,
    summary: 'longest member of a set in the listpack encoding',
    live: true,
  }),
  'zset-max-listpack-entries': effective(integer(0, LONG_MAX), {
    default: ZSET_LISTPACK_ENTRIES,
    summary: 'most members of a sorted set in the listpack encoding',
    live: true,
    alias: 'zset-max-ziplist-entries',
  }),
  'zset-max-listpack-value': effective(memory(0), {
    default: ZSET_LISTPACK_VALUE,
    summary: 'longest member of a sorted set in the listpack encoding',
    live: true,
    alias: 'zset-max-ziplist-value',
  }),
  'list-max-listpack-size': effective(integer(INT_MIN, INT_MAX), {
    default: LIST_LISTPACK_SIZE,
    summary: 'most elements of a list in the listpack encoding; -1 to -5 mean 4 to 64 KiB instead',
    live: true,
    alias: 'list-max-ziplist-size',
  }),
  'hll-sparse-max-bytes': effective(memory(0), {
    default: HLL_SPARSE_BYTES,
    summary: 'longest HyperLogLog in the sparse encoding; with a log, the default always applies',
    live: true,
  }),
  'stream-node-max-entries': effective(integer(0, LONG_MAX), {
    default: STREAM_NODE_ENTRIES,
    summary: 'short entries that approximate trimming removes at a time; always 100 with a log',
    live: true,
  }),
};
