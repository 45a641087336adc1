/** Redis and memcached clients. Older major versions run the same cases, with the newest one's types. */
import { promisify } from 'node:util';
import * as ioredis6 from 'ioredis';
import * as ioredis5 from 'ioredis5';
import Memcached from 'memcached';
import memjs from 'memjs';
import * as redis6 from 'redis';
import * as redis4 from 'redis4';
import * as redis5 from 'redis5';
import { expect } from 'vitest';
import { closing, ioredis, type Library, urlOf } from '../library.js';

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
  memcachedClients,
];
