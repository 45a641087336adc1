/** `KeyvStore` under Keyv 5 and 6 and the libraries on top, and Keyv's own suite, which needs `npm run frameworks`. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { createCache } from 'cache-manager';
import { Cacheable } from 'cacheable';
import { Keyv } from 'keyv';
import { Keyv as Keyv5 } from 'keyv5';
import { KeyvStore, type KeyvStoreOptions } from 'ringshard/cache';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ioredisAt, PATIENT } from '../../support/adapters.js';
import { useEmbeddedServer } from '../../support/embedded-server.js';

const SUITE = fileURLToPath(
  new URL('../../../.cache/runners/node_modules/@keyv/test-suite/dist/index.js', import.meta.url),
);

const { server } = useEmbeddedServer({ shards: 2 });
beforeEach(() => server().reset());

const newStore = (options: KeyvStoreOptions = {}) =>
  new KeyvStore(server().client(), { ...PATIENT, tags: (key) => key.split(':', 1), ...options });

/** The tests use only what both versions have. */
const VERSIONS = [
  [5, Keyv5 as unknown as typeof Keyv],
  [6, Keyv],
] as const;

it.each([
  ['Keyv 5', (store: KeyvStore) => new Keyv5({ store, namespace: 'users' })],
  ['Keyv 5 without its prefix', (store: KeyvStore) => new Keyv5({ store, namespace: 'users', useKeyPrefix: false })],
  ['Keyv 6', (store: KeyvStore) => new Keyv({ store, namespace: 'users' })],
])('%s removes a key that begins with its namespace', async (_, open) => {
  const store = newStore();
  const keyv = open(store) as Keyv;
  const markStale = () => server().client().invalidate('users', { stale: true });
  for (const remove of [() => store.invalidate('users'), () => keyv.deleteMany(['users:1']), markStale]) {
    await keyv.set('users:1', 'Ada');
    expect(await keyv.get('users:1')).toBe('Ada');
    await remove();
    expect([await keyv.get('users:1'), await keyv.has('users:1')]).toEqual([undefined, false]);
  }
});

it("takes a function for tags that understands only the caller's keys", async () => {
  const keyv = new Keyv5({ store: newStore({ tags: JSON.parse }), throwOnErrors: true });
  await keyv.set('["a"]', 1);
  expect(await keyv.get('["a"]')).toBe(1);
  await expect(keyv.get('other')).rejects.toThrow(SyntaxError);
});

it.each([
  [true, 'new'],
  [false, 'old'],
])('with lease %s, a failed write that runs after a newer one leaves the %s value', async (lease, left) => {
  const [real, failing] = [server().client(), server().client()];
  let late: unknown[] = [];
  vi.spyOn(failing, 'call').mockImplementation((...words) => {
    if (!words.flat().includes('old')) return real.call(...words);
    late = words;
    return Promise.reject(new Error('UNKNOWNOUTCOME a proxy has given up'));
  });
  const store = new KeyvStore(failing, { ...PATIENT, lease, onError: () => {} });
  expect(await store.set('price', 'old')).toBe(false);
  await real.call('CACHE.SET', 'keyv::price', 'new');
  await real.call(...late);
  expect(await real.call('GET', 'keyv::price')).toBe(left);
});

it('finds a value at all times while another store replaces it', async () => {
  const [writer, reader] = [newStore(), newStore()];
  await writer.set('session', '0');
  for (let i = 1; i < 50; i++) {
    const [isSet, ...values] = await Promise.all([
      writer.set('session', `${i}`),
      writer.get('session'),
      reader.get('session'),
    ]);
    expect([isSet, ...values]).toEqual([true, `${i}`, expect.any(String)]);
  }
});

