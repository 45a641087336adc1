/** Options for the limits of the compact encodings of collections. */
import {
  HASH_LISTPACK_ENTRIES,
  HASH_LISTPACK_VALUE,
  SET_INTSET_ENTRIES,
  SET_LISTPACK_ENTRIES,
  SET_LISTPACK_VALUE,
} from '../../engine/layout/encoding.js';
import { integer, LONG_MAX, memory } from '../types/number.js';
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
};
