/** Keys that are written now and read later, in a cache that is full of keys that were popular once. */

import { describe, expect, it } from 'vitest';
import { checkQueues } from '../../support/queues.js';
import { Random } from '../../support/random.js';
import type { Arg } from '../../support/resp.js';
import { ifThorough } from '../../support/seed.js';
import { Stack, type StackOptions } from '../../support/stack.js';
import { names } from '../../support/values.js';

const MIB = 1024 ** 2;
const VALUE = 'x'.repeat(1000);
/** The keys with VALUE in a hundredth of the memory. */
const STEP = 150;
const POLICIES = ['allkeys-lru', 'allkeys-lfu', ...ifThorough('volatile-lru')] as const;

const set = (key: string, value = VALUE): Arg[] => ['SET', key, value, 'EX', 3600];
const write = (stack: Stack, keys: readonly string[], value = VALUE) =>
  stack.askAll(...keys.map((key) => set(key, value)));
const missesOf = async (stack: Stack, keys: readonly string[]) =>
  (await stack.askAll(...keys.map((key) => ['STRLEN', key]))).filter((reply) => reply === ':0\r\n').length;
const deadKeys = async (stack: Stack) => Number(/\d+/.exec(await stack.line('KEYS old:*'))?.[0]);

async function afterDeploy(options: StackOptions): Promise<Stack> {
  const stack = new Stack({ maxmemory: 16 * MIB, maxmemoryPolicy: 'allkeys-lru', ...options });
  for (let step = 0; step < 100; step++) {
    const keys = names(`old:${step}:`, STEP);
    await write(stack, keys);
    await missesOf(stack, [...keys, ...keys]);
  }
  return stack;
}

describe.each(POLICIES)('under %s', (maxmemoryPolicy) => {
  it.each([
    [30, 1],
    [30, 4],
    [65, 1],
  ])('tokens get the room to be read after %i hundredths of the memory (%i shards)', async (delay, shards) => {
    const stack = await afterDeploy({ maxmemoryPolicy, shards });
    let lost = 0;
    for (let step = 0; step < 250; step++) {
      await write(stack, names(`token:${step}:`, STEP));
      const misses = await missesOf(stack, names(`token:${step - delay}:`, STEP));
      if (step >= 200) lost += misses;
    }
    expect(lost).toBeLessThan(0.01 * 50 * STEP);
    checkQueues(stack);
  });

  it('so do a few large sessions among keys that nobody reads', async () => {
    const stack = await afterDeploy({ maxmemoryPolicy });
    let lost = 0;
    for (let step = 0; step < 250; step++) {
      await write(stack, names(`page:${step}:`, STEP));
      await write(stack, names(`session:${step}:`, 3), VALUE.repeat(3));
      const misses = await missesOf(stack, names(`session:${step - 20}:`, 3));
      if (step >= 200) lost += misses;
    }
    expect(lost).toBeLessThan(8);
  });

  it('popular keys get their room back, and outlast a scan', async () => {
    const stack = await afterDeploy({ maxmemoryPolicy });
    for (let step = 0; step < 150; step++) {
      await write(stack, names(`token:${step}:`, STEP));
      await missesOf(stack, names(`token:${step - 60}:`, STEP));
    }
    const random = new Random(1);
    const popular = names('popular:', 70 * STEP);
    let lost = 0;
    for (let step = 0; step < 500; step++) {
      const keys = Array.from({ length: 2 * STEP }, () => random.pick(popular));
      const replies = await stack.askAll(...keys.map((key) => ['STRLEN', key]));
      const missing = keys.filter((_, i) => replies[i] === ':0\r\n');
      await write(stack, [...missing, ...names(`scan:${step}:`, STEP)]);
      if (step >= 450) lost += missing.length;
    }
    // Exact LRU would miss about a quarter.
    expect(lost / (50 * 2 * STEP)).toBeLessThan(0.1);
  });
});

describe('under LRU', () => {
  it.each([
    [100, 1],
    [8000, 1],
    [8000, 4],
    [100_000, 1],
  ])('a value of %i bytes stays until nearly a tenth of the memory is written (%i shards)', async (size, shards) => {
    const stack = await afterDeploy({ shards });
    for (let round = 0; round < 15; round++) {
      // A new key, one that was evicted a moment ago, and one from the main queue.
      const keys = [`new:${round}`, `page:${round - 2}:0:0`, `old:90:${round}`];
      await write(stack, keys, 'x'.repeat(size));
      for (let step = 0; step < 7; step++) await write(stack, names(`page:${round}:${step}:`, STEP));
      expect(await stack.ask('EXISTS', ...keys), `round ${round}`).toBe(':3\r\n');
    }
  });

  it('so does one that gets the memory of a token that was just consumed', async () => {
    const stack = await afterDeploy({});
    for (let step = 0; step < 20; step++) await write(stack, names(`before:${step}:`, STEP));
    for (let step = 0; step < 80; step++) {
      await write(stack, names(`token:${step}:`, 21), 'x'.repeat(300));
      await write(stack, names(`page:${step}:`, STEP));
      if (step < 7) continue;
      const replies = await stack.askAll(...names(`token:${step - 6}:`, 21).map((key) => ['GETDEL', key]));
      expect(replies, `step ${step}`).not.toContain('$-1\r\n');
    }
  });

  it('dead keys leave although nothing is missed, and keys in use stay', async () => {
    const stack = await afterDeploy({});
    const live = names('live:', 20 * STEP);
    for (const key of live) await stack.askAll(set(key), ['STRLEN', key]);
    for (let step = 0; step < 400; step++) {
      await write(stack, names(`page:${step}:`, STEP));
      if (step % 40 === 0) expect(await missesOf(stack, live), `step ${step}`).toBe(0);
    }
    expect(await deadKeys(stack)).toBeLessThan(5 * STEP);
  });
});

it('under LFU, a scan of three times the memory leaves the popular keys alone', async () => {
  const stack = await afterDeploy({ maxmemoryPolicy: 'allkeys-lfu' });
  for (let step = 0; step < 300; step++) await write(stack, names(`scan:${step}:`, STEP));
  expect(await deadKeys(stack)).toBeGreaterThan(80 * STEP);
});

it('a change between LRU and LFU keeps the keys of the main queue', async () => {
  const stack = await afterDeploy({});
  for (let step = 0; step < 20; step++) await write(stack, names(`page:${step}:`, STEP));
  await stack.line('CONFIG SET maxmemory-policy allkeys-lfu');
  for (let step = 0; step < 100; step++) await write(stack, names(`scan:${step}:`, STEP));
  expect(await deadKeys(stack)).toBeGreaterThan(80 * STEP);
  checkQueues(stack);
});

it('a hot key outlasts the entries that it has left in a queue that has since grown', async () => {
  const stack = new Stack({ maxmemory: 16 * MIB, maxmemoryPolicy: 'allkeys-lfu' });
  const value = VALUE.slice(0, 800);
  const hot = names('hot:', 20);
  await write(stack, hot, value);
  let lost = 0;
  for (let step = 0; step < 450; step++) {
    const others = names(`other:${step}:`, STEP);
    await write(stack, others, value);
    if (step >= 150) await missesOf(stack, others);
    lost += await missesOf(stack, hot);
    // Each write leaves an entry, and the key returns to the same block.
    const rewrites = Array.from({ length: 8 }, (_, i) =>
      set(hot[step % hot.length] as string, value.slice(i % 2 ? 0 : 200)),
    );
    await stack.askAll(...rewrites);
  }
  expect(lost).toBe(0);
  checkQueues(stack);
});
