/** `createCache` and `KeyvStore` with loads that fail, callers that name more tags, and a server that does not serve. */
import { Keyv } from 'keyv';
import { createCache, KeyvStore } from 'ringshard/cache';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { ioredisAt, keepLocally, PATIENT, proxyTo } from '../../support/adapters.js';
import { useEmbeddedServer } from '../../support/embedded-server.js';
import { sleep, waitFor } from '../../support/wait.js';

const { server } = useEmbeddedServer({ shards: 1, maxmemory: '8mb' });
beforeEach(() => server().reset());

const TAGGED = { tags: ['t'] };

describe('the waiters of a load', () => {
  const endings = {
    'returns undefined': () => undefined,
    throws: () => Promise.reject(new Error('down')),
    'is overtaken': () =>
      server()
        .client()
        .invalidate('t')
        .then(() => 1),
  };

  it.each(Object.entries(endings))('that %s do not queue up', async (_, end) => {
    const cache = createCache(ioredisAt(server().port), PATIENT);
    let [running, most] = [0, 0];
    const load = async () => {
      most = Math.max(most, ++running);
      await sleep(50);
      running--;
      return end();
    };
    await Promise.allSettled(Array.from({ length: 20 }, () => cache.cached('k', { ...TAGGED, lease: '1h' }, load)));
    expect(most).toBeGreaterThan(1);
    expect(cache.stats()).toMatchObject({ hits: 0, misses: 20, loadErrors: end === endings.throws ? 20 : 0 });
  });

  it('do not starve while other processes pass the lease on', async () => {
    const redis = ioredisAt(server().port);
    const passOn = () => redis.multi().del('k').call('CACHE.LEASE', 'k', 3_600_000).exec();
    await passOn();
    const load = vi.fn(() => 1);
    const waiting = createCache(redis, PATIENT).cached('k', {}, load);
    await waitFor(() => passOn().then(() => load.mock.calls.length === 1));
    expect(await waiting).toBe(1);
  });
});

describe('a caller that names more tags', () => {
  it('gets no value that lacks them', async () => {
    const redis = ioredisAt(server().port);
    const cache = createCache(redis, { ...PATIENT, local: true });
    const read = (value: string, ...tags: string[]) => cache.cached('k', { tags }, () => value);
    await read('old', 'a');
    await cache.invalidate('b');
    expect([await read('new', 'a', 'b'), await read('-', 'a', 'b'), await read('-', 'a')]).toEqual([
      'new',
      'new',
      'new',
    ]);
    await cache.invalidate('a', { stale: true });
    expect(await read('newer', 'a', 'c')).toBe('newer');

    const keyvWith = (...tags: string[]) => new Keyv(new KeyvStore(redis, { ...PATIENT, tags: () => tags }));
    await keyvWith('a').set('k', 1);
    expect([await keyvWith('a').get('k'), await keyvWith('a', 'b').get('k')]).toEqual([1, undefined]);
    expect(cache.stats().errors).toBe(0);
  });

  it.each([['users'], [42], [new Set(['users'])]] as never[][])('may give them as %o', async (tags) => {
    const redis = ioredisAt(server().port);
    const [cache, store] = [createCache(redis, PATIENT), new KeyvStore(redis, { ...PATIENT, tags: () => tags })];
    const read = async (value: string) => [await cache.cached('c', { tags }, () => value), await store.get('s')];
    for (const one of [store, cache]) {
      await redis.del('c');
      await Promise.all([read('old'), store.set('s', 'old')]);
      expect(await read('new')).toEqual(['old', 'old']);
      await one.invalidate(tags);
      expect(await read('new')).toEqual(['new', undefined]);
    }
  });
});

it.each(['hold', 'break'] as const)(
  'serves through an outage (%s), and returns nothing old after it',
  async (fault) => {
    const [link, onError] = [await proxyTo(server().port), vi.fn()];
    const direct = new Keyv(new KeyvStore(server().client(), PATIENT));
    await server()
      .client()
      .cached('k', TAGGED, () => 'old');
    for (const key of ['replaced', 'deleted', 'kept']) await direct.set(key, 'old');
    const [redis, options] = [ioredisAt(link.port), { timeout: 100, invalidationTimeout: 200, onError }];
    const [cache, keyv] = [createCache(redis, options), new Keyv(new KeyvStore(redis, options)).on('error', () => {})];
    await redis.ping();

    link[fault]();
    expect(await cache.cached('k', TAGGED, () => new Date(0))).toEqual(new Date(0));
    expect(cache.stats()).toMatchObject({ isAvailable: false, errors: 1, misses: 1 });
    await expect(cache.invalidate('other')).rejects.toThrow('the invalidation has failed');
    await expect(cache.invalidate('t')).rejects.toThrow('the invalidation has failed');
    expect([await keyv.set('late', 'old'), await keyv.set('replaced', 'new')]).toEqual([false, false]);
    expect([await keyv.get(['kept']), await keyv.has('kept'), await keyv.delete('deleted')]).toEqual([
      [undefined],
      false,
      false,
    ]);
    expect(onError).toHaveBeenCalledTimes(5);

    link.clear();
    await waitFor(async () => cache.stats().isAvailable && (await keyv.has('kept')));
    expect(await server().client().get('k')).toBeNull();
    expect(await direct.get(['late', 'replaced', 'deleted'])).toEqual([undefined, undefined, undefined]);
  },
);

