/** `client.cached`, waiting for a loader, and tags over memcached, HTTP, ACL and embedded snapshots. */
import { createServer, type EmbeddedServer } from 'ringshard';
import { createSemanticCache } from 'ringshard/cache';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { RawClient } from '../../support/raw-client.js';
import { TextClient } from '../../support/text-client.js';
import { waitFor } from '../../support/wait.js';

let server: EmbeddedServer;
let memcachedPort: number;

beforeAll(async () => {
  memcachedPort = await freePort();
  server = await createServer({ shards: 2, httpPort: 'any', memcachedPort });
});
beforeEach(async () => {
  await server.reset();
  server.clock.freeze();
});
afterAll(() => server.close());

async function open(): Promise<RawClient> {
  const client = await RawClient.open(server.port);
  onTestFinished(() => client.close());
  return client;
}

/** A loader that ends when the test says so. */
function slowLoader() {
  const ends: ((value: unknown) => void)[] = [];
  const load = vi.fn(() => new Promise((resolve) => ends.push(resolve)));
  const begun = (calls: number) => waitFor(() => ends.length === calls);
  return { load, begun, end: (value: unknown) => ends.at(-1)?.(value) };
}

const blocked = (count: number) =>
  waitFor(async () => (await server.client().call<string>('INFO', 'clients')).includes(`blocked_clients:${count}\r`));

describe('cached', () => {
  it.each([[['user', { id: 1 }]], [['a,b', 'c']], [['a', undefined]], [new Map()], [Promise.resolve('k')], ['\ud800']])(
    'refuses the key %o, whose text other keys have',
    async (key) => {
      await expect(server.client().cached(key as string, {}, () => 1)).rejects.toThrow('expected a key');
    },
  );

  it('tells arrays and Dates apart as keys', async () => {
    const keys: unknown[] = [['user', 1], ['user', 2], new Date(1000), new Date(1500)];
    for (const [i, key] of keys.entries()) expect(await server.client().cached(key as string, {}, () => i)).toBe(i);
  });

  class Money {
    readonly #cents = 5;
    get cents() {
      return this.#cents;
    }
  }
  it.each([
    new Money(),
    new Response('body'),
    Object.assign(new Error('gone'), { code: 410 }),
    { user: Promise.resolve(1) },
  ])('returns value %# as it is and stores nothing, since its data is hidden', async (value) => {
    const onError = vi.fn();
    expect(await server.client().cached('k', { onError }, () => value)).toBe(value);
    expect(onError.mock.calls.join()).toContain('its data is hidden');
    expect(await server.client().call('GET', 'k')).toBeNull();
  });

  it('loads once for many callers, and returns the same to all', async () => {
    const { load, begun, end } = slowLoader();
    const clients = [server.client(), server.client()];
    const all = Array.from({ length: 200 }, (_, i) => clients[i % 2]?.cached('k', { ttl: '1m' }, load));
    await begun(1);
    end({ at: new Date(0) });
    expect(await Promise.all(all)).toEqual(Array(200).fill({ at: new Date(0) }));
    expect(load).toHaveBeenCalledOnce();
  });

  it.each(['time', 'tag'])('returns a value that is stale by %s, and refreshes it once', async (cause) => {
    const [client, options] = [server.client(), { ttl: '1m', stale: '1h', tags: ['t'] }];
    await client.cached('k', options, () => 'old');
    if (cause === 'time') server.clock.advance('1m');
    else await client.invalidate('t', { stale: true });
    const { load, end } = slowLoader();
    for (let i = 0; i < 3; i++) expect(await client.cached('k', options, load)).toBe('old');
    end('new');
    await waitFor(async () => (await client.cached('k', options, load)) === 'new');
    expect(load).toHaveBeenCalledOnce();
  });

  it.each(['CACHE.INVALIDATE t', 'CACHE.STALE t', 'DEL k', 'DELMATCH k*'])(
    'stores no load that began before %s',
    async (line) => {
      const [client, { load, begun, end }] = [server.client(), slowLoader()];
      const first = client.cached('k', { tags: ['t'] }, load);
      await begun(1);
      await client.call(...line.split(' '));
      end('old');
      expect([await first, await client.cached('k', { tags: ['t'] }, () => 'new')]).toEqual(['old', 'new']);
    },
  );

  it('replaces a loader that hangs or fails', async () => {
    const [client, { load, begun }] = [server.client(), slowLoader()];
    void client.cached('k', { lease: '5s' }, load);
    await begun(1);
    const failing = client.cached('k', {}, () => Promise.reject(new Error('down')));
    server.clock.advance('5s');
    await expect(failing).rejects.toThrow('down');
    expect(await client.cached('k', {}, () => undefined)).toBeUndefined();
    expect(await client.cached('k', {}, () => null)).toBeNull();
    expect(await client.get('k')).toBe('null');
  });

  it('ends a wait at its signal, and reports a failed refresh', async () => {
    const [client, controller, onError] = [server.client(), new AbortController(), vi.fn()];
    await client.call('CACHE.LEASE', 'k', 1000);
    const waiting = client.cached('k', { signal: controller.signal }, () => 1);
    setTimeout(() => controller.abort(new Error('gone')), 5);
    await expect(waiting).rejects.toThrow('gone');
    await client.call('CACHE.SET', 'k', '1', 'TAGS', 't');
    await client.invalidate('t', { stale: true });
    expect(await client.cached('k', { onError }, () => Promise.reject('down'))).toBe(1);
    await waitFor(() => onError.mock.calls.length === 1);
    expect(await client.call('CACHE.GET', 'k')).toEqual(['stale', '1', null]);
  });
});