describe.each(VERSIONS)('Keyv %i', (version, Keyv) => {
  it('stores for any time, and has a result for each entry', async () => {
    const keyv = new Keyv(newStore());
    const entries = [Infinity, 1e30, 3_600_000.5].map((ttl) => ({ key: `${ttl}`, value: 1, ttl }));
    expect(await keyv.setMany(entries)).toEqual([true, true, true]);
    expect(await keyv.get(entries.map(({ key }) => key))).toEqual([1, 1, 1]);
  });

  it('iterates over many keys, and over none of a similar namespace', async () => {
    const keys = Array.from({ length: 1200 }, (_, i) => `k${i}`).sort();
    const keyvOf = (namespace: string) => new Keyv({ store: newStore(), namespace });
    await keyvOf('[a]*').setMany(keys.map((key) => ({ key, value: 1 })));
    for (const namespace of ['a', '[a]*::b']) await keyvOf(namespace).set('foreign', 1);
    const seen: string[] = [];
    for await (const [key] of keyvOf('[a]*').iterator()) seen.push(key);
    expect(seen.sort()).toEqual(keys);
  });

  it('lets the server expire a value', async () => {
    const keyv = new Keyv({ store: newStore(), ttl: 3_600_000 });
    await Promise.all([keyv.set('default', 1), keyv.set('long', 2, 36_000_000)]);
    await keyv.setMany([{ key: 'many', value: 3, ttl: 3_600_000 }]);
    expect(await keyv.get(['default', 'long', 'many'])).toEqual([1, 2, 3]);
    server().clock.advance('2h');
    expect(await keyv.get(['default', 'long', 'many'])).toEqual([undefined, 2, undefined]);
  });

  it('clears only its namespace, and has one result for the keys that it deletes', async () => {
    const [one, other] = [new Keyv({ store: newStore() }), new Keyv({ store: newStore(), namespace: 'other' })];
    await Promise.all([one.set('a', 1), one.set('b', 2), other.set('a', 3)]);
    expect(await one.deleteMany(['b', 'missing'])).toEqual(version === 5 ? true : [true, true]);
    expect(await one.hasMany(['a', 'b'])).toEqual([true, false]);
    await one.clear();
    expect([await one.get('a'), await other.get('a')]).toEqual([undefined, 3]);
  });

  it('misses during an outage, and tells of a failed removal', async () => {
    const closed = ioredisAt(server().port);
    await closed.quit();
    const keyv = new Keyv(new KeyvStore(closed, { invalidationTimeout: 100, onError: () => {} }));
    expect([await keyv.get('k'), await keyv.has('k'), await keyv.set('k', 1)]).toEqual([undefined, false, false]);
    if (version === 6) await expect(keyv.delete('k')).rejects.toThrow('the invalidation has failed');
    const onError = vi.fn();
    keyv.on('error', onError);
    expect(await keyv.delete('k')).toBe(false);
    expect(onError.mock.calls.map(String)).toEqual([expect.stringContaining('the invalidation has failed')]);
  });
});

it.each([
  [false, 'new'],
  [true, undefined],
])('Keyv 5 with useKeyPrefix %s reads the value of Keyv 6 as %s', async (useKeyPrefix, value) => {
  await new Keyv(newStore()).set('k', 'new');
  expect(await new Keyv5({ store: newStore(), useKeyPrefix }).get('k')).toBe(value);
});

it('is a store of cache-manager', async () => {
  const store = newStore();
  const cache = createCache({ stores: [new Keyv({ store })], ttl: 3_600_000 });
  expect([await cache.wrap('users:1', () => 1), await cache.wrap('users:1', () => 2)]).toEqual([1, 1]);
  await store.invalidate('users');
  expect(await cache.wrap('users:1', () => 3)).toBe(3);
  await cache.set('users:2', 4, Infinity);
  server().clock.advance('2h');
  expect(await cache.mget(['users:1', 'users:2'])).toEqual([undefined, 4]);
});

it("is cacheable's second layer", async () => {
  // Each has a first layer of its own, so a new one must ask the server.
  const open = () => new Cacheable({ secondary: new Keyv({ store: newStore() }), ttl: '1h' });
  await open().setMany(['users:1', 'posts:1', 'posts:2'].map((key) => ({ key, value: [key] })));
  await newStore().invalidate('users');
  expect(await open().take('posts:1')).toEqual(['posts:1']);
  expect(await open().getMany(['users:1', 'posts:1', 'posts:2'])).toEqual([undefined, undefined, ['posts:2']]);
  server().clock.advance('2h');
  expect(await open().get('posts:2')).toBeUndefined();
});

describe("Keyv 5's suite", async () => {
  if (!existsSync(SUITE)) return it.skip('is not installed');
  // Its values live for a second or less. Here time passes only in its pauses, so a busy machine cannot fail it.
  beforeEach(() => {
    const [{ clock }, realTimeout] = [server(), setTimeout];
    clock.freeze();
    vi.spyOn(Date, 'now').mockImplementation(() => clock.now());
    vi.spyOn(globalThis, 'setTimeout').mockImplementation((task, ms = 0) => {
      clock.advance(ms);
      return realTimeout(task, ms);
    });
  });
  afterEach(() => void vi.restoreAllMocks());
  const suite = await import(SUITE);
  for (const define of [suite.default, suite.keyvIteratorTests]) define({ it, beforeEach, afterEach }, Keyv5, newStore);
});
