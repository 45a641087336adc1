/** `KeyvStore` under Keyv 5, and Keyv's own suite, which needs `npm run frameworks`. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Keyv } from 'keyv';
import { KeyvStore, type KeyvStoreOptions } from 'ringshard/cache';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { PATIENT } from '../../support/adapters.js';
import { useEmbeddedServer } from '../../support/embedded-server.js';

const SUITE = fileURLToPath(
  new URL('../../../.cache/frameworks/node_modules/@keyv/test-suite/dist/index.js', import.meta.url),
);

const { server } = useEmbeddedServer({ shards: 2 });
beforeEach(() => server().reset());

const newStore = (options: KeyvStoreOptions = {}) =>
  new KeyvStore(server().client(), { ...PATIENT, tags: (key) => key.split(':', 1), ...options });

it.each([true, false])('removes a key that begins with its namespace, with useKeyPrefix %s', async (useKeyPrefix) => {
  const store = newStore();
  const keyv = new Keyv({ store, namespace: 'users', useKeyPrefix });
  const markStale = () => server().client().invalidate('users', { stale: true });
  for (const remove of [() => store.invalidate('users'), () => keyv.deleteMany(['users:1']), markStale]) {
    await keyv.set('users:1', 'Ada');
    expect(await keyv.get('users:1')).toBe('Ada');
    await remove();
    expect([await keyv.get('users:1'), await keyv.has('users:1')]).toEqual([undefined, false]);
  }
});

it("takes a function for tags that understands only the caller's keys", async () => {
  const keyv = new Keyv({ store: newStore({ tags: JSON.parse }), throwOnErrors: true });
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
  for await (const [key] of keyvOf('[a]*').iterator?.(undefined) ?? []) seen.push(key);
  expect(seen.sort()).toEqual(keys);
});

describe("Keyv's suite", async () => {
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
  for (const define of [suite.default, suite.keyvIteratorTests]) define({ it, beforeEach, afterEach }, Keyv, newStore);
});
