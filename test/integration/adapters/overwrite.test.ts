/** `KeyvStore.set` and `cache.set` while other writers, removals and expiry come between their two steps. */
import { createCache, KeyvStore, type RedisClient } from 'ringshard/cache';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { ioredisAt, PATIENT } from '../../support/adapters.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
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
  const store = new KeyvStore(client, { ...PATIENT, onError: () => {}, tags: () => ['t'], ...options });
  return (value, ttl) => store.set('k', `"${value}"`, ttl);
}

function cacheSetter(client: RedisClient): Setter {
  const cache = createCache(client, { ...PATIENT, onError: () => {} });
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

    it.each([`DEL ${KEY}`, 'CACHE.INVALIDATE t'])('is void after %s', async (command) => {
      const end = await begin(setterOf, 'late');
      await call(...command.split(' '));
      expect([await end(), await stored()]).toEqual([ifOvertaken, null]);
    });

    it('is void after CACHE.STALE, also while a loader or a later write has the key', async () => {
      const ends = [await begin(setterOf, 'a'), await begin(setterOf, 'b'), await begin(setterOf, 'c')];
      await call('CACHE.STALE', 't');
      expect([await ends[0]?.(), await stored()]).toEqual([ifOvertaken, old]);
      await call('CACHE.LEASE', KEY, '60000', 't');
      expect([await ends[1]?.(), await stored()]).toEqual([ifOvertaken, old]);
      const endOfLater = await begin(setterOf, 'later');
      expect([await ends[2]?.(), await stored()]).toEqual([ifOvertaken, old]);
      expect([await endOfLater(), await call('CACHE.GET', KEY)]).toEqual([true, ['fresh', '"later"', null]]);
    });

    it('ends a load that has begun', async () => {
      await call('CACHE.STALE', 't');
      const [, , token] = await call<string[]>('CACHE.LEASE', KEY, '60000', 't');
      const end = await begin(setterOf, 'new');
      expect(await call('CACHE.SET', KEY, '"loaded"', 'LEASE', token as string)).toBeNull();
      expect([await end(), await stored()]).toEqual([true, 'new']);
    });

    it('counts as no read', async () => {
      await call('CONFIG', 'RESETSTAT');
      await set('new');
      expect(await call('INFO', 'stats')).toMatch(/keyspace_hits:0\s+keyspace_misses:0\s/);
    });

    it.each(['cache.lease', 'cache.set'])('names %s if its user lacks that, and changes nothing', async (command) => {
      await call('ACL', 'SETUSER', 'app', 'reset', 'on', '>secret', '~*', '+@all', `-${command}`);
      const client = ioredisAt(server().port, { username: 'app', password: 'secret' });
      await expect(setterOf(client)('new')).rejects.toThrow(`no permissions to run the '${command}' command`);
      expect(await call('CACHE.GET', KEY)).toEqual(old === null ? ['miss', null, null] : ['fresh', '"old"', null]);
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
    expect([await stored(), await call('CACHE.GET', KEY, 'STRICT', 't')]).toEqual(['old', ['miss', null, null, 0]]);
    await call('CACHE.INVALIDATE', 't');
    expect([await end(), await stored()]).toEqual([ifOvertaken, null]);
  });

  it('sends a burst in parts', async () => {
    let [running, most] = [0, 0];
    const counting = (...words: string[]) => {
      most = Math.max(most, ++running);
      return call(...words).finally(() => running--);
    };
    const set = setterOf({ call: counting });
    await Promise.all(Array.from({ length: 1000 }, (_, i) => set(`${i}`)));
    expect(await stored()).toBe('999');
    expect(most).toBeLessThan(600);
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

it('a value may have as many tags as the server allows', async () => {
  const tags = Array.from({ length: 250 }, (_, i) => `t${i}`);
  const cache = createCache(server().client(), PATIENT);
  for (const value of ['a', 'b'])
    expect([await cache.set(KEY, value, { tags }), await stored()]).toEqual([true, value]);
});

it('a turn stores only with its own token and tags, and only once', async () => {
  const [turn, ttlMs, token] = await call<[number, number, string]>('CACHE.LEASE', KEY, 'WRITE', '60000', 't');
  const store = (...words: string[]) => call('CACHE.SET', KEY, '1', ...words);
  expect([turn, ttlMs > 0]).toEqual([1, true]);
  await expect(store('TURN', '1')).rejects.toThrow('syntax error');
  await expect(store('LEASE', token, 'TURN', '1', 'TAGS', 'other')).rejects.toThrow('each tag must have been named');
  expect([await store('LEASE', '7', 'TURN', '1'), await store('LEASE', token, 'TURN', '2')]).toEqual([null, null]);
  expect([await store('LEASE', token, 'TURN', '1'), await store('LEASE', token, 'TURN', '1')]).toEqual(['OK', null]);
});

describe.each([10, 11])('with a log at feature level %i', (level) => {
  const { cluster } = useCluster(1, { 'max-feature-level': level, appendfsync: 'no' });

  it('both kinds of set replace a value, in the order of their calls', async () => {
    const [redis, onError] = [ioredisAt((await cluster().leader()).ports.client), vi.fn()];
    const cache = createCache(redis, { ...PATIENT, onError });
    for (const set of [keyvSetter(redis, { onError }), (value: string) => cache.set(KEY, value)]) {
      for (const value of ['a', 'b']) expect([await set(value), await redis.get(KEY)]).toEqual([true, `"${value}"`]);
      await Promise.all([set('c'), set('d')]);
      expect(await redis.get(KEY)).toBe('"d"');
    }
    await Promise.all([cache.set(KEY, 'e'), cache.delete(KEY)]);
    expect([await redis.get(KEY), onError.mock.calls]).toEqual([null, []]);
  });
});