it('loads what a full server cannot store, and leaves no stale value', async () => {
  const [redis, onError, large] = [ioredisAt(server().port), vi.fn(), 'x'.repeat(100_000)];
  const options = { ...PATIENT, onError };
  const [cache, keyv] = [createCache(redis, options), new Keyv(new KeyvStore(redis, options))];
  await Promise.all([cache.cached('k', TAGGED, () => 'old'), keyv.set('k', 'old')]);
  await cache.invalidate('t', { stale: true });
  let keys = 0;
  for (const value of [large, 'x'.repeat(1000), ''])
    while (await redis.call('CACHE.SET', `filler${keys++}`, value, 'TAGS', 'f').catch(() => false));
  for (const one of [cache, server().client()]) expect(await one.cached('missing', TAGGED, () => large)).toBe(large);
  expect(String(onError.mock.lastCall)).toMatch(/OOM/);
  expect(await cache.cached('k', TAGGED, () => large)).toBe('old');
  await waitFor(async () => (await cache.cached('k', TAGGED, () => large)) === large);
  await expect(keyv.set('k', large)).rejects.toThrow('OOM');
  expect(await keyv.get('k')).toBe('old');
});

it('gets fresh values from a server that it may only read, and loads the others', async () => {
  const client = server().client();
  await client.call('ACL', 'SETUSER', 'reader', 'on', '>secret', '~*', '+@all', '-@write');
  await Promise.all([client.cached('fresh', {}, () => 'old'), client.cached('stale', TAGGED, () => 'old')]);
  await client.invalidate('t', { stale: true });
  const cache = createCache(ioredisAt(server().port, { username: 'reader', password: 'secret' }), PATIENT);
  const values = ['fresh', 'stale', 'missing'].map((key) => cache.cached(key, {}, () => 'new'));
  expect(await Promise.all(values)).toEqual(['old', 'new', 'new']);
  await expect(cache.invalidate('t')).rejects.toThrow('NOPERM');
});

it('returns a value that cannot be stored, and leaves neither a lease nor a stale value', async () => {
  const [client, onError, row] = [server().client(), vi.fn(), { save() {} }];
  const cache = createCache(client, { ...PATIENT, onError });
  expect(await cache.cached('k', TAGGED, () => row)).toBe(row);
  expect([await client.exists('k'), onError.mock.calls]).toEqual([0, [[expect.any(Error)]]]);
  await cache.cached('k', TAGGED, () => 'old');
  await cache.invalidate('t', { stale: true });
  await waitFor(async () => (await cache.cached('k', { ...TAGGED, lease: '1h' }, () => row)) === row);
});

it.each([false, true])('loads in place of a stored text that is no JSON (local: %s)', async (local) => {
  const [redis, onError] = [ioredisAt(server().port), vi.fn()];
  const cache = createCache(redis, { ...PATIENT, local });
  if (local) await keepLocally(cache, 'other', {}, 1);
  await redis.set('k', '<html>');
  for (const value of [1, 2, 3]) expect(await cache.cached('k', { onError }, () => value)).toBe(value);
  expect([await redis.get('k'), onError.mock.calls]).toEqual(['<html>', Array(3).fill([expect.any(SyntaxError)])]);
});

it.each(['throws', 'rejects'])("survives a call's onError that %s", async (how) => {
  const [client, heard, failure] = [server().client(), vi.fn(), new Error('no logger')];
  const onError = () => {
    if (how === 'throws') throw failure;
    return Promise.reject(failure);
  };
  const closed = ioredisAt(server().port);
  await closed.quit();
  expect(await createCache(closed, PATIENT).cached('k', { onError }, () => 1)).toBe(1);
  await client.call('CACHE.SET', 'k', 1, 'OUTDATED');
  await createCache(client, { ...PATIENT, onError: heard }).cached('k', { onError }, () => Promise.reject('down'));
  await expect.poll(() => heard.mock.calls).toEqual([[failure]]);
});

it('rejects what is wrong with the call', async () => {
  const cache = createCache(server().client(), PATIENT);
  await server().client().call('LPUSH', 'list', 1);
  await expect(cache.cached('list', {}, () => 1)).rejects.toThrow('WRONGTYPE');
  await expect(cache.cached('k', { tags: ['x'.repeat(1001)] }, () => 1)).rejects.toThrow(/^ERR/);
  await expect(cache.invalidate(undefined as never)).rejects.toThrow(TypeError);
  await expect(createCache({} as never).cached('k', {}, () => 1)).rejects.toThrow('expected a Redis client');
  for (const options of [{ timeout: 0 }, { invalidationTimeout: 'soon' }, { local: { maxBytes: 0 } }])
    expect(() => createCache(server().client(), options)).toThrow(RangeError);
});
