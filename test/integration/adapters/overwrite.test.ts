/** `KeyvStore.set` and `cache.set` while other writers, removals and expiry come between their two steps. */
import { createCache, KeyvStore, type RedisClient } from 'ringshard/cache';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { keepsToDeclaredKeys } from '../../../src/coordinator/transactions/runner/declared-keys.js';
import { ioredisAt, PATIENT } from '../../support/adapters.js';
import { useEmbeddedServer } from '../../support/embedded-server.js';
import { sleep } from '../../support/wait.js';

const { server } = useEmbeddedServer({ shards: 2 });
beforeEach(() => server().reset());

const KEY = 'keyv::k';
const call = <T>(...words: string[]) =>
  server()
    .client()
    .call<T>(...words);
const stored = async () => JSON.parse((await call<string | null>('GET', KEY)) ?? 'null');

type Setter = (value: string, ttl?: number) => Promise<boolean>;

function keyvSetter(client: RedisClient, options: object = {}): Setter {
  const store = new KeyvStore(client, { ...PATIENT, tags: () => ['t'], ...options });
  return (value, ttl) => store.set('k', `"${value}"`, ttl);
}

function cacheSetter(client: RedisClient): Setter {
  const cache = createCache(client, PATIENT);
  return (value, ttl) => cache.set(KEY, value, { tags: ['t'], ...(ttl && { ttl }) });
}

/** Begins a write, and holds back the command with its value. The function that it returns lets the write end. */
function begin(
  setterOf: (client: RedisClient) => Setter,
  value: string,
  send: (...words: string[]) => Promise<unknown> = call,
): Promise<() => Promise<boolean>> {
  return new Promise((onHeld) => {
    let isHeld = true;
    const holding = async (...words: string[]): Promise<unknown> => {
      if (isHeld && words.includes(`"${value}"`)) {
        isHeld = false;
        await new Promise<void>((resume) => onHeld(() => Promise.resolve(resume()).then(() => result)));
      }
      return send(...words);
    };
    const result = setterOf({ call: holding })(value);
  });
}

describe.each([
  ['KeyvStore', keyvSetter, true],
  ['cache', cacheSetter, false],
])('%s.set', (_, setterOf, ifOvertaken) => {
  const set: Setter = (value, ttl) => setterOf(server().client())(value, ttl);

  describe.each(['old', null])('over the value %s', (old) => {
    beforeEach(async () => void (old && (await set(old))));

    it.each(['012', '021', '102', '120', '201', '210'])('shows the latest write that has ended: %s', async (order) => {
      const ends = [await begin(setterOf, '0'), await begin(setterOf, '1'), await begin(setterOf, '2')];
      expect(await stored()).toBe(old);
      let latest = -1;
      for (const i of [...order].map(Number)) {
        expect(await ends[i]?.()).toBe(i > latest || ifOvertaken);
        latest = Math.max(latest, i);
        expect(await call('CACHE.GET', KEY)).toEqual(['fresh', `"${latest}"`, null]);
      }
      expect(await call('CACHE.TAGS', KEY)).not.toContainEqual(expect.stringContaining('ringshard:'));
    });

    it.each([`DEL ${KEY}`, 'CACHE.INVALIDATE t', 'CACHE.STALE t'])('is void after %s', async (command) => {
      const end = await begin(setterOf, 'late');
      await call(...command.split(' '));
      expect([await end(), await stored()]).toEqual([ifOvertaken, null]);
    });

    it.each(['SET', 'HSET'])('is void after a plain %s, even of the same value', async (command) => {
      const end = await begin(setterOf, 'late');
      if (command === 'HSET') await call('DEL', KEY);
      await call(command, KEY, ...(command === 'SET' ? [] : ['field']), '"old"');
      expect(await end()).toBe(ifOvertaken);
      expect(await (command === 'SET' ? call('GET', KEY) : call('HGET', KEY, 'field'))).toBe('"old"');
      expect([await set('new'), await stored()]).toEqual([true, 'new']);
    });
  });

  it('leaves the times, flags and tags of the old value until it stores', async () => {
    server().clock.freeze();
    await call('CACHE.SET', KEY, '"old"', ...'PX 5000 STALE 700 MCFLAGS 9 TAGS keyv:: t other'.split(' '));
    const end = await begin(setterOf, 'new');
    expect([await call('PTTL', KEY), await call('CACHE.ENTRY', KEY)]).toEqual([
      5700,
      ['"old"', 9, 700, 0, expect.arrayContaining(['t', 'other'])],
    ]);
    expect([await end(), await call('PTTL', KEY)]).toEqual([true, -1]);
    expect(await call('CACHE.TAGS', KEY)).not.toContain('other');
  });

  it('is void after the invalidation of a tag that the old value lacks', async () => {
    await call('SET', KEY, '"old"');
    const end = await begin(setterOf, 'late');
    await call('CACHE.INVALIDATE', 't');
    expect([await end(), await stored()]).toEqual([ifOvertaken, null]);
  });

  it('sends a burst in parts, with scripts that a cluster need not run one at a time', async () => {
    let [running, most] = [0, 0];
    const scripts = new Set<string>();
    const counting = (...words: string[]) => {
      most = Math.max(most, ++running);
      scripts.add(words[1] as string);
      return call(...words).finally(() => running--);
    };
    const set = setterOf({ call: counting });
    await Promise.all(Array.from({ length: 1000 }, (_, i) => set(`${i}`)));
    expect(await stored()).toBe('999');
    expect(most).toBeLessThan(600);
    expect([...scripts].map((source) => keepsToDeclaredKeys({ source } as never))).toEqual([true, true]);
  });

  it('stores its value although the old one expires between its steps', async () => {
    server().clock.freeze();
    await set('old', 20);
    const end = await begin(setterOf, 'new');
    server().clock.advance(30);
    await sleep(30);
    expect([await end(), await stored()]).toEqual([true, 'new']);
  });
});

