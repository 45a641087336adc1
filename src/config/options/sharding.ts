/** Options for shards and request dispatch. */
import { effective } from '../option.js';
import { automaticShards } from '../shard-memory.js';
import { broughtWithin, INT_MAX, integer } from '../types/number.js';
import { oneOf, text } from '../types/text.js';

const MOST_SHARDS = 64;
const MOST_DATABASES = 64;

export const SHARDING = {
  shards: effective(integer(1, MOST_SHARDS), {
    default: (machine, { maxmemory }): number => automaticShards(machine, MOST_SHARDS, maxmemory),
    defaultText: 'cores - 1, fewer with little memory; with a log, the count it was written with',
    summary: 'worker threads, each of which owns a part of the keys',
    unit: 'n',
  }),
  databases: effective(broughtWithin(1, MOST_DATABASES, integer(1, INT_MAX)), {
    default: 16,
    summary: `databases that SELECT can choose from, at most ${MOST_DATABASES}`,
    unit: 'n',
  }),
  dispatch: effective(oneOf('auto', 'direct', 'ring'), {
    default: 'auto',
    summary:
      'where cheap commands run; direct: on the acceptor if the shard is idle; ring: always on the shard; auto: adaptive',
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
