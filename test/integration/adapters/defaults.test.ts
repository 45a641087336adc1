/** With its defaults, the library returns what it was given, and ignores no option. */
import { createCache, createSemanticCache, KeyvStore, nextCacheHandler, withOptions } from 'ringshard/cache';
import { beforeEach, describe, expect, it } from 'vitest';
import { ioredisAt, PATIENT } from '../../support/adapters.js';
import { useEmbeddedServer } from '../../support/embedded-server.js';

const { server } = useEmbeddedServer({ shards: 1 });
beforeEach(() => server().reset());

const cycle: Record<string, unknown> = { name: 'loop' };
cycle.self = cycle;
const TYPED = {
  date: new Date(5),
  collections: [new Set(['a']), new Map([[1, { at: new Date(6) }]])],
  bigint: { id: 2n ** 70n },
  bytes: [Buffer.from([0, 255]), Uint8Array.of(1), Float32Array.of(0.5).buffer],
  numbers: [Number.NaN, Number.POSITIVE_INFINITY, -0],
  undefined: [{ name: undefined }, undefined],
  others: [/a/gi, new URL('https://example.com/a')],
  cycle,
};

describe('the default serializer', () => {
  it.each(Object.entries(TYPED))('keeps %s, in a miss and in a hit', async (_, value) => {
    const client = server().client();
    const semantic = createSemanticCache(client, { ...PATIENT, name: 'n', dimensions: 1, metric: 'l2', distance: 1 });
    const cache = createCache(client, PATIENT);
    for (const load of [() => value, () => 'loaded again']) {
      expect(await cache.cached<unknown>('cache', {}, load)).toStrictEqual(value);
      expect(await client.cached<unknown>('embedded', {}, load)).toStrictEqual(value);
      expect(await semantic.cached<unknown>([1], { scope: '' }, load)).toStrictEqual(value);
    }
    await cache.set('set', value);
    expect(await cache.get('set')).toStrictEqual(value);
  });

  it('gives each local hit its own copy', async () => {
    const cache = createCache(ioredisAt(server().port), { ...PATIENT, local: true });
    await cache.set('k', { seen: new Set([1]) });
    await expect.poll(() => cache.get('k').then(() => cache.stats().localHits)).toBeGreaterThan(0);
    (await cache.get<{ seen: Set<number> }>('k'))?.seen.add(2);
    expect(await cache.get('k')).toStrictEqual({ seen: new Set([1]) });
  });

  it('writes JSON where that is exact, and stores the data of other classes', async () => {
    class Row {
      readonly save = (): void => {};
      readonly id: unknown;
      constructor(id: unknown) {
        this.id = id;
      }
    }
    const client = server().client();
    await client.cached('json', {}, () => [{ a: null, b: 1.5 }, new Row('x'), { toJSON: () => 'own' }]);
    expect(await client.get('json')).toBe('[{"a":null,"b":1.5},{"id":"x"},"own"]');
    await client.cached('typed', {}, () => [new Row(new Date(7)), { toJSON: () => [1n] }]);
    expect(await client.cached('typed', {}, () => 'loaded again')).toStrictEqual([{ id: new Date(7) }, [1n]]);
  });
});

describe('an unknown option', () => {
  const wrong = { EX: 60 } as never;

  it('is refused by the caches', async () => {
    const client = server().client();
    const cache = createCache(client, PATIENT);
    const index = { name: 'n', dimensions: 1, distance: 1 };
    const semantic = createSemanticCache(client, index);
    const scoped = { scope: '', EX: 60 };
    const calls = [
      () => createCache(client, wrong),
      () => createCache(client, { local: wrong }),
      () => createSemanticCache(client, { ...index, EX: 60 } as never),
      () => new KeyvStore(client, wrong),
      () => nextCacheHandler(client, wrong),
      () => cache.cached('k', wrong, () => 1),
      () => cache.cached('k', {}, () => withOptions(1, wrong)),
      () => cache.get('k', wrong),
      () => cache.set('k', 1, wrong),
      () => cache.invalidate('t', wrong),
      () => semantic.cached([1], scoped, () => 1),
      () => semantic.find([1], scoped),
      () => semantic.forget([1], scoped),
    ];
    for (const call of calls) await expect((async () => call())(), String(call)).rejects.toThrow('but got { EX }');
    expect(await client.dbSize()).toBe(0);
  });

  /** Each method of the embedded client that takes options, with the arguments before those. */
  const METHODS: readonly [names: string, ...args: unknown[]][] = [
    ['scan'],
    ['hscan sscan zscan blpop brpop bzpopMin bzpopMax zunion zinter xtrim xrange xrangeBytes bfReserve lock', 'k'],
    ['set getSet jsonSet lpos zunionStore zinterStore xpending', 'k', 'v'],
    ['hgetEx bfInsert', 'k', ['f']],
    ['hsetEx zadd xadd', 'k', { f: 1 }],
    ['hexpire', 'k', ['f'], 1000],
    ['hexpireAt', 'k', ['f'], new Date()],
    ['zrange zrangeWithScores zrangeBytes zremRange', 'k', 0, 1],
    ['zrangeStore', 'to', 'k', 0, 1],
    ['blmove', 'k', 'to', 'left', 'left'],
    ['blmpop', 'k', 'left', 1],
    ['bzmpop', 'k', 'min', 1],
    ['xread', { k: '0' }],
    ['xreadGroup', 'g', 'c', { k: '>' }],
    ['callBlocking', ['PING']],
    ['transaction', 'k', () => 1],
    ['invalidate', 't'],
  ];

  it('is refused by the embedded server and its client', async () => {
    const client = server().client();
    for (const [names, ...args] of METHODS) {
      for (const name of names.split(' ')) {
        const result = Reflect.apply(Reflect.get(client, name), client, [...args, wrong]);
        await expect(result.next?.() ?? result, name).rejects.toThrow('but got { EX }');
      }
    }
    expect(() => server().client(wrong)).toThrow('but got { EX }');
    expect(() => server().faults.failNext(undefined, wrong)).toThrow('but got { EX }');
    await expect(client.multi().set('a', 1).set('b', 1, wrong).exec()).rejects.toThrow('but got { EX }');
    await expect(client.set('k', 1, 'EX' as never)).rejects.toThrow('but got EX');
    await expect(client.set('k', 1, { onlyIf: 'NX' as never })).rejects.toThrow('onlyIf must be one of new, existing');
    expect(await client.dbSize()).toBe(0);
  });
});