it('a write that waits its turn keeps its place among removals', async () => {
  const cache = createCache(server().client(), PATIENT);
  const keys = ['deleted', 'invalidated', 'named', 'again'];
  for (const key of keys) await cache.set(key, 'old');
  await Promise.all([
    ...Array.from({ length: 300 }, (_, i) => cache.set(`other:${i}`, i)),
    ...keys.map((key) => cache.set(key, 'new', { tags: [`of:${key}`] })),
    ...[cache.delete('deleted'), cache.invalidate(['of:invalidated', 'named', 'of:again']), cache.set('again', 'last')],
  ]);
  expect(await Promise.all(keys.map((key) => cache.get(key)))).toEqual([undefined, undefined, 'new', 'last']);
});

it('a write follows a deletion that a pool delays', async () => {
  const sendCommand = async (words: string[]) => {
    if (words[0] === 'UNLINK') await sleep(20);
    return call(...words);
  };
  const cache = createCache({ totalClients: 2, sendCommand } as RedisClient, PATIENT);
  for (const value of ['a', 'b']) {
    const [, isStored] = await Promise.all([cache.delete(KEY), cache.set(KEY, value)]);
    expect([isStored, await stored()]).toEqual([true, value]);
  }
});

describe('without the scripts', () => {
  async function restrictedClient(rule: string) {
    await call('ACL', 'SETUSER', 'app', 'reset', 'on', '>secret', '~*', '+@all', rule);
    return ioredisAt(server().port, { username: 'app', password: 'secret' });
  }

  it.each(['-eval', '-cache.entry', '-pttl'])('a KeyvStore with %s still voids a late write', async (rule) => {
    const onError = vi.fn();
    const client = await restrictedClient(rule);
    const set = keyvSetter(client, { onError });
    for (const value of ['a', 'b']) expect([await set(value), await stored()]).toEqual([true, value]);
    const end = await begin(
      (holding) => keyvSetter(holding, { onError }),
      'late',
      (...words) => client.call(...(words as [string])),
    );
    await set('new');
    expect([await end(), await stored(), onError.mock.calls]).toEqual([true, 'new', []]);
  });

  it('a cache keeps the order of its calls', async () => {
    const cache = createCache(await restrictedClient('-eval'), PATIENT);
    for (let round = 0; round < 2; round++) {
      await Promise.all([cache.set(KEY, 'a'), cache.delete(KEY)]);
      expect(await stored()).toBe(null);
    }
    expect([await cache.set(KEY, 'b'), await stored(), cache.stats().errors]).toEqual([true, 'b', 0]);
  });

  it('a value may have as many tags as the server allows', async () => {
    const tags = Array.from({ length: 250 }, (_, i) => `t${i}`);
    const cache = createCache(server().client(), PATIENT);
    for (const value of ['a', 'b'])
      expect([await cache.set(KEY, value, { tags }), await stored()]).toEqual([true, value]);
  });
});
