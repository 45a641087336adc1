/** `createSemanticCache`. clients.test.ts runs it with every kind of client. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { createSemanticCache, type SemanticCacheOptions } from 'ringshard/cache';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { ioredisAt, PATIENT, proxyTo } from '../../support/adapters.js';
import { useEmbeddedServer } from '../../support/embedded-server.js';
import { waitFor } from '../../support/wait.js';

const { server } = useEmbeddedServer({ shards: 2 });
beforeEach(() => server().reset());

const PLANE = { ...PATIENT, name: 'plane', dimensions: 2, metric: 'l2', distance: 1 } as const;
const scope = 'tenant';

const call = (command: string, ...args: string[]) =>
  server()
    .client()
    .call(command, ...args);
const keys = async (kind: string) => (await call('KEYS', `semantic:plane:${kind}*`)) as string[];

function open(options: Partial<SemanticCacheOptions> = {}, port = server().port) {
  const cache = createSemanticCache(ioredisAt(port), { ...PLANE, ...options });
  const at = (x: number, value: unknown, more = {}) => cache.cached([x, 0], { scope, ...more }, () => value);
  return { cache, at };
}

/** A load that has begun, and ends when the test says so. */
async function begin(start: (load: () => Promise<string>) => Promise<string>) {
  let end: ((value: string) => void) | undefined;
  const result = start(() => new Promise((resolve) => (end = resolve)));
  await waitFor(() => end !== undefined);
  return (value: string) => {
    end?.(value);
    return result;
  };
}

it("runs the guide's example", async () => {
  const guide = readFileSync(new URL('../../../docs/guide/semantic-cache.md', import.meta.url), 'utf8');
  const program = /```js\n(.*?)```/s.exec(guide)?.[1] as string;
  const env = { REDIS_URL: server().url };
  const output = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { env });
  expect(output).toEqual({ stdout: program.match(/(?<=\/\/ )answer \d\n/g)?.join(''), stderr: '' });
});

describe('a lookup', () => {
  it('returns the nearest answer within the distance', async () => {
    const { cache, at } = open();
    expect([await at(0, 'a'), await at(1.5, { b: 1 })]).toEqual(['a', { b: 1 }]);
    expect([await at(0.7, '-'), await at(0.8, '-'), await at(-1, '-')]).toEqual(['a', { b: 1 }, 'a']);
    expect([await at(-1.01, null), await at(-1.5, '-'), await at(0.5, 'c', { distance: 0.2 })]).toEqual([
      null,
      null,
      'c',
    ]);
    expect(await cache.find([4.5, 0], { scope })).toBeUndefined();
    expect(await cache.find([4.5, 0], { scope, distance: 9 })).toEqual({ value: { b: 1 }, distance: 9 });
    expect(cache.stats()).toMatchObject({ hits: 4, misses: 4, loads: 4, errors: 0 });
  });

  it.each([
    ['cosine', 0.4],
    ['ip', 0.7],
    ['l2', 0.65],
  ] as const)('measures by %s, also with the embedded client', async (metric, distance) => {
    const cache = createSemanticCache(server().client(), { ...PLANE, metric });
    await cache.cached(Float32Array.of(9, 1, 0).subarray(1), { scope }, () => 'a');
    const match = await cache.find(Float64Array.of(0.3, 0.4), { scope });
    expect(match).toEqual({ value: 'a', distance: expect.closeTo(distance, 5) });
  });

  it('keeps scopes, names and key prefixes apart', async () => {
    const scopes = [
      '',
      ' ',
      'a',
      'A',
      'a ',
      'a,b',
      'b',
      'a|b',
      '*',
      'a} | @scope:{b',
      '\0',
      '\ud800',
      '\ud801',
      '\ufffd',
    ];
    const prefixed = createSemanticCache(ioredisAt(server().port, { keyPrefix: 'app:' }), PLANE);
    const caches = [open().cache, open({ name: 'plane.2' }).cache, prefixed];
    const pairs = caches.flatMap((cache) => [...scopes, 'x'.repeat(100_000)].map((scope) => ({ cache, scope })));
    const answerAll = (x: number, base: number) =>
      Promise.all(pairs.map(({ cache, scope }, i) => cache.cached([x, 0], { scope }, () => base + i)));
    const own = pairs.map((_, i) => i);
    expect([await answerAll(0, 0), await answerAll(0.5, 100)]).toEqual([own, own]);
    await caches[0]?.clear('a');
    expect(await answerAll(0.5, 100)).toEqual(own.map((i) => (i === 2 ? 102 : i)));
  });

  it('counts as an access to both keys of the entry', async () => {
    const { at } = open();
    await at(0, 'a');
    const idleTimes = async () => Promise.all((await keys('')).map((key) => call('OBJECT', 'IDLETIME', key)));
    server().clock.advance('1h');
    expect((await idleTimes()).map((seconds) => Number(seconds) > 3000)).toEqual([true, true]);
    await at(0.5, '-');
    expect((await idleTimes()).map((seconds) => Number(seconds) > 3000)).toEqual([false, false]);
  });

  it('passes over an answer that is gone, and deletes its embedding', async () => {
    const { cache, at } = open();
    await Promise.all([at(0, 'near', { tags: ['t'] }), at(1.5, 'far')]);
    await cache.invalidate('t');
    expect([await at(0.6, '-'), (await keys('embedding')).length]).toEqual(['far', 1]);
  });

  it('passes over an answer that lacks a tag, and keeps it for others', async () => {
    const { at } = open();
    await at(0, 'plain');
    expect([await at(0.5, 'tagged', { tags: ['t'] }), await at(0.1, '-')]).toEqual(['tagged', 'plain']);
  });

  it('finds an answer behind any number that are gone or lack a tag', async () => {
    const { cache, at } = open({ distance: 0 });
    await Promise.all(Array.from({ length: 240 }, (_, x) => at(x, x, { tags: [x % 2 ? 'gone' : 'other'] })));
    await at(240, 'live', { tags: ['t'] });
    await cache.invalidate('gone');
    expect(await cache.find([0, 0], { scope, tags: ['t'], distance: 1e9 })).toMatchObject({ value: 'live' });
    expect(await keys('embedding')).toHaveLength(121);
  });

  it('replaces an evicted embedding', async () => {
    const { at } = open();
    await at(0, 'a');
    await call('DEL', ...(await keys('embedding')));
    expect([await at(0, '-'), await at(0.5, '-')]).toEqual(['a', 'a']);
  });

  it('takes a text that is not JSON for a miss', async () => {
    const onError = vi.fn();
    const { at } = open({ onError });
    await at(0, 'a');
    await call('APPEND', ...(await keys('answer')), '}');
    expect([await at(0.5, 'b'), onError.mock.calls]).toEqual(['b', [[expect.any(SyntaxError)]]]);
  });
});

