/** A caller's mistake is no outage, an outage is no mistake, and a user with the permissions of a release keeps its hits. */
import { Keyv } from 'keyv';
import { createCache, KeyvStore } from 'ringshard/cache';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { CLIENTS, ioredisAt, PATIENT } from '../../support/adapters.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { useEmbeddedServer } from '../../support/embedded-server.js';
import { sleep } from '../../support/wait.js';

const { server } = useEmbeddedServer({ shards: 1 });
beforeEach(() => server().reset());

describe.each(Object.entries(CLIENTS))('with %s', (_, open) => {
  it('keys and tags may be numbers and other objects, as with ioredis', async () => {
    const client = await open(server().port);
    const [cache, store] = [createCache(client, PATIENT), new KeyvStore(client, PATIENT)];
    for (const name of [42, 42n, true, { toString: () => 'id' }, Buffer.from('ö')] as never[]) {
      const read = (value: number) => cache.cached(name, { tags: [name] }, () => value);
      const removals = [
        () => cache.invalidate([name]),
        () => store.invalidate([[name]] as never),
        () => cache.delete(name),
      ];
      await cache.set(name, 1, { tags: [name] });
      for (const remove of removals) {
        await read(1);
        expect([await read(2), await cache.get(name)]).toEqual([1, 1]);
        await remove();
        expect(await cache.get(name)).toBeUndefined();
      }
    }
    expect(cache.stats()).toMatchObject({ errors: 0, isAvailable: true });
  });

  it('a wrong call rejects, and the cache stays on', async () => {
    const cache = createCache(await open(server().port), PATIENT);
    await cache.set('k', 1);
    const [long, many] = ['x'.repeat(1001), Array.from({ length: 251 }, (_, i) => `${i}`)];
    const calls = [
      () => cache.invalidate(long),
      () => cache.invalidate([Object.create(null)]),
      () => cache.cached('other', { tags: many }, () => 1),
      () => cache.cached('other', { lease: 2 ** 52 }, () => 1),
      () => cache.cached('other', undefined as never, () => 1),
      () => cache.cached({ id: 1 } as never, {}, () => 1),
      () => cache.cached(undefined as never, {}, () => 1),
      () => cache.cached('other', '5m' as never, () => 1),
      () => cache.set('other', 1, 1000 as never),
      () => cache.invalidate({ tags: ['t'] } as never),
      () => cache.invalidate('t', 'u' as never),
      () => cache.get('other', { tags: [long] }),
      () => cache.set('other', 1, { tags: many }),
    ];
    for (const call of calls) await expect(call()).rejects.toThrow();
    expect([await cache.get('k'), cache.stats().isAvailable]).toEqual([1, true]);
  });
});

it.each([undefined, 'ERR upstream has failed', 'LOADING not yet'])('the error %s is no mistake', async (text) => {
  const [redis, onError] = [ioredisAt(server().port), vi.fn()];
  const [cache, store] = [createCache(redis, { ...PATIENT, onError }), new KeyvStore(redis, PATIENT)];
  for (const command of ['cache.get', 'cache.lease', 'cache.set']) {
    server().faults.failNext(text, { command });
    expect(await cache.cached('k', {}, () => command)).toBe(command);
  }
  expect(onError).toHaveBeenCalledTimes(3);
  await cache.set('k', 'old', { tags: ['t'] });
  server().faults.failNext(text, { times: 3 });
  expect([await store.get('k'), await cache.get('k'), await cache.invalidate('t')]).toEqual(Array(3).fill(undefined));
  expect(await cache.get('k')).toBeUndefined();
});

describe.each([8, 9])('at feature level %i, a user with the commands of the first release', (level) => {
  const { cluster } = useCluster(1, { 'max-feature-level': level, appendfsync: 'no' });

  async function userWith(rules: string) {
    const { ports } = await cluster().leader();
    await ioredisAt(ports.client).call('ACL', ...`SETUSER app reset on >pw ~* +@connection +info ${rules}`.split(' '));
    return ioredisAt(ports.client, { username: 'app', password: 'pw' });
  }

  it('gets hits from Keyv', async () => {
    const [redis, onError] = [await userWith('+get +exists +unlink +cache.set +cache.invalidate'), vi.fn()];
    const keyv = new Keyv(new KeyvStore(redis, { ...PATIENT, onError, tags: () => ['t'] })).on('error', onError);
    expect([await keyv.set('a', 1), await keyv.get('a'), await keyv.has('a'), await keyv.get(['a', 'b'])]).toEqual([
      true,
      1,
      true,
      [1, undefined],
    ]);
    await keyv.clear();
    expect(await keyv.get('a')).toBeUndefined();
    expect(onError.mock.calls.map(String)).toEqual([
      expect.stringContaining("'cache.get' command (the cache does without it"),
    ]);
  });

  it('gets hits from cached, also after a wait', async () => {
    const redis = await userWith('+cache.get +cache.lease +cache.set +cache.release +cache.invalidate +cache.stale');
    const cache = createCache(redis, PATIENT);
    const read = (value: number) => cache.cached('k', { tags: ['t'] }, () => sleep(100).then(() => value));
    expect([...(await Promise.all([read(1), read(2)])), await read(3)]).toEqual([1, 1, 1]);
    await cache.invalidate('t');
    expect(await read(4)).toBe(4);
    expect(cache.stats().errors).toBeLessThanOrEqual(2);
  });
});
