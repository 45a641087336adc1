/** The cache object beyond `cached`: its other methods, serializers, a loader's options, and its events. */
import { subscribe, tracingChannel, unsubscribe } from 'node:diagnostics_channel';
import { createClientPool } from 'redis';
import {
  type Cache,
  type CacheEvent,
  type CacheOptions,
  createCache,
  createSemanticCache,
  typedSerializer,
  withOptions,
} from 'ringshard/cache';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { HOST, ioredisAt, keepLocally, PATIENT, proxyTo } from '../../support/adapters.js';
import { useEmbeddedServer } from '../../support/embedded-server.js';
import { sleep, waitFor } from '../../support/wait.js';

const { server } = useEmbeddedServer({ shards: 2 });
beforeEach(() => server().reset());

const cacheWith = (options: CacheOptions = {}) => createCache(ioredisAt(server().port), { ...PATIENT, ...options });
const tagsOf = async (key: string) => (await server().client().call<string[]>('CACHE.TAGS', key)).sort();

describe.each([false, true])('get, set and delete (local: %s)', (local) => {
  it('share their values with cached', async () => {
    const cache = cacheWith({ local });
    expect([await cache.get('k'), await cache.delete('k')]).toEqual([undefined, false]);
    expect(await cache.set('k', { n: 1 }, { ttl: '1m', stale: '1h', tags: ['t'] })).toBe(true);
    expect([await cache.get('k', { tags: ['t'] }), await cache.cached('k', {}, () => 2)]).toEqual([{ n: 1 }, { n: 1 }]);
    expect(await cache.get('k', { tags: ['other'] })).toBeUndefined();
    server().clock.advance('2m');
    expect([await cache.get('k'), await cache.delete('k')]).toEqual([undefined, true]);
    expect([await cache.set('k', null), await cache.get('k')]).toEqual([true, null]);
    expect(cache.stats()).toMatchObject({ hits: 3, misses: 3, loads: 0, errors: 0 });
  });

  it('take effect in the order of their calls', async () => {
    const cache = cacheWith({ local });
    if (local) await keepLocally(cache, 'k', {}, 0);
    for (let i = 0; i < 300; i++) {
      const results = await Promise.all([cache.set('k', i), cache.get('k')]);
      results.push(await cache.get('k'), await cache.delete('k'), await cache.get('k'));
      expect(results).toEqual([true, i, i, true, undefined]);
    }
  });

  it.each(['set', 'delete'] as const)('%s keeps a load that has begun from being stored', async (method) => {
    const cache = cacheWith({ local });
    expect(await cache.cached('k', {}, () => cache[method]('k', 'new').then(() => 'old'))).toBe('old');
    expect(await cache.get('k')).toBe(method === 'set' ? 'new' : undefined);
  });

  it('keep the old value and reject if the new one is refused', async () => {
    const cache = cacheWith({ local, onError: () => {} });
    const refusedAt = (command: string) => () => {
      server().faults.failNext('OOM command not allowed', { command });
      return cache.set('k', 'new', { tags: ['that the old value lacks'] });
    };
    const failing = [
      () => cache.set('k', { save() {} }),
      refusedAt('cache.lease'),
      refusedAt('cache.set'),
      () => cache.set('k', 'new', { tags: ['x'.repeat(1001)] }),
    ];
    await cache.set('k', 'old');
    for (const set of failing) {
      await expect(set()).rejects.toThrow();
      expect(await cache.get('k')).toBe('old');
    }
    expect([await cache.set('k', undefined), await cache.get('k')]).toEqual([false, undefined]);
    await expect(cache.set('k', 1, { EX: 5 } as never)).rejects.toThrow('but got { EX }');
    await expect(cache.set('k', 1, { stale: '1h' })).rejects.toThrow('stale needs a ttl');
  });

  it('do not resolve while other caches can read the old value', async () => {
    const cache = cacheWith({ local, invalidationTimeout: 300 });
    await cache.set('k', 'old');
    for (const command of ['cache.set', 'unlink']) server().faults.failNext('READONLY no', { command, times: 1000 });
    await expect(cache.set('k', 'new')).rejects.toThrow('the invalidation has failed');
  });
});

describe('a set that is overtaken', () => {
  const changes: [string, (cache: Cache) => Promise<unknown>, string | null][] = [
    ['set', (cache) => cache.set('k', 'new'), '"new"'],
    ['delete', (cache) => cache.delete('k'), null],
    ['invalidation', (cache) => cache.invalidate('t'), null],
    ['stale mark', (cache) => cache.invalidate('t', { stale: true }), null],
  ];

  it.each(changes)('has no effect if it fails, and lands after a later %s', async (_, change, expected) => {
    const client = server().client();
    let late: string[] = [];
    const call = async (...words: string[]): Promise<unknown> => {
      if (words.includes('"old"')) late = words;
      // The removal after the failure gets lost, so it cannot be what voids the write.
      else return words[0] === 'UNLINK' ? 0 : client.call(...words);
      throw new Error('CLUSTERDOWN the outcome is unknown');
    };
    expect(await createCache({ call }, PATIENT).set('k', 'old', { tags: ['t'] })).toBe(false);
    await change(cacheWith());
    await client.call(...late);
    expect(await client.call('GET', 'k')).toBe(expected);
  });

  it.each(changes)('gives way to the %s that is called next', async (_, change, expected) => {
    const cache = cacheWith();
    // The first round begins before the cache has its client.
    for (let round = 0; round < 2; round++) {
      await Promise.all([cache.set('k', 'old', { tags: ['t'] }), change(cache)]);
      expect(await server().client().call('GET', 'k')).toBe(expected);
    }
  });
});

