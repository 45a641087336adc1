/** The local cache of `createCache` on one node. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { createClient } from 'redis';
import { type CacheOptions, createCache, KeyvStore } from 'ringshard/cache';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { CLIENTS, HOST, ioredisAt, keepLocally, PATIENT, proxyTo } from '../../support/adapters.js';
import { useEmbeddedServer } from '../../support/embedded-server.js';
import { useTls } from '../../support/tls.js';
import { sleep, waitFor } from '../../support/wait.js';

const { server } = useEmbeddedServer({ shards: 2 });
const tls = useTls();
beforeEach(() => server().reset());

const TAGGED = { tags: ['t'] };
const LOCAL = { ...PATIENT, local: { maxAge: '1h' } };
const cacheAt = (port = server().port, options: CacheOptions = {}) =>
  createCache(ioredisAt(port), { ...LOCAL, ...options });

it('gives each caller a value of its own', async () => {
  const [cache, text] = [cacheAt(), '{"list":[{"n":1},null],"__proto__":{"a":[]}}'];
  await keepLocally(cache, 'k', {}, JSON.parse(text));
  const read = () => cache.cached('k', {}, () => ({ list: [{ n: 0 }] }));
  Object.assign((await read()).list[0] as object, { n: 2 });
  expect(JSON.stringify(await read())).toBe(text);
  expect(cache.stats()).toMatchObject({ loads: 1, misses: 1, localKeys: 1, errors: 0 });
});

it.each(['CACHE.INVALIDATE t', 'CACHE.STALE t', 'DEL kö', 'SET kö 2', 'FLUSHALL', 'SWAPDB 0 1'])(
  'drops a value after %s',
  async (line) => {
    const cache = cacheAt();
    await keepLocally(cache, 'kö', TAGGED, 1);
    await server()
      .client()
      .call(...line.split(' '));
    await waitFor(() => cache.stats().localKeys === 0);
  },
);

it("sees the process's own invalidation before the server's message, also of a tag that it does not name", async () => {
  const link = await proxyTo(server().port);
  const cache = cacheAt(link.port);
  await server()
    .client()
    .cached('k', TAGGED, () => 'old');
  await keepLocally(cache, 'k', {}, '-');
  await keepLocally(cache, 'other', {}, 1);
  link.hold();
  await new KeyvStore(server().client(), PATIENT).invalidate('t');
  const value = cache.cached('k', {}, () => 'new');
  expect(cache.stats().localKeys).toBe(1);
  link.clear();
  expect(await value).toBe('new');
});

it("keeps nothing that was read during the process's own invalidation", async () => {
  const link = await proxyTo(server().port);
  const cache = cacheAt(link.port);
  await keepLocally(cache, 'other', {}, 1);
  await server()
    .client()
    .cached('k', TAGGED, () => 'old');
  link.hold();
  const value = cache.cached('k', TAGGED, () => '-');
  await sleep(0);
  await createCache({ call: async () => 'OK' }).invalidate('t');
  link.clear();
  expect([await value, cache.stats().localKeys]).toEqual(['old', 1]);
});

it('keeps values while other tags are being invalidated', async () => {
  const call = () => new Promise<void>((resolve) => onTestFinished(() => resolve()));
  void createCache({ call }, { timeout: '1h' }).invalidate('other');
  await keepLocally(cacheAt(), 'k', TAGGED, 1);
});

it('has no value for a caller that names more tags', async () => {
  const cache = cacheAt();
  await keepLocally(cache, 'k', TAGGED, 'old');
  expect(await cache.cached('k', { tags: ['t', 'u'] }, () => 'new')).toBe('new');
});

it.each([
  [{ ttl: 100, stale: '1h' }, '1h'],
  [{}, 100],
])('asks the server again after %o, with a maxAge of %s', async (options, maxAge) => {
  server().clock.freeze();
  const cache = cacheAt(server().port, { local: { maxAge } });
  await keepLocally(cache, 'k', options, 1);
  await sleep(110);
  const { localHits } = cache.stats();
  await cache.cached('k', options, () => 2);
  expect(cache.stats()).toMatchObject({ localHits, loads: 1 });
});

it('returns nothing a second after its last sign of life', async () => {
  const link = await proxyTo(server().port);
  const cache = cacheAt(link.port);
  await keepLocally(cache, 'k', TAGGED, 'old');
  link.hold();
  await server().client().invalidate('t');
  await sleep(1010);
  const value = cache.cached('k', TAGGED, () => 'new');
  link.clear();
  expect(await value).toBe('new');
});

it.each(['hold', 'break'] as const)('is dropped with its connection (%s), and comes back', async (fault) => {
  const link = await proxyTo(server().port);
  const cache = cacheAt(link.port, { timeout: 500 });
  await keepLocally(cache, 'k', TAGGED, 'old');
  link[fault]();
  await server().client().invalidate('t');
  await waitFor(() => cache.stats().localKeys === 0);
  link.clear();
  await keepLocally(cache, 'k', TAGGED, 'new');
  expect(await cache.cached('k', TAGGED, () => 'new')).toBe('new');
});

it("begins although its client's connection breaks during the handshake", async () => {
  const link = await proxyTo(server().port);
  link.hold();
  const client = ioredisAt(link.port);
  await once(client, 'connect');
  const cache = createCache(client, LOCAL);
  const sent = vi.spyOn(client, 'sendCommand');
  const read = cache.cached('k', {}, () => 1);
  await waitFor(() => sent.mock.calls.some(([{ name, args }]) => `${name} ${args}`.toUpperCase() === 'CLIENT INFO'));
  link.reset();
  link.clear();
  await read;
  await keepLocally(cache, 'k', {}, 1);
});

it('stays within its size', async () => {
  const cache = cacheAt(server().port, { local: { maxBytes: 10_000 } });
  for (let i = 0; i < 20; i++) await keepLocally(cache, `k${i}`, TAGGED, 'x'.repeat(2000));
  for (let i = 0; i < 3; i++) await cache.cached('large', TAGGED, () => 'x'.repeat(10_000));
  expect(cache.stats().localKeys).toBe(4);
  await cache.invalidate('t');
  expect(cache.stats()).toMatchObject({ localKeys: 0, localBytes: 0 });
});

describe.each(Object.entries(CLIENTS))('with %s', (_, open) => {
  it('follows its client to another database', async () => {
    const redis = await open(server().port);
    const cache = createCache(redis, LOCAL);
    await keepLocally(cache, 'k', {}, 0);
    await redis.select(1);
    expect(await cache.get('k')).toBeUndefined();
    await keepLocally(cache, 'k', {}, 1);
    expect(await cache.get('k')).toBe(1);
  });

  it('notices a change of the database while it connects', async () => {
    const redis = await open(server().port);
    await redis.set('k', '0');
    const cache = createCache(redis, LOCAL);
    const first = cache.get('k');
    for (let i = 0; i < 50; i++) await Promise.resolve();
    await Promise.all([first, redis.select(1)]);
    await keepLocally(cache, 'other', {}, 1);
    expect(await cache.get('k')).toBeUndefined();
  });
});

it.each(['set', 'delete'] as const)("sees the process's own %s before the server's message", async (method) => {
  const link = await proxyTo(server().port);
  const cache = cacheAt(link.port);
  await keepLocally(cache, 'k', {}, 'old');
  link.hold();
  await createCache(server().client(), PATIENT)[method]('k', 'new');
  const value = cache.get('k');
  link.clear();
  expect(await value).toBe(method === 'set' ? 'new' : undefined);
});

describe('in a test', () => {
  const changes = {
    'clock.advance': () => server().clock.advance('20m'),
    'clock.set': () => server().clock.set(server().clock.now() + 1_200_000),
    'fake timers that the clock follows': () => vi.setSystemTime(Date.now() + 1_200_000),
    reset: () => server().reset(),
  };

  it.each(Object.entries(changes))('follows %s at once', async (name, change) => {
    if (name.startsWith('fake')) {
      vi.useFakeTimers({ toFake: ['Date'] });
      onTestFinished(() => void vi.useRealTimers());
      server().clock.follow();
    }
    const link = await proxyTo(server().port);
    const cache = cacheAt(link.port);
    await keepLocally(cache, 'k', { ttl: '10m', stale: '1h' }, 'old');
    link.hold();
    const changed = change();
    if (name === 'reset') await changed;
    const value = cache.get('k');
    link.clear();
    expect(await value).toBeUndefined();
  });
});

it('returns nothing after a suspend of the machine, which only the wall clock shows', async () => {
  const program = `
    const now = Date.now; let leadMs = 0; Date.now = () => now() + leadMs;
    const redis = new (require('ioredis').Redis)(${server().port});
    const cache = require('ringshard/cache').createCache(redis, { local: true, timeout: '1m' });
    (async () => {
      while (cache.stats().localHits === 0) await cache.cached('k', {}, () => 1);
      leadMs = 5000;
      await cache.get('k');
      console.log(cache.stats().localHits);
      redis.disconnect();
    })();`;
  expect((await promisify(execFile)(process.execPath, ['-e', program])).stdout).toBe('1\n');
});

it('ends with its client', async () => {
  const redis = ioredisAt(server().port);
  await keepLocally(createCache(redis, LOCAL), 'k', {}, 0);
  redis.disconnect();
  await once(redis, 'end');
  await waitFor(
    async () => !(await server().client().call<string>('CLIENT', 'LIST')).includes('ringshard-local-cache'),
  );
});

it('connects as its client does: with TLS or a Unix socket, a password and a database', async () => {
  const [path, ca, password] = [tls.world().path('socket'), tls.world().authority.cert, 'secret'];
  const { port } = await tls.start({ port: 0, unixsocket: path, requirepass: password });
  const credentialsProvider = { type: 'async-credentials-provider', credentials: async () => ({ password }) } as const;
  const ofNodeRedis = [
    createClient({ url: `rediss://:${password}@${HOST}:${port}/2`, socket: { tls: true, ca } }),
    createClient({ socket: { path, tls: false }, credentialsProvider }),
  ].map((client) => {
    onTestFinished(() => client.destroy());
    return client.on('error', () => {}).connect();
  });
  for (const client of [
    ioredisAt(port, { tls: { ca }, password, db: 1 }),
    ioredisAt(port, { path, password }),
    ...ofNodeRedis,
  ])
    await keepLocally(createCache(client, LOCAL), 'k', {}, 1);
});

it('says once that it cannot imitate a client, and reads from the server', async () => {
  const onError = vi.fn();
  const cache = createCache(server().client(), { ...LOCAL, onError });
  for (const value of [1, 2, 3]) expect(await cache.cached('k', {}, () => value)).toBe(1);
  expect(onError.mock.calls.map(String)).toEqual([expect.stringContaining('the local cache is off')]);
});
