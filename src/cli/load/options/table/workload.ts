/** Workload options: operations, keys, values. */

import { UsageError } from '../../../shared/usage-error.js';
import { readDistribution } from '../../plan/distribution.js';
import { PRESETS } from '../../plan/presets.js';
import { readCount, readDuration, readWeight } from '../../plan/quantity.js';
import { DEFAULT_FIELDS, DEFAULT_MEMBERS, MAX_ELEMENTS, TYPED_WORKLOADS } from '../../plan/typed-workloads.js';
import { readValueSizes } from '../../plan/value-sizes.js';
import type { Expiry } from '../../plan/workload.js';
import { flag, listOf, repeatable, single } from '../option.js';
import { readPath } from './output.js';

const MAX_KEYS = 1e9;
const MAX_DIGITS = 20;
/** memcached's longest key. */
export const MAX_KEY_BYTES = 250;

export const OPERATIONS = {
  workload: single(
    {
      names: ['workload'],
      argument: '<name>',
      summary: `${[...PRESETS.keys()].slice(0, 3).join(', ')}, cache (a get, and a set after a miss; zipf:0.99, log:100-100kb fixed per key, TTLs of 10s-10m), hash (HGET, HSET, HGETALL), leaderboard (ZINCRBY, ZREVRANK, ZREVRANGE), queue (LPUSH, BRPOP), or YCSB's ycsb-a to ycsb-f (values of 1000 bytes, zipf:0.99, preloaded)`,
      default: 'mixed: half get, half set',
    },
    readPreset,
  ),
  fields: single(
    {
      names: ['fields'],
      argument: '<n>',
      summary: 'with --workload hash: fields per hash',
      default: String(DEFAULT_FIELDS),
    },
    (text) => readCount(text, 1, MAX_ELEMENTS),
  ),
  members: single(
    {
      names: ['members'],
      argument: '<n>',
      summary: 'with --workload leaderboard: members per sorted set',
      default: String(DEFAULT_MEMBERS),
    },
    (text) => readCount(text, 1, MAX_ELEMENTS),
  ),
  ratio: single(
    {
      names: ['ratio'],
      argument: '<sets:gets>',
      summary: "sets and gets, in memtier's order: 1:10 is ten gets for each set",
    },
    readRatio,
  ),
  tests: repeatable(
    {
      names: ['tests'],
      short: 't',
      argument: '<name,...>',
      summary: "redis-benchmark's tests (get, set, incr, lpush, hset, zadd ...), run as an even mix, not in sequence",
    },
    (text) => text.toLowerCase().split(','),
  ),
  command: repeatable(
    {
      names: ['command'],
      argument: '<template>',
      summary: "command to send, such as 'ZADD board {int:0:1000} {key}'; repeat it for a mix",
    },
    (text) => [text],
  ),
  commandRatio: repeatable(
    {
      names: ['command-ratio'],
      argument: '<weight>',
      summary: 'weight of the preceding --command',
      default: '1',
    },
    (text) => [readWeight(text)],
  ),
  mix: single(
    { names: ['mix'], argument: '<file>', summary: 'a file with a weight and a command in each line: 70 GET {key}' },
    (text) => text,
  ),
  verify: flag({
    names: ['verify'],
    summary: 'check the values read; wrong, stale, missing or lost ones fail the run',
  }),
  allowMisses: flag({
    names: ['allow-misses'],
    summary: 'with --verify: accept missing keys (evicted, expired)',
  }),
};

export const KEYS = {
  keys: single(
    {
      names: ['keys', 'keyspace', 'key-maximum'],
      short: 'r',
      argument: '<n>',
      summary: 'number of keys',
      default: '100k; 100 leaderboards; 1 queue',
    },
    (text) => readCount(text, 1, MAX_KEYS),
  ),
  distribution: single(
    {
      names: ['distribution', 'key-pattern'],
      argument: '<name>',
      summary:
        "key distribution: uniform, zipf:0.99, latest:0.99, hotspot:0.2:0.8 (20 % of the keys, 80 % of the requests), sequential; or memtier's R:R, S:S, Z:Z",
      default: 'uniform',
    },
    readDistribution,
  ),
  keyPrefix: single(
    {
      names: ['key-prefix'],
      argument: '<text>',
      summary: 'text before the key number',
      default: 'key:, or by workload hash:, board:, queue:',
    },
    readPrefix,
  ),
  keyDigits: single(
    { names: ['key-digits'], argument: '<n>', summary: 'width of the zero-padded key number', default: '12' },
    (text) => readCount(text, 1, MAX_DIGITS),
  ),
  preload: flag({
    names: ['preload'],
    summary: 'store every key once before the run; the default with YCSB, hash, leaderboard and --verify',
  }),
  noPreload: flag({ names: ['no-preload'], summary: 'skip the preload, even where it is the default' }),
};

export const VALUES = {
  values: single(
    {
      names: ['value-size', 'data-size', 'data-size-range', 'data-size-list'],
      short: 'd',
      argument: '<bytes>',
      summary:
        'size of values: 64, 1kb, a range 64-1024, a log-uniform range log:100-100kb, weighted sizes 64:90,1kb:9,16kb:1, or files for the whole files of --values',
      default: '64; files with --values',
    },
    (text) => (text === 'files' ? text : readValueSizes(text)),
  ),
  valueFolder: single(
    {
      names: ['values'],
      argument: '<dir>',
      summary: 'take the values from the files in a folder, the same for a key every time: whole, or cut to their size',
      default: 'random bytes',
    },
    readPath,
  ),
  ttl: single(
    {
      names: ['ttl'],
      argument: '<time>',
      summary: 'TTL of written values, in whole seconds: 60s, a range 10s-10m, or none',
      default: 'none',
    },
    readExpiry,
  ),
};

function readPreset(text: string): string {
  const name = text.toLowerCase();
  const names = [...PRESETS.keys(), ...TYPED_WORKLOADS.keys()];
  if (!names.includes(name)) throw new UsageError(`expected ${listOf(names)}`);
  return name;
}

function readRatio(text: string): { readonly sets: number; readonly gets: number } {
  const [sets = '', gets = '', more] = text.split(':');
  if (gets === '' || more !== undefined) throw new UsageError('expected sets:gets, such as 1:10');
  const ratio = { sets: readWeight(sets), gets: readWeight(gets) };
  if (ratio.sets + ratio.gets === 0) throw new UsageError('one of the two must be above 0');
  return ratio;
}

/** memcached reads a larger value as a Unix time. */
const MAX_TTL = 30 * 24 * 3600;

function readExpiry(text: string): Expiry {
  if (text === 'none') return {};
  const [, first, last] = /^([^-]+)-([^-]+)$/.exec(text) ?? [];
  if (first === undefined || last === undefined) return { ttl: readTtl(text) };
  const [ttl, maxTtl] = [readTtl(first), readTtl(last)];
  if (maxTtl < ttl) throw new UsageError(`${first} is more than ${last}`);
  return { ttl, maxTtl };
}

function readTtl(text: string): number {
  const seconds = readDuration(text, 1, MAX_TTL);
  if (!Number.isInteger(seconds)) throw new UsageError('expected whole seconds');
  return seconds;
}

function readPrefix(text: string): string {
  if (Buffer.byteLength(text) > MAX_KEY_BYTES - 1) throw new UsageError(`expected at most ${MAX_KEY_BYTES - 1} bytes`);
  return text;
}