describe('a load', () => {
  it('is shared by the callers of all caches that have an equal embedding', async () => {
    const [caches, load] = [[open().cache, open().cache], vi.fn(() => 'a')];
    const calls = caches.flatMap((cache) => Array.from({ length: 10 }, () => cache.cached([0, 0], { scope }, load)));
    expect([await Promise.all(calls), load.mock.calls.length]).toEqual([Array(20).fill('a'), 1]);
  });

  it('stores nothing if it throws or returns undefined', async () => {
    const { cache, at } = open();
    await expect(cache.cached([0, 0], { scope }, () => Promise.reject(new Error('busy')))).rejects.toThrow('busy');
    expect([await at(0, undefined), await keys('')]).toEqual([undefined, []]);
  });

  it('may take a minute, and its entry ends with the ttl', async () => {
    const { cache, at } = open();
    const end = await begin((load) => cache.cached([0, 0], { scope, ttl: '1h' }, load));
    server().clock.advance('1m');
    await end('a');
    server().clock.advance('50m');
    expect(await at(0.5, '-')).toBe('a');
    server().clock.advance('11m');
    expect([await keys(''), await at(0.5, 'b')]).toEqual([[], 'b']);
  });

  it.each(['clear', 'forget'])('is not stored after %s', async (method) => {
    const { cache, at } = open();
    const end = await begin((load) => cache.cached([0, 0], { scope }, load));
    await (method === 'clear' ? open().cache.clear(scope) : open().cache.forget([0, 0], { scope }));
    expect([await end('old'), await keys(''), await at(0, 'new')]).toEqual(['old', [], 'new']);
  });

  it("that is late does not shorten the life of its successor's entry", async () => {
    const { cache, at } = open();
    const end = await begin((load) => cache.cached([0, 0], { scope, lease: '1m', ttl: '5m' }, load));
    server().clock.advance('2m');
    await open().at(0, 'good', { ttl: '1h' });
    await end('late');
    server().clock.advance('30m');
    expect(await at(0.5, '-')).toBe('good');
  });
});

