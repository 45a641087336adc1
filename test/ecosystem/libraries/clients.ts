/** Redis and memcached clients. Older major versions run the same cases, with the newest one's types. */
import { promisify } from 'node:util';
import * as ioredis6 from 'ioredis';
import * as ioredis5 from 'ioredis5';
import Memcached from 'memcached';
import memjs from 'memjs';
import * as redis6 from 'redis';
import { Repository, Schema } from 'redis-om';
import * as redis4 from 'redis4';
import * as redis5 from 'redis5';
import { expect } from 'vitest';
import { type Address, closing, ioredis, type Library, type Target, urlOf } from '../library.js';

const ADD = "return redis.call('INCRBY', KEYS[1], ARGV[1])";

function withAdd(client: ioredis6.Redis | ioredis6.Cluster) {
  client.defineCommand('add', { numberOfKeys: 1, lua: ADD });
  return client as unknown as { add(key: string, by: number): Promise<number> };
}

const valuesOf = (results: [Error | null, unknown][] | null) => results?.map(([error, value]) => error ?? value);

function ioredisLibrary(name: string, module: unknown): Library {
  const { Redis, Cluster } = module as typeof ioredis6;
  return {
    packages: [name],
    cases: {
      async 'pipelines, transactions and WATCH'({ first, second }) {
        const client = closing(new Redis(second), (one) => one.disconnect());
        const pipeline = client.pipeline().set('a', 1).eval(ADD, 1, 'a', 2).get('a');
        expect(valuesOf(await pipeline.exec())).toEqual(['OK', 3, '3']);
        const multi = client.multi().hset('h', { f: 'v' }).hgetall('h').incr('h');
        expect(valuesOf(await multi.exec())).toEqual([1, { f: 'v' }, expect.any(Error)]);
        await client.watch('a');
        await ioredis(first).incr('a');
        expect(await client.multi().set('a', 0).exec()).toBeNull();
        expect(await client.get('a')).toBe('4');
      },

      async 'defineCommand, also after SCRIPT FLUSH'({ second }) {
        const client = closing(new Redis(second), (one) => one.disconnect());
        const defined = withAdd(client);
        expect(await Promise.all([defined.add('n', 1), defined.add('n', 2)])).toEqual([1, 3]);
        await client.script('FLUSH');
        expect(await defined.add('n', 4)).toBe(7);
      },
    },
    clusterCases: {
      async 'as a cluster client'({ second }) {
        const cluster = closing(new Cluster([second]), (one) => one.disconnect());
        expect(await withAdd(cluster).add('{u}a', 5)).toBe(5);
        expect(valuesOf(await cluster.multi().decr('{u}a').incr('{u}b').exec())).toEqual([4, 1]);
      },
    },
  };
}

function nodeRedisLibrary(name: string, module: unknown): Library {
  const { createClient, createCluster, WatchError } = module as typeof redis6;
  return {
    packages: [name],
    cases: {
      async 'transactions, WATCH, scripts and functions'({ first, second }) {
        const client = closing(createClient({ url: urlOf(second) }), (one) => one.disconnect());
        await client.connect();
        expect(await client.multi().set('a', '1').incr('b').get('a').exec()).toEqual(['OK', 1, '1']);
        await client.watch('a');
        await ioredis(first).incr('a');
        await expect(client.multi().set('a', '0').exec()).rejects.toThrow(WatchError);
        const call = { keys: ['a'], arguments: ['10'] };
        expect(await client.evalSha(await client.scriptLoad(ADD), call)).toBe(12);
        const library = `#!lua name=sums\nredis.register_function('add', function(KEYS, ARGV) ${ADD} end)`;
        await client.functionLoad(library, { REPLACE: true });
        expect(await client.fCall('add', call)).toBe(22);
      },

      async 'JSON documents'({ second }) {
        const client = closing(createClient({ url: urlOf(second) }), (one) => one.disconnect());
        const { json } = await client.connect();
        expect(await json.set('a', '$', { name: 'Zoë', n: 1, list: [1, 2] }, { NX: true })).toBe('OK');
        expect(await json.mSet([{ key: 'b', path: '$', value: { n: 0.5 } }])).toBe('OK');
        expect(await json.merge('a', '$', { name: null, tag: 'x' })).toBe('OK');
        expect([await json.numIncrBy('a', '$.n', 2), await json.numMultBy('b', '$.n', 3)]).toEqual([[3], [1.5]]);
        expect([await json.arrAppend('a', '$.list', { c: true }), await json.arrInsert('a', '$.list', 0, 0)]).toEqual([
          [3],
          [4],
        ]);
        expect([await json.arrIndex('a', '$.list', 2), await json.arrTrim('a', '$.list', 1, -1)]).toEqual([[2], [3]]);
        expect(await json.get('a', { path: '$.list[?(@.c == true)]' })).toEqual([{ c: true }]);
        expect(await json.get('a')).toEqual({ n: 3, list: [1, 2, { c: true }], tag: 'x' });
        expect(await json.mGet(['b', 'none', 'a'], '$.n')).toEqual([[1.5], null, [3]]);
        expect([await json.type('a'), await json.objKeys('b'), await json.objLen('a')]).toEqual(['object', ['n'], 3]);
        expect([await json.del('a'), await json.get('a')]).toEqual([1, null]);
      },
    },
    clusterCases: {
      async 'as a cluster client'({ second }) {
        const cluster = closing(createCluster({ rootNodes: [{ url: urlOf(second) }] }), (one) => one.disconnect());
        await cluster.connect();
        expect(await cluster.eval(ADD, { keys: ['{u}a'], arguments: ['5'] })).toBe(5);
        expect(await cluster.multi().decr('{u}a').incr('{u}b').exec()).toEqual([4, 1]);
      },
    },
  };
}