it('sets values through a pool, whose commands overtake each other', async () => {
  const pool = createClientPool({ socket: { host: HOST, port: server().port } }, { minimum: 5, maximum: 5 });
  await pool.connect();
  onTestFinished(() => pool.destroy());
  const cache = createCache(pool, PATIENT);
  expect(await Promise.all(Array.from({ length: 200 }, (_, i) => cache.set(`k${i}`, i)))).not.toContain(false);
});

describe('typedSerializer', () => {
  const typed = { serializer: typedSerializer };

  it.each([false, true])('returns what the loader did, from a miss and from hits (local: %s)', async (local) => {
    const make = () => ({
      at: new Date(7),
      id: 2n ** 70n,
      map: new Map([[1, new Set(['a'])]]),
      bytes: Buffer.from('ab'),
      none: undefined,
      empty: Buffer.alloc(0),
    });
    const cache = cacheWith({ ...typed, local });
    expect(await cache.cached('k', {}, make)).toStrictEqual(make());
    if (local) await keepLocally(cache, 'k', {}, 1);
    (await cache.cached('k', {}, make)).map.clear();
    expect([await cache.get('k'), cache.stats().loads]).toStrictEqual([make(), 1]);
    expect(await server().client().call('STRLEN', 'k')).toBeLessThan(250);
  });

  it.each([
    ['non-POJO', new (class Row {})()],
    ['subclass of Array', { rows: new (class Rows extends Array {})() }],
  ])('returns a %s as it is, and says why it is not stored', async (text, row) => {
    const onError = vi.fn();
    const cache = cacheWith({ ...typed, onError });
    expect(await cache.cached('k', {}, () => row)).toBe(row);
    expect([await server().client().exists('k'), String(onError.mock.calls)]).toEqual([
      0,
      expect.stringContaining(text),
    ]);
  });

  it('replaces JSON with one load, and neither format is misread as the other', async () => {
    const [plain, cache] = [cacheWith({ serializer: JSON }), cacheWith(typed)];
    await plain.set('k', [{ a: 1 }, 2]);
    const values = await Promise.all(Array.from({ length: 20 }, () => cache.cached('k', {}, () => new Date(1))));
    expect([values, cache.stats().loads]).toEqual([Array(20).fill(new Date(1)), 1]);
    expect([await cache.get('k'), await plain.get('k')]).toEqual([new Date(1), undefined]);
  });

  it('serves the semantic cache too', async () => {
    const options = { ...PATIENT, name: 'n', dimensions: 1, metric: 'l2', distance: 1 } as const;
    const [plain, cache] = [{}, typed].map((more) => createSemanticCache(server().client(), { ...options, ...more }));
    await plain?.cached([0], { scope: '' }, () => 'json');
    for (const x of [0.5, 0.4, 0.1])
      expect(await cache?.cached([x], { scope: '' }, () => new Date(1))).toEqual(new Date(1));
    expect(cache?.stats().loads).toBe(1);
  });
});

it('refuses what is no serializer, and stores nothing that its serializer cannot read', async () => {
  expect(() => cacheWith({ serializer: {} as never })).toThrow('stringify and parse');
  const broken = [
    { stringify: () => Buffer.from('1') as never, parse: Number },
    { stringify: String, parse: JSON.parse },
  ];
  for (const serializer of broken) {
    const cache = cacheWith({ serializer });
    expect([
      await cache.cached('k', {}, () => 'text'),
      await server().client().exists('k'),
      cache.stats().errors,
    ]).toEqual(['text', 0, 1]);
  }
});

