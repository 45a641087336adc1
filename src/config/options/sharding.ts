/** Options for shards and request dispatch. */

import { DATABASES_MAX, SHARDS_MAX } from '../../engine/layout/placement.js';
import { automaticShards } from '../machine/shard-memory.js';
import { INT_MAX, integer } from '../types/number.js';
import { boolean, oneOf, text } from '../types/text.js';
import { effective } from './option.js';

export const SHARDING = {
  shards: effective(integer(1, SHARDS_MAX), {
    default: (machine, sizes): number => automaticShards(machine, SHARDS_MAX, sizes),
    defaultText:
      '1 below four cores, then cores / 2 up to 8, and cores / 4 above 32 cores; more for much memory, fewer for little',
    summary: 'worker threads, each of which owns a part of the keys',
    unit: 'n',
  }),
  databases: effective(integer(1, DATABASES_MAX), {
    default: 16,
    summary: `databases that SELECT can choose from, at most ${DATABASES_MAX}`,
    unit: 'n',
  }),
  dispatch: effective(oneOf('auto', 'direct', 'ring'), {
    default: 'auto',
    summary:
      'where cheap commands run; direct: on the main thread if the shard is idle; ring: always on the shard; auto: whichever is faster while the main thread is saturated',
  }),
  'debug-shard-threads': effective(boolean(), {
    default: false,
    summary: "for tests of the server: start the shards' threads at once, instead of when they have enough work",
    hidden: true,
  }),
  'debug-dispatch-seed': effective(integer(0, INT_MAX), {
    default: 0,
    summary: 'for tests of the server; unless 0, dispatch auto changes its lane at random, from this seed',
    unit: 'n',
    hidden: true,
  }),
  'debug-fast-paths': effective(boolean(), {
    default: true,
    live: true,
    summary: 'for tests of the server; no: transactions, scripts, messages and blocking commands take the general path',
    hidden: true,
  }),
  'hash-seed': effective(text(/^([0-9a-f]{32})?$/i, '32 hexadecimal digits', '<hex>'), {
    default: '',
    defaultText: 'random',
    summary: 'seed of the key hash, for reproducible runs',
  }),
  'restart-limit': effective(integer(0, 1000), {
    default: 10,
    summary: 'maximum restarts of a crashed shard per minute before the server gives up',
    unit: 'n',
  }),
};
