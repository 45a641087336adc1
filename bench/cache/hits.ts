/** `npm run bench -- cache --hits`: hits of `cached()`, against ioredis's GET and JSON.parse on Redis and Valkey. */
import { Redis } from 'ioredis';
import { createCache } from 'ringshard/cache';
import { HIT_CALLERS, HIT_PLACES } from '../figures/rows.js';
import { REDIS_COLUMNS } from '../support/comparison.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import type { Peers } from '../support/peers.js';
import type { Report } from '../support/report.js';
import { rotated } from '../support/rounds.js';
import { redisCommand, ringshardCommand, type ServerCommand, withServer } from '../support/servers.js';
import { judge, type Target, targetTable, timesFaster } from '../support/targets.js';
import type { Options } from './options.js';

type Read = (key: string) => Promise<{ readonly id: number }>;

const KEYS = Array.from({ length: 1000 }, (_, i) => `product:${i}`);
const SLICES = 5;
const SLICE_MS = 100;
const LIMITS = { remote: timesFaster(0.85, 1), local: timesFaster(5, 30) };

const TARGETS: readonly Target[] = HIT_PLACES.flatMap((server) =>
  HIT_CALLERS.map((n) => ({
    text: `${server}, ${countText(n, 'caller')}`,
    figure: `hits/${n}`,
    server,
    ...LIMITS[server],
  })),
);

/** About 1 kB of JSON. */
const productOf = (id: number) => ({
  id,
  name: `Desk lamp ${id}`,
  description: 'An arm with two joints, and a heavy base. '.repeat(12),
  categories: ['home', 'lighting', 'office'],
  variants: Array.from({ length: 7 }, (_, i) => ({
    sku: `LAMP-${id}-${i}`,
    price: 29.5 + i,
    stock: 10 * i,
    sale: i === 0,
  })),
});

async function peerReader(redis: Redis): Promise<Read> {
  await Promise.all(KEYS.map((key, id) => redis.set(key, JSON.stringify(productOf(id)), 'EX', 3600)));
  return async (key) => JSON.parse((await redis.get(key)) as string);
}

async function cachedReader(redis: Redis, local: boolean): Promise<Read> {
  const cache = createCache(redis, { local, timeout: '1m' });
  const read = (key: string, load: () => { id: number }) =>
    cache.cached(key, { ttl: '1h', tags: ['products', key] }, load);
  await Promise.all(KEYS.map((key, id) => read(key, () => productOf(id))));
  return (key) => read(key, () => ({ id: -1 }));
}

async function hitsPerSecond(read: Read, callers: number, ms: number): Promise<number> {
  const since = performance.now();
  let [hits, isOver] = [0, false];
  const call = async () => {
    while (!isOver) {
      const id = hits++ % KEYS.length;
      if ((await read(KEYS[id] as string)).id !== id) throw new Error(`${KEYS[id]} was no hit`);
      if (id % 50 === 0) isOver = performance.now() >= since + ms;
    }
  };
  await Promise.all(Array.from({ length: callers }, call));
  return (1000 * hits) / (performance.now() - since);
}

/** Runs all servers at once, each with a client. */
function withClients(
  [command, ...rest]: readonly ServerCommand[],
  work: (clients: Redis[]) => Promise<void>,
): Promise<void> {
  if (command === undefined) return work([]);
  return withServer(command, ({ port }) => {
    const redis = new Redis(port, '127.0.0.1');
    return withClients(rest, (others) => work([redis, ...others])).finally(() => redis.disconnect());
  });
}

async function measureRound(readers: [string, Read][], callers: number, smoke: boolean): Promise<Map<string, number>> {
  const rates = new Map<string, number>();
  for (let slice = 0; slice < SLICES; slice++) {
    for (const [name, read] of rotated(readers, slice))
      rates.set(name, (rates.get(name) ?? 0) + (await hitsPerSecond(read, callers, smoke ? 1 : SLICE_MS)) / SLICES);
  }
  return rates;
}

export async function measureHits({ rounds, smoke }: Options, peers: Peers): Promise<Report & { metrics: Metrics }> {
  const metrics = new Metrics();
  // Two servers, so that the remote hits do not pay for tracking.
  const commands = [
    ...HIT_PLACES.map((place) => ringshardCommand(place, [])),
    ...peers.redisPeers.map((peer) => redisCommand(peer)),
  ];
  await withClients(commands, async (clients) => {
    const readers: [string, Read][] = [];
    for (const [i, { name }] of commands.entries()) {
      const redis = clients[i] as Redis;
      readers.push([name, await (name in LIMITS ? cachedReader(redis, name === 'local') : peerReader(redis))]);
    }
    for (const callers of HIT_CALLERS) {
      const info = {
        id: `hits/${callers}`,
        group: 'Hits',
        label: countText(callers, 'caller'),
        unit: 'per second',
      } as const;
      await measureRound(readers, callers, smoke);
      for (let round = 0; round < rounds; round++)
        for (const [name, rate] of await measureRound(readers, callers, smoke)) metrics.add(info, name, round, rate);
    }
  });
  return {
    setup: `${countText(rounds, 'round')} of ${SLICES * SLICE_MS} ms after one to warm up; ${countText(KEYS.length, 'key')} with two tags each; one client of ioredis, over loopback`,
    peers,
    metrics,
    columns: [...REDIS_COLUMNS, ...HIT_PLACES.map((name) => ({ name, title: name, role: 'ours' as const }))],
    tables: [targetTable(judge(metrics, TARGETS))],
  };
}