async function repositoryAt(address: Address, schema: Schema): Promise<Repository> {
  const client = closing(redis4.createClient({ url: urlOf(address) }), (one) => one.disconnect());
  return new Repository(schema, (await client.connect()) as never);
}

async function searchEntities({ first, second }: Target, dataStructure: 'HASH' | 'JSON'): Promise<void> {
  const fields = {
    artist: { type: 'string' },
    title: { type: 'text' },
    year: { type: 'number', sortable: true },
    isLive: { type: 'boolean' },
    genres: { type: 'string[]' },
    studio: { type: 'point' },
  } as const;
  const schema = new Schema('album', fields, { dataStructure });
  const [writer, reader] = [await repositoryAt(first, schema), await repositoryAt(second, schema)];
  const save = (id: string, artist: string, title: string, year: number, genres: string[], longitude: number) =>
    writer.save(id, { artist, title, year, genres, isLive: year > 1970, studio: { longitude, latitude: 50 } });
  await save('a', 'The Owls, Jr.', 'Walking at night', 1959, ['jazz', 'hard bop'], 7);
  await writer.createIndex();
  await reader.createIndex();
  await save('b', 'Mira', 'Night walks', 1975, ['jazz'], 7.1);
  await save('c', 'Mira', 'Morning', 1968, ['folk'], 20);

  const where = (field: string) => reader.search().where(field);
  const searches = [
    where('artist').equals('the owls, jr.'),
    where('title').matches('walk'),
    where('title').matchesExactly('night walks'),
    where('title').matches('mornin', { fuzzyMatching: true }),
    where('year').between(1960, 1980).and('isLive').is.false(),
    where('genres').containsOneOf('hard bop', 'folk'),
    where('genres').does.not.contain('jazz').or('year').gt(1970),
    where('studio').inRadius((circle) => circle.origin(7, 50).radius(10).kilometers),
  ];
  const found = await Promise.all(searches.map((search) => search.sortDescending('year').return.allIds()));
  expect(found.map((ids) => ids.join(''))).toEqual(['a', 'ba', 'b', 'c', 'c', 'ca', 'bc', 'ba']);
  expect(await reader.search().return.min('year')).toMatchObject({ genres: ['jazz', 'hard bop'], isLive: false });
  await writer.remove('a');
  expect(await reader.search().return.count()).toBe(2);
  await writer.dropIndex();
  await expect(reader.search().return.count()).rejects.toThrow('no such index');
}

const redisOm: Library = {
  packages: ['redis-om'],
  cases: {
    async 'saves, fetches, expires and removes entities as JSON'({ first, second }) {
      const schema = new Schema('album', {
        title: { type: 'string' },
        released: { type: 'date' },
        genres: { type: 'string[]' },
        price: { type: 'number', path: '$.shop.price' },
      });
      const [writer, reader] = [await repositoryAt(first, schema), await repositoryAt(second, schema)];
      const album = {
        title: 'Kind of Blue',
        released: new Date('1959-08-17'),
        genres: ['jazz'],
        shop: { price: 9.99 },
      };
      await writer.save('one', album);
      await writer.expire('one', 600);
      expect(await reader.fetch('one')).toMatchObject(album);
      expect(await ioredis(second).type('album:one')).toBe('ReJSON-RL');
      await reader.remove('one');
      expect(Object.keys(await writer.fetch('one'))).toEqual([]);
    },
    'searches hashes': (target) => searchEntities(target, 'HASH'),
    'searches JSON': (target) => searchEntities(target, 'JSON'),
  },
};

const memcachedClients: Library = {
  packages: ['memjs', 'memcached'],
  cases: {
    async 'share a counter with each other and with a script'({ first, memcached }) {
      const binary = closing(memjs.Client.create(memcached, { timeout: 60 }), (client) => client.close());
      const text = closing(new Memcached(memcached), (client) => client.end());
      expect([await binary.add('n', '1', { expires: 600 }), await binary.add('n', '9', {})]).toEqual([true, false]);
      expect(await promisify(text.incr.bind(text))('n', 2)).toBe(3);
      const { cas } = await promisify(text.gets.bind(text))('n');
      await ioredis(first).eval(ADD, 1, 'n', 4);
      expect(await promisify(text.cas.bind(text))('n', 'stale', cas, 0)).toBe(false);
      expect(String((await binary.get('n')).value)).toBe('7');
    },
  },
};

export const CLIENTS = [
  ioredisLibrary('ioredis5', ioredis5),
  ioredisLibrary('ioredis', ioredis6),
  nodeRedisLibrary('redis4', redis4),
  nodeRedisLibrary('redis5', redis5),
  nodeRedisLibrary('redis', redis6),
  redisOm,
  memcachedClients,
];
