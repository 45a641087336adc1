/** The hot-key table must not overcount, must find hot keys, and must forget keys that have cooled. */
import { expect, it } from 'vitest';
import { parseReply } from '../../../src/acceptor/internal/parse-reply.js';
import { Random } from '../../support/random.js';
import { Stack } from '../../support/stack.js';

interface Hot {
  readonly key: string;
  readonly length: number;
  readonly db: number;
  readonly rate: number;
  readonly writes: number;
  readonly share: number;
}

interface Report {
  readonly rate: number;
  readonly every: number;
  readonly keys: readonly Hot[];
}

async function hotKeys(stack: Stack): Promise<Report> {
  const reply = Buffer.from(await stack.ask('HOTKEYS', 'COUNT', 100), 'latin1');
  const [, rate, , every, , rows] = parseReply(reply) as [0, Buffer, 0, number, 0, unknown[][]];
  const keys = rows.map(([, key, , length, , db, , perSecond, , writes, , share]) => ({
    key: String(key),
    length: Number(length),
    db: Number(db),
    rate: Number(perSecond),
    writes: Number(writes),
    share: Number(share),
  }));
  return { rate: Number(rate), every, keys };
}

/** The same command `times` times, in pipelines. */
async function repeat(stack: Stack, times: number, ...words: (string | number)[]): Promise<void> {
  for (let left = times; left > 0; left -= 500) {
    await stack.askAll(...Array.from({ length: Math.min(left, 500) }, () => words));
  }
}

it('counts exactly under light load, including misses and writes', async () => {
  const stack = new Stack();
  await repeat(stack, 60, 'GET', 'page');
  await repeat(stack, 30, 'INCR', 'visits');
  await repeat(stack, 10, 'MGET', 'page', 'visits');
  await stack.line('SELECT 3');
  await repeat(stack, 20, 'GET', 'page');
  stack.clock.advance(5000);
  const { rate, every, keys } = await hotKeys(stack);
  expect({ rate, every }).toEqual({ rate: 26, every: 1 });
  expect(keys).toEqual([
    { key: 'page', length: 4, db: 0, rate: 14, writes: 0, share: 0.5385 },
    { key: 'visits', length: 6, db: 0, rate: 8, writes: 6, share: 0.3077 },
    { key: 'page', length: 4, db: 3, rate: 4, writes: 0, share: 0.1538 },
  ]);
});

it.each([1, 3])('finds hot keys among many without overcounting: %i shard(s)', async (shards) => {
  const stack = new Stack({ shards });
  const random = new Random(11);
  const asked = new Map<string, number>();
  const total = 60_000;
  for (let i = 0; i < total; i += 500) {
    const batch = Array.from({ length: 500 }, () => {
      const key = random.below(10) < 2 ? `hot${random.below(4)}` : `cold${random.below(20_000)}`;
      asked.set(key, (asked.get(key) ?? 0) + 1);
      return ['GET', key];
    });
    await stack.askAll(...batch);
  }
  stack.clock.advance(1000);
  const { rate, every, keys } = await hotKeys(stack);
  expect(every).toBeGreaterThan(1);
  // All accesses happened within one second. Allow for sampling error.
  expect(Math.abs(rate - total)).toBeLessThan(total * 0.05);
  expect(
    keys
      .map(({ key }) => key)
      .slice(0, 4)
      .sort(),
  ).toEqual(['hot0', 'hot1', 'hot2', 'hot3']);
  for (const { key, rate: told } of keys.slice(0, 4)) {
    const is = asked.get(key) as number;
    expect(told, key).toBeGreaterThan(is * 0.6);
    expect(told, key).toBeLessThan(is * 1.25);
  }
  // Keys sampled by chance are not reported as hot.
  for (const { key, rate: told } of keys.slice(4)) expect(told, key).toBeLessThan(total * 0.01);
});

it('halves counts every ten seconds, even across clock jumps', async () => {
  const stack = new Stack();
  await repeat(stack, 900, 'GET', 'yesterday');
  stack.clock.advance(9999);
  const [before] = (await hotKeys(stack)).keys;
  expect(before?.rate).toBeCloseTo(90, 0);
  stack.clock.advance(10_001);
  const [halved] = (await hotKeys(stack)).keys;
  // A quarter of the accesses, for a time window of 7.5 s: both were halved twice.
  expect(halved?.rate).toBeCloseTo(225 / 7.5, 0);
  stack.clock.advance(-60_000);
  expect((await hotKeys(stack)).keys).toHaveLength(1);
  stack.clock.advance(3_600_000);
  expect(await hotKeys(stack)).toMatchObject({ rate: 0, keys: [] });
});

it('reports the prefix of long keys, and distinguishes them', async () => {
  const stack = new Stack();
  const [a, b] = [`${'x'.repeat(200)}a`, `${'x'.repeat(200)}b`];
  await repeat(stack, 8, 'SET', a, 1);
  await repeat(stack, 4, 'SET', b, 1);
  stack.clock.advance(1000);
  const { keys } = await hotKeys(stack);
  expect(keys).toMatchObject([
    { key: 'x'.repeat(128), length: 201, rate: 8, writes: 8 },
    { key: 'x'.repeat(128), length: 201, rate: 4, writes: 4 },
  ]);
});

it('samples about a thousand commands per second at any load', async () => {
  const stack = new Stack();
  await repeat(stack, 40_000, 'GET', 'a');
  const { every } = await hotKeys(stack);
  expect(every).toBeGreaterThan(2);
  // The sampling rate rises again when the load drops.
  for (let second = 0; second < 12; second++) {
    stack.clock.advance(1000);
    await repeat(stack, 20, 'GET', 'a');
  }
  expect((await hotKeys(stack)).every).toBeLessThan(every);
});

it('rejects invalid arguments', async () => {
  const stack = new Stack();
  for (const words of [['COUNT'], ['COUNT', '0'], ['COUNT', 'x'], ['LIMIT', '3']]) {
    expect(await stack.ask('HOTKEYS', ...words)).toMatch(/^-ERR (syntax error|wrong number|unknown subcommand)/);
  }
});
