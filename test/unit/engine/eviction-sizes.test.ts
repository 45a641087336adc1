import { describe, expect, it } from 'vitest';
import { checkQueues } from '../../support/queues.js';
import { Random } from '../../support/random.js';
import type { Arg } from '../../support/resp.js';
import { Stack, type StackOptions } from '../../support/stack.js';
import { housekeep, names } from '../../support/values.js';

const MIB = 1024 ** 2;
const BATCH = 100;

const cache = (options: StackOptions = {}) =>
  new Stack({ maxmemory: '8mb', maxmemoryPolicy: 'allkeys-lfu', ...options });

/** The commands that store a value of a size, and the command that reads it and replies 0 for a miss. */
const KINDS: Readonly<Record<string, readonly [write: (key: string, size: number) => Arg[][], read: string]>> = {
  strings: [(key, size) => [['SET', key, 'x'.repeat(size)]], 'STRLEN'],
  'strings that grow': [
    (key, size) => [size >> 3, size - (size >> 3)].map((n) => ['APPEND', key, 'x'.repeat(n)]),
    'STRLEN',
  ],
  'lists that grow': [
    (key, size) => [
      ['RPUSH', key, 'first'],
      ['RPUSH', key, ...Array(Math.ceil(size / 400)).fill('x'.repeat(Math.min(size, 400)))],
    ],
    'LLEN',
  ],
};

/** The share of misses in a look-aside cache whose sizes, of 100 B to 100 KiB, have nothing to do with popularity. */
async function missRatio(stack: Stack, kind: string): Promise<number> {
  const [write, read] = KINDS[kind] as (typeof KINDS)[string];
  const [keys, rounds, random] = [2000, 200, new Random(1)];
  const sizes = Array.from({ length: keys }, () => Math.round(100 * 1024 ** (random.below(1000) / 1000)));
  let misses = 0;
  for (let round = 0; round < rounds; round++) {
    // Zipf's law with an exponent of 1.
    const drawn = Array.from({ length: BATCH }, () => Math.floor(keys ** (random.below(1e6) / 1e6)));
    const replies = await stack.askAll(...drawn.map((key) => [read, key]));
    const missing = [...new Set(drawn.filter((_, i) => replies[i] === ':0\r\n'))];
    await stack.askAll(...missing.flatMap((key) => write(`${key}`, sizes[key] as number)));
    if (round >= rounds / 2) misses += missing.length;
  }
  checkQueues(stack);
  return misses / ((rounds / 2) * BATCH);
}

describe('weighing sizes saves a fifth of the misses', () => {
  it.each<[string, string, StackOptions]>([
    ['strings', 'one shard', {}],
    ['strings', 'two shards', { shards: 2, maxmemory: '10mb' }],
    [
      'strings',
      'a database with its own policy',
      {
        maxmemory: '64mb',
        maxmemoryPolicy: 'noeviction',
        databaseMaxmemory: { 0: '7mb' },
        databaseMaxmemoryPolicy: { 0: 'allkeys-lru' },
      },
    ],
    ['strings that grow', 'one shard', {}],
    ['lists that grow', 'one shard', {}],
  ])('of %s, in %s', async (kind, _, options) => {
    const unweighed = await missRatio(cache({ ...options, maxmemoryWeighSizes: false }), kind);
    expect(await missRatio(cache(options), kind)).toBeLessThan(0.8 * unweighed);
  });
});

it.each([
  [200_000, 1],
  [MIB, 1],
  [MIB, 25],
])('a value of %i bytes stays among tiny ones if it is read after every %i batches', async (size, period) => {
  const stack = cache();
  const flood = (round: number) => names(`${round}:`, 200).map((key) => ['SET', key, 'x'.repeat(200)]);
  let round = 0;
  while (round < 200) await stack.askAll(...flood(round++));
  let misses = 0;
  for (; round < 500; round++) {
    await stack.askAll(...flood(round));
    if (round % period !== 0 || (await stack.line('STRLEN large')) !== ':0\r\n') continue;
    await stack.ask('SET', 'large', 'x'.repeat(size));
    misses++;
  }
  expect(misses).toBeLessThanOrEqual(2);
});

it('the option changes while the cache is full, and loses no key', async () => {
  const stack = cache();
  await missRatio(stack, 'strings');
  for (const value of ['no', 'yes']) {
    const keys = await stack.line('DBSIZE');
    await stack.line(`CONFIG SET maxmemory-weigh-sizes ${value}`);
    while (stack.shards[0]?.exports.housekeep() !== 0);
    checkQueues(stack);
    expect(Number((await stack.line('DBSIZE')).slice(1))).toBeGreaterThan(0.98 * Number(keys.slice(1)));
  }
});

it.each([1, 2])(
  'a lowered limit keeps the keys that were read, and they can be evicted later (%i shards)',
  async (shards) => {
    const stack = cache({ maxmemory: '128mb', shards });
    const keys = names('k', 40_000);
    const forAll = async (some: string[], requestOf: (key: string) => Arg[]) => {
      for (let at = 0; at < some.length; at += BATCH) await stack.askAll(...some.slice(at, at + BATCH).map(requestOf));
    };
    const hot = keys.filter((_, i) => i % 8 === 0);
    await forAll(keys, (key) => ['SET', key, 'x'.repeat(2000)]);
    await forAll([...hot, ...hot], (key) => ['STRLEN', key]);
    await stack.line('CONFIG SET maxmemory 16mb');
    for (let round = 0; round < 10; round++) housekeep(stack);
    checkQueues(stack);
    expect(await stack.ask('EXISTS', ...hot)).toBe(`:${hot.length}\r\n`);
    const bytes = 2000 * Number((await stack.line('DBSIZE')).slice(1));
    expect(bytes).toBeGreaterThan(12 * MIB);
    expect(bytes).toBeLessThan(16 * MIB);
  },
);

it.each([4200, 5500, 6600, 7200, 8200, 9600, 11_000, 12_300, 14_400, 16_400])(
  'values of %i bytes take over three quarters of the limit',
  async (size) => {
    const stack = cache({ maxmemory: '16mb' });
    const value = 'x'.repeat(size);
    for (let key = 0; key * size < 17 * MIB; key += BATCH)
      await stack.askAll(...names(`${key}:`, BATCH).map((name) => ['SET', name, value]));
    expect((Number((await stack.line('DBSIZE')).slice(1)) * size) / (16 * MIB)).toBeGreaterThan(0.78);
  },
);

it('memory stays in use when the sizes shift between slabs of different lengths', async () => {
  const stack = cache({ maxmemory: '16mb' });
  for (const size of [11_000, 3000, 9000, 11_000, 500]) {
    const [value, batch] = ['x'.repeat(size), Math.ceil(200_000 / size)];
    for (let key = 0; key * size < 18 * MIB; key += batch) {
      await stack.askAll(...names(`${size}:${key}:`, batch).map((name) => ['SET', name, value]));
      if (size === 11_000 && key * size < 16 * MIB) continue;
      expect(stack.shards[0]?.exports.usedBytes(), `${size} ${key}`).toBeGreaterThan(0.75 * 16 * MIB);
    }
  }
});