describe('CACHE.BLEASE', () => {
  it('waits for the value, and passes a released lease on to one waiter', async () => {
    const [loader, a, b] = await Promise.all([open(), open(), open()]);
    const [, , token] = (await loader.call('CACHE.BLEASE', 'k', 1000, 0, 't')) as string[];
    const waits = [a, b].map((client) => client.call('CACHE.BLEASE', 'k', 1000, 0, 't'));
    await blocked(2);
    await loader.call('CACHE.RELEASE', 'k', token as string);
    const [state, , next] = (await Promise.race(waits)) as string[];
    expect([state, await loader.call('CACHE.SET', 'k', 'v', 'LEASE', next as string)]).toEqual(['miss', 'OK']);
    expect(await Promise.all(waits)).toContainEqual(['fresh', 'v', null]);
  });

  it('ends at its timeout, at CLIENT UNBLOCK and with its connection, and never waits over HTTP', async () => {
    const [loader, waiter] = await Promise.all([open(), open()]);
    const id = (await waiter.call('CLIENT', 'ID')) as number;
    await loader.call('CACHE.LEASE', 'k', 1000);
    expect(await waiter.call('CACHE.BLEASE', 'k', 1000, 5)).toEqual(['loading', null, null]);
    const waiting = waiter.call('CACHE.BLEASE', 'k', 1000, 0);
    await blocked(1);
    await loader.call('CLIENT', 'UNBLOCK', id, 'ERROR');
    expect(await waiting).toMatch(/^-UNBLOCKED/);
    waiter.send('CACHE.BLEASE k 1000 0\r\n');
    await blocked(1);
    waiter.close();
    await blocked(0);
    const request = {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: '["CACHE.BLEASE","k",1000,0]',
    };
    expect(await (await fetch(`${server.httpUrl}/v1/commands`, request)).json()).toEqual({
      result: ['loading', null, null],
    });
    expect((await fetch(`${server.httpUrl}/v1/keys/k`)).status).toBe(404);
  });
});

it("shares leases with memcached's meta commands", async () => {
  const [redis, memcached] = [await open(), await TextClient.open(memcachedPort)];
  onTestFinished(() => memcached.close());
  expect(await memcached.ask('mg a N30\r\n')).toBe('HD W\r\n');
  expect(await redis.call('CACHE.LEASE', 'a', 1000)).toEqual(['loading', null, null]);
  await redis.call('CACHE.LEASE', 'b', 1000);
  expect(await memcached.ask('mg b N30\r\n')).toBe('HD Z\r\n');

  await redis.call('CACHE.SET', 'c', '9', 'TAGS', 't');
  await memcached.ask('incr c 1\r\nappend c 0 0 1\r\n0\r\n', 2);
  await redis.call('CACHE.STALE', 't');
  const [, cas] = /^HD c(\d+) X W\r\n$/.exec(await memcached.ask('mg c c N30\r\n')) ?? [];
  expect(await redis.call('CACHE.LEASE', 'c', 1000)).toEqual(['refreshing', '100', null]);
  await redis.call('CACHE.STALE', 't');
  expect(await memcached.ask(`ms c 1 C${cas}\r\nx\r\n`)).toBe('EX\r\n');
});

it('lets a user delete only its own keys by pattern, and invalidate only by permission', async () => {
  const client = await open();
  await client.call('MSET', 'app:1', 1, 'app:2', 2, 'other', 3);
  await client.call('ACL', 'SETUSER', 'app', 'on', 'nopass', '~app:*', '+@all', '-@dangerous');
  await client.call('AUTH', 'app', 'x');
  expect(await client.call('DELMATCH', '*')).toBe(2);
  for (const line of ['CACHE.INVALIDATE t', 'CACHE.BLEASE other 5 0', 'CACHE.SET other v'])
    expect(await client.call(...line.split(' '))).toMatch(/^-NOPERM/);
  expect(await server.client().get('other')).toBe('3');
});

it('keeps tags in a snapshot in memory, but no leases', async () => {
  const client = server.client();
  await client.cached('k', { ttl: '1h', tags: ['t'] }, () => 1);
  await client.call('CACHE.LEASE', 'loading', 1000);
  await server.restore(await server.snapshot());
  expect(await client.exists('loading')).toBe(0);
  expect([await client.get('k'), await client.call('CACHE.TAGS', 'k')]).toEqual(['1', ['t']]);
});

it('a semantic cache answers a similar question of the same scope', async () => {
  const cache = createSemanticCache(server.client(), { name: 'n', dimensions: 2, distance: 0.1, timeout: '1m' });
  const ask = (y: number, scope: string) => cache.cached([1, y], { scope }, () => scope + y);
  expect([await ask(0, 'a'), await ask(0.1, 'a'), await ask(1, 'a'), await ask(0, 'b')].join()).toBe('a0,a0,a1,b0');
});
