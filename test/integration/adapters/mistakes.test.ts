/** A caller's mistake is no outage, an outage is no mistake, and a missing permission is reported. */
import { createCache, KeyvStore } from 'ringshard/cache';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { CLIENTS, ioredisAt, PATIENT } from '../../support/adapters.js';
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
      ...([undefined, null, { id: 1 }, Promise.resolve('t'), () => 't'] as never[]).flatMap((tag) => [
        () => cache.invalidate(['t', tag]),
        () => cache.cached('other', { tags: [tag] }, () => 1),
        () => cache.set('other', 1, { tags: [tag] }),
      ]),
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

describe('a restricted user', () => {
  /** As the manual lists them. */
  const NEEDED =
    '+cache.get +cache.lease +cache.set +cache.release +cache.tags +cache.invalidate +cache.stale +exists +pexpiretime +unlink';

  async function adaptersFor(rules: string) {
    await server()
      .client()
      .call('ACL', ...`SETUSER app reset on >pw ~* +@connection +info ${rules}`.split(' '));
    const [redis, onError] = [ioredisAt(server().port, { username: 'app', password: 'pw' }), vi.fn()];
    const options = { ...PATIENT, onError };
    const errors = () => onError.mock.calls.map(String);
    return { cache: createCache(redis, options), store: new KeyvStore(redis, options), errors };
  }

  it('gets hits with the listed commands, also after a wait', async () => {
    const { cache, store, errors } = await adaptersFor(NEEDED);
    const read = (value: number) => cache.cached('k', { tags: ['t'] }, () => sleep(100).then(() => value));
    expect([...(await Promise.all([read(1), read(2)])), await read(3)]).toEqual([1, 1, 1]);
    await cache.invalidate('t');
    expect([await read(4), await store.set('k', 'v'), await store.get('k')]).toEqual([4, true, 'v']);
    await store.clear();
    expect([await store.get('k'), errors()]).toEqual([undefined, []]);
  });

  it('gets a miss and an error for each read without CACHE.GET', async () => {
    const { cache, store, errors } = await adaptersFor(`${NEEDED} -cache.get +get`);
    expect([await store.set('k', 'v'), await cache.set('k', 'v')]).toEqual([true, true]);
    expect([await store.get('k'), await store.get('k'), await cache.get('k')]).toEqual(Array(3).fill(undefined));
    expect(errors()).toEqual(Array(3).fill(expect.stringMatching(/NOPERM .*'cache.get'/)));
  });
});