it('forgets and clears more entries than one search returns', async () => {
  const { cache, at } = open({ distance: 0 });
  await at(0, 'other', { scope: 'other' });
  await Promise.all(Array.from({ length: 220 }, (_, x) => at(x, x)));
  expect(await cache.forget([0, 0], { scope, distance: 109.5 ** 2 })).toBe(110);
  expect(await cache.find([0, 0], { scope, distance: 1e9 })).toEqual({ value: 110, distance: 110 ** 2 });
  await cache.clear(scope);
  expect([(await keys('')).length, await at(0, '-', { scope: 'other' })]).toEqual([2, 'other']);
});

describe('the index', () => {
  it.each([['FLUSHALL'], ['FT.DROPINDEX', 'semantic:plane']])('is created again after %s', async (name, ...args) => {
    const { cache, at } = open();
    await at(0, 'a');
    await call(name, ...args);
    expect([await at(0.5, 'b'), await at(0.4, '-')]).toEqual(Array(2).fill(name === 'FLUSHALL' ? 'b' : 'a'));
    expect(cache.stats().errors).toBe(0);
  });

  it('must have the same dimensions and metric', async () => {
    await open().at(0, 'a');
    const [wider, angular] = [open({ dimensions: 3 }).cache, open({ metric: 'cosine' }).cache];
    await expect(wider.cached([1, 2, 3], { scope }, () => 1)).rejects.toThrow('not made for 3 dimensions');
    await expect(angular.find([1, 2], { scope })).rejects.toThrow('the metric cosine: give this cache another name');
    expect(wider.stats()).toMatchObject({ isAvailable: true, loads: 0 });
  });

  it('needs database 0', async () => {
    await open().at(0, 'a');
    const cache = createSemanticCache(ioredisAt(server().port, { db: 1 }), PLANE);
    await expect(cache.cached([0, 0], { scope }, () => 1)).rejects.toThrow('only in database 0');
  });
});

it('refuses wrong arguments without asking the server', async () => {
  const connect = vi.fn();
  const create = (options: object) => createSemanticCache(connect, { ...PLANE, metric: 'cosine', ...options });
  for (const wrong of [{ name: 'a:b' }, { name: undefined }, { dimensions: 0 }, { metric: 'L1' }, { distance: -1 }])
    expect(() => create(wrong)).toThrow(`${Object.keys(wrong)} must`);
  const ask = (embedding: unknown, options = {}) => create({}).cached(embedding as [], { scope, ...options }, connect);
  for (const embedding of [undefined, 'ab', [1], [[1, 2]], [1, '2'], [1, Number.NaN], [1, 1e39], [0, 1e-60]])
    await expect(ask(embedding)).rejects.toThrow('embedding');
  for (const wrong of [{ scope: undefined }, { scope: 7 }, { distance: Number.NaN }, { ttl: 0 }])
    await expect(ask([1, 2], wrong)).rejects.toThrow(Object.keys(wrong)[0]);
  await expect(ask([1, 2], { signal: AbortSignal.abort(new Error('gone')) })).rejects.toThrow('gone');
  expect(connect).not.toHaveBeenCalled();
});

it('loads during an outage, and returns nothing that was cleared meanwhile', async () => {
  await open().at(0, 'old');
  const [link, onError] = [await proxyTo(server().port), vi.fn()];
  const { cache, at } = open({ timeout: 100, invalidationTimeout: 200, onError }, link.port);
  link.hold();
  expect([await at(0, 'a'), await at(0, 'b'), await cache.find([0, 0], { scope })]).toEqual(['a', 'b', undefined]);
  expect(cache.stats()).toMatchObject({ isAvailable: false, errors: 1, misses: 2 });
  await expect(cache.forget([0, 0], { scope: 'other' })).rejects.toThrow(/has not answered.*not be repeated/);
  await expect(cache.clear(scope)).rejects.toThrow('will be repeated');
  link.clear();
  await waitFor(() => cache.stats().isAvailable);
  expect(await open().at(0.5, 'new')).toBe('new');
});

it('needs only its own keys, and serves a user who may not write', async () => {
  const as = async (username: string, ...rules: string[]) => {
    await call('ACL', 'SETUSER', username, 'on', '>secret', '~semantic:plane:*', '+@all', ...rules);
    return createSemanticCache(ioredisAt(server().port, { username, password: 'secret' }), PLANE);
  };
  const [writer, reader] = [await as('writer'), await as('reader', '-@write')];
  await writer.cached([0, 0], { scope }, () => 'stored');
  const answers = [0.5, 5].map((x) => reader.cached([x, 0], { scope }, () => 'loaded'));
  expect([await Promise.all(answers), writer.stats().errors]).toEqual([['stored', 'loaded'], 0]);
  expect(reader.stats().isAvailable).toBe(true);
});
