/** `cached`, its local cache, the semantic cache and Keyv with every kind of client of ioredis and node-redis. */
import * as ioredis6 from 'ioredis';
import * as ioredis5 from 'ioredis5';
import { Keyv } from 'keyv';
import * as redis6 from 'redis';
import * as redis4 from 'redis4';
import * as redis5 from 'redis5';
import { type ClientSource, createCache, createSemanticCache, KeyvStore } from 'ringshard/cache';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { HOST, keepLocally, PATIENT } from '../../support/adapters.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { waitFor } from '../../support/wait.js';

type Kinds = Record<string, (address: { host: string; port: number }) => ClientSource>;

const [keyPrefix, name] = ['app:', 'cluster-client'];
const BUFFERS = { [redis6.RESP_TYPES.BLOB_STRING]: Buffer, [redis6.RESP_TYPES.SIMPLE_STRING]: Buffer };

function ending<Client extends { destroy?(): unknown; disconnect?(): unknown }>(client: Client): Client {
  onTestFinished(async () => void (await (client.destroy ?? client.disconnect)?.call(client)));
  return client;
}

async function connected<Client extends { connect(): unknown; destroy?(): unknown }>(client: Client): Promise<Client> {
  await ending(client).connect();
  return client;
}

function ioredisKinds({ Redis, Cluster }: typeof ioredis6): Kinds {
  const redisOptions = { connectionName: name };
  return {
    plain: (at) => ending(new Redis(at)),
    'lazy, auto-pipelining': (at) => ending(new Redis({ ...at, lazyConnect: true, enableAutoPipelining: true })),
    'RESP2, numbers as strings': (at) => ending(new Redis({ ...at, protocol: 2, stringNumbers: true })),
    prefix: (at) => ending(new Redis({ ...at, keyPrefix, enableAutoPipelining: true })),
    sentinel: (at) => ending(new Redis({ sentinels: [at], name: 'ringshard' })),
    cluster: (at) => ending(new Cluster([at], { lazyConnect: true, scaleReads: 'all' })),
    'cluster, prefix, auto-pipelining, no redirects': (at) =>
      ending(new Cluster([at], { redisOptions, keyPrefix, enableAutoPipelining: true, maxRedirections: 0 })),
  };
}

function nodeRedisKinds({ createClient, createClientPool, createCluster, createSentinel }: typeof redis6): Kinds {
  const commandOptions = { typeMapping: BUFFERS };
  const sentinel = (at: { host: string; port: number }) =>
    connected(createSentinel({ name: 'ringshard', sentinelRootNodes: [at] }));
  return {
    RESP2: (socket) => connected(createClient({ socket, RESP: 2 })),
    'RESP3, buffers': (socket) => connected(createClient({ socket, RESP: 3, commandOptions })),
    'with its own cache': (socket) => connected(createClient({ socket, RESP: 3, clientSideCache: {} })),
    withTypeMapping: async (socket) => (await connected(createClient({ socket }))).withTypeMapping(BUFFERS),
    'legacy()': async (socket) => (await connected(createClient({ socket }))).legacy(),
    'pool, buffers': async (socket) => (await connected(createClientPool({ socket }))).withTypeMapping(BUFFERS),
    sentinel,
    'leased from a sentinel': async (at) => (await sentinel(at)).acquire(),
    'cluster, buffers': (socket) =>
      connected(createCluster({ rootNodes: [{ socket }], defaults: { name }, commandOptions })),
  };
}

const LIBRARIES: Record<string, Kinds> = {
  'ioredis 5': ioredisKinds(ioredis5 as never),
  'ioredis 6': ioredisKinds(ioredis6),
  'node-redis 4': {
    plain: (socket) => connected(redis4.createClient({ socket })),
    legacyMode: (socket) => connected(redis4.createClient({ socket, legacyMode: true })),
    cluster: (socket) => connected(redis4.createCluster({ rootNodes: [{ socket }] })),
  },
  'node-redis 5': nodeRedisKinds(redis5 as never),
  'node-redis 6': {
    ...nodeRedisKinds(redis6),
    prefix: (socket) => connected(redis6.createClient({ socket, keyPrefix })),
    'pool, prefix': (socket) => connected(redis6.createClientPool({ socket, keyPrefix })),
    'sentinel, prefix': (at) =>
      connected(redis6.createSentinel({ name: 'ringshard', sentinelRootNodes: [at], keyPrefix })),
    'cluster, prefix': (socket) => connected(redis6.createCluster({ rootNodes: [{ socket }], keyPrefix })),
  },
};

const { cluster } = useCluster(1, { appendfsync: 'no' });
let groups: Groups;
beforeAll(async () => {
  groups = await Groups.start(2, { options: { appendfsync: 'no' } });
});
afterAll(() => groups.end());

describe.each(Object.entries(LIBRARIES))('%s', (_, kinds) => {
  it.each(Object.entries(kinds))('%s', async (kind, open) => {
    const node = (kind.includes('cluster') ? groups : cluster()).nodes[0] as ClusterNode;
    await ask(node, 'FLUSHALL');
    const prefix = kind.includes('prefix') ? keyPrefix : '';
    const [client, onError] = [open({ host: HOST, port: node.ports.client }), vi.fn()];
    const [options, tagged] = [
      { ...PATIENT, onError },
      { ttl: '1h', tags: ['t'] },
    ];
    const keys = [0, 1, 2, 3].map((bin) => `${tagIn(bin)}ö`).sort();

    const cache = createCache(client, options);
    const readAll = (value: number) =>
      Promise.all([...keys, ...keys].map((key) => cache.cached(key, tagged, () => value)));
    expect([await readAll(1), await readAll(2), cache.stats().loads]).toEqual([Array(8).fill(1), Array(8).fill(1), 4]);
    await cache.invalidate('t');
    expect(await readAll(3)).toEqual(Array(8).fill(3));
    expect(await ask(node, 'GET', prefix + keys[0])).toBe('3');

    if (kind !== 'legacy()') {
      const local = createCache(client, { ...options, local: true });
      for (const key of keys) await keepLocally(local, key, tagged, 4);
      expect(local.stats()).toMatchObject({ localKeys: 4, loads: 0 });
      await ask(node, 'CACHE.INVALIDATE', `${prefix}t`);
      await waitFor(() => local.stats().localKeys === 0);
    }

    const semantic = createSemanticCache(client, { ...options, name: 'n', dimensions: 2, metric: 'l2', distance: 1 });
    const scope = { scope: 'ö' };
    const answerAll = (x: number) =>
      Promise.all([0, 10, 20].map((y) => semantic.cached([x, y], { ...scope, ttl: '1h' }, () => x + y)));
    expect([await answerAll(0), await answerAll(0.5)]).toEqual(Array(2).fill([0, 10, 20]));
    expect(await semantic.find([0.5, 10], scope)).toEqual({ value: 10, distance: 0.25 });
    expect(await semantic.forget([0.5, 10], scope)).toBe(1);
    await semantic.clear('ö');
    expect(await ask(node, 'KEYS', '*semantic*')).toEqual([]);

    const keyv = new Keyv(new KeyvStore(client, options));
    await keyv.setMany([...keys, 'gone'].map((key) => ({ key, value: key })));
    expect([await keyv.delete('gone'), await keyv.has('gone'), await keyv.get(keys)]).toEqual([true, false, keys]);
    const seen: string[] = [];
    for await (const [key] of keyv.iterator()) seen.push(key);
    expect(seen.sort()).toEqual(keys);
    await keyv.clear();
    expect([await keyv.hasMany(keys), onError.mock.calls]).toEqual([Array(4).fill(false), []]);
  });
});
