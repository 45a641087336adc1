/** Clients and caches for the tests of `ringshard/cache`. They end with their test. */
import { Cluster, Redis, type RedisOptions } from 'ioredis';
import { createClient } from 'redis';
import { createClient as createClient4 } from 'redis4';
import { createClient as createClient5 } from 'redis5';
import type { Cache, CachedOptions } from 'ringshard/cache';
import { onTestFinished } from 'vitest';
import { Link } from './cluster/link.js';
import { waitFor } from './wait.js';

export const HOST = '127.0.0.1';
/** With these options, a busy machine is no outage. */
export const PATIENT = { timeout: '1m', onError: () => {} };

function ending<Client extends Redis | Cluster>(client: Client): Client {
  client.on('error', () => {});
  onTestFinished(() => client.disconnect());
  return client;
}

export const ioredisAt = (port: number, options: RedisOptions = {}): Redis =>
  ending(new Redis({ host: HOST, port, retryStrategy: () => 20, ...(options as object) }));

async function nodeRedisAt(create: typeof createClient, port: number) {
  const client = create({ socket: { host: HOST, port } }).on('error', () => {});
  onTestFinished(() => client.disconnect());
  await client.connect();
  return client;
}

/** Each opens a plain client, which has connected. */
export const CLIENTS = {
  ioredis: async (port: number) => {
    const client = ioredisAt(port);
    await client.ping();
    return client;
  },
  'node-redis 4': (port: number) => nodeRedisAt(createClient4 as never, port),
  'node-redis 5': (port: number) => nodeRedisAt(createClient5 as never, port),
  'node-redis 6': (port: number) => nodeRedisAt(createClient, port),
};

export const clusterAt = (ports: readonly number[], options: object = {}): Cluster =>
  ending(
    new Cluster(
      ports.map((port) => ({ host: HOST, port })),
      options,
    ),
  );

export async function proxyTo(port: number): Promise<Link> {
  const link = await Link.open('client', 'server', port);
  onTestFinished(() => link.close());
  return link;
}

/** Reads a key until that is a local hit. */
export function keepLocally(cache: Cache, key: string, options: CachedOptions, value: unknown): Promise<void> {
  const before = cache.stats().localHits;
  return waitFor(async () => {
    for (let i = 0; i < 2; i++) await cache.cached(key, options, () => value);
    return cache.stats().localHits > before;
  });
}