describe("a loader's options", () => {
  it('give the time to live, also with the embedded client', async () => {
    server().clock.freeze();
    const client = server().client();
    for (const [key, cache] of Object.entries({ shared: cacheWith(), embedded: client })) {
      expect(await cache.cached(key, { ttl: '1h', stale: '1s' }, async () => withOptions('token', { ttl: '1m' }))).toBe(
        'token',
      );
      expect(await client.call('PTTL', key)).toBe(61_000);
    }
  });

  it.each([0, -5, '0s'])('store nothing with a ttl of %s', async (ttl) => {
    expect(await cacheWith().cached('k', {}, () => withOptions(1, { ttl }))).toBe(1);
    expect(await server().client().exists('k')).toBe(0);
  });

  it('reject the call if they are wrong, and leave no lease', async () => {
    await expect(cacheWith().cached('k', {}, () => withOptions(1, { ttl: 'soon' }))).rejects.toThrow(RangeError);
    expect(await server().client().exists('k')).toBe(0);
  });

  it('add tags, at the cost of a second load only while they are new', async () => {
    const [cache, other] = [cacheWith(), cacheWith()];
    const read = (one = cache) =>
      one.cached('k', { tags: ['named'] }, () => withOptions(1, { tags: ['b', 'a', 'named'] }));
    await Promise.all([read(), read(), read()]);
    expect([cache.stats().loads, await tagsOf('k')]).toEqual([2, ['a', 'b', 'named']]);
    await cache.invalidate('a');
    await read();
    await cache.invalidate('b', { stale: true });
    await read(other);
    await waitFor(async () => (await other.get('k')) === 1);
    expect([cache.stats().loads, other.stats().loads, await tagsOf('k')]).toEqual([3, 1, ['a', 'b', 'named']]);
  });

  it.each([1, 2])('never store a value whose added tag was invalidated during load %i', async (overtaken) => {
    const cache = cacheWith();
    let [price, loads] = ['old', 0];
    const load = async () => {
      const read = price;
      if (++loads === overtaken) {
        price = 'new';
        await server().client().invalidate('price');
      }
      return withOptions(read, { tags: ['price'] });
    };
    await cache.cached('k', {}, load);
    expect([await cache.get('k'), cache.stats().errors]).toEqual([overtaken === 1 ? 'new' : undefined, 0]);
  });

  it.each([
    ['new tags', (load: number) => [`t${load}`], 2],
    ['too many tags', () => Array.from({ length: 251 }, (_, i) => `t${i}`), 1],
  ])('are reported if each load has %s', async (text, tags, expected) => {
    const [cache, onError] = [cacheWith(), vi.fn()];
    let loads = 0;
    expect(await cache.cached('k', { onError }, () => withOptions(++loads, { tags: tags(loads) }))).toBe(expected);
    expect([await server().client().exists('k'), String(onError.mock.calls)]).toEqual([
      0,
      expect.stringContaining(text),
    ]);
  });
});

it('reports a load that outlasts its lease, but not one that is overtaken', async () => {
  const onError = vi.fn();
  const cache = cacheWith({ onError });
  await cache.cached('k', { lease: '1h' }, () => cache.delete('k'));
  expect(await cache.cached('report', { lease: 20 }, () => sleep(60).then(() => 1))).toBe(1);
  expect(onError.mock.calls.map(String)).toEqual([expect.stringMatching(/report was not stored.*lease from 20 ms/)]);
});

describe('the diagnostics channels', () => {
  it('trace each call and load', async () => {
    const ended: string[] = [];
    const asyncEnd = ({ operation, key, tags, outcome, error }: CacheEvent & { error?: unknown }) =>
      void ended.push([operation, key, ...tags, outcome, error].filter(Boolean).join(' '));
    const cache = cacheWith({ local: true });
    await keepLocally(cache, 'kept', {}, 1);
    tracingChannel('ringshard:cache').subscribe({ asyncEnd } as never);
    onTestFinished(() => tracingChannel('ringshard:cache').unsubscribe({ asyncEnd } as never));
    await cache.cached('k', { tags: ['t'] }, () => 1);
    await cache.get('k');
    await cache.invalidate('t', { stale: true });
    await cache.cached('k', {}, () => sleep(20));
    await waitFor(() => ended.includes('refresh k'));
    await cache.cached('bad', {}, () => Promise.reject('failed')).catch(() => {});
    await cache.set('k', 1);
    await cache.delete('k');
    expect(ended).toEqual([
      'load k t',
      'cached k t miss',
      'get k hit',
      'invalidate t',
      'cached k stale',
      'refresh k',
      'load bad failed',
      'cached bad miss failed',
      'set k',
      'delete k',
    ]);
    await waitFor(async () => (await cache.get('kept')) === 1 && ended.at(-1) === 'get kept local');
  });

  it('tell of errors and outages', async () => {
    const [onError, onOutage] = [vi.fn(), vi.fn()];
    for (const [name, listener] of Object.entries({ error: onError, outage: onOutage })) {
      subscribe(`ringshard:cache:${name}`, listener);
      onTestFinished(() => void unsubscribe(`ringshard:cache:${name}`, listener));
    }
    const link = await proxyTo(server().port);
    const cache = createCache(ioredisAt(link.port), { ...PATIENT, timeout: 200 });
    link.hold();
    await cache.get('k');
    link.clear();
    await waitFor(() => cache.stats().isAvailable);
    const error = expect.objectContaining({ message: expect.stringContaining('has not answered') });
    expect(onError.mock.calls.map(([message]) => message)).toEqual([{ error }]);
    expect(onOutage.mock.calls.map(([message]) => message)).toEqual([
      { isAvailable: false, error },
      { isAvailable: true },
    ]);
  });
});
