/** A recording of any clients, replayed on an equal server, has the hits and misses that the first server counted. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import type { LoadResult } from '../../../src/cli/load/result/result.js';
import { createCache } from '../../../src/library/adapters/index.js';
import { freePort } from '../../support/free-port.js';
import { type HttpOptions, startHttpServer } from '../../support/http-server.js';
import { folderOf } from '../../support/load/folders.js';
import { Random } from '../../support/random.js';
import { plain, RawClient } from '../../support/raw-client.js';
import { SEED, sized } from '../../support/seed.js';
import { runProgram } from '../../support/server-process.js';
import { TextClient } from '../../support/text-client.js';

async function start(options: HttpOptions) {
  const memcachedPort = await freePort();
  const { server, ask } = await startHttpServer({ memcachedPort, ...options });
  const redis = new Redis(server.port, '127.0.0.1');
  const memcached = await TextClient.open(memcachedPort);
  onTestFinished(async () => {
    redis.disconnect();
    memcached.close();
    await server.close();
  });
  const stat = async (name: string) => Number(new RegExp(`${name}:(\\d+)`).exec(await redis.info('stats'))?.[1]);
  const counts = async () => ({ hits: await stat('keyspace_hits'), misses: await stat('keyspace_misses') });
  return { port: server.port, ask, redis, memcached, stat, counts, cache: createCache(redis, { timeout: '10m' }) };
}

type Site = Awaited<ReturnType<typeof start>>;
type Visit = (site: Site, key: string, value: string, random: Random) => Promise<unknown>;

const send = ({ redis }: Site, line: string, key: string, value = '') =>
  redis.call(...(line.split(' ').map((word) => (word === '$' ? value : word.replace('%', key))) as [string]));

const typed =
  (write: string, ...reads: string[]): Visit =>
  async (site, key, value, random) => {
    await send(site, random.pick(reads), key, value);
    if (random.chance(0.4)) await send(site, write, key, value);
  };

/** Each stores what it has missed. */
const CACHES: Record<string, Visit> = {
  string: async ({ redis }, key, value) => (await redis.get(key)) ?? redis.setex(key, 3600, value),
  hash: async ({ redis }, key, value) => (await redis.hget(key, 'data')) ?? redis.hset(key, 'data', value),
  memcached: async ({ memcached }, key, value) =>
    (await memcached.ask(`get ${key}\r\n`)) === 'END\r\n' &&
    memcached.ask(`add ${key} 0 3600 ${value.length}\r\n${value}\r\n`),
  http: async ({ ask }, key, value) =>
    (await ask('GET', `/v1/keys/${key}`)).status === 404 && ask('PUT', `/v1/keys/${key}`, value),
  library: ({ cache }, key, value) => cache.cached(key, { ttl: '1h' }, () => value),
  tagged: ({ cache }, key, value) => cache.cached(key, { ttl: '1h', tags: [key.slice(-1)] }, () => value),
};

const MEMCACHED = [
  ...['get %', 'gets % %0', 'gat 3600 %', 'gat -1 %', 'touch % 0', 'touch % -1', 'delete %', 'incr % 1', 'decr % 1'],
  ...['set % 0 0', 'set % 0 -1', 'add % 0 4102444', 'replace % 0 3600', 'append % 0 0', 'prepend % 0 0'].map(
    (line) => `${line} 1\r\n7`,
  ),
  ...[
    'cas % 0 0 1 5\r\n7',
    'mg % v',
    'mg %n v N3600',
    'mg % T3600',
    'ms % 1 T3600\r\n7',
    'ms % 1 MR\r\n7',
    'md %',
    'md % I',
    'ma % N0',
  ],
];

const VISITS: Record<string, Visit> = {
  ...CACHES,
  text: ({ memcached }, key, _, random) => memcached.ask(`${random.pick(MEMCACHED).replaceAll('%', key)}\r\n`),
  other: typed('SET % $ GET', 'MGET % %0', 'EXISTS % %0', 'GETDEL %', 'TTL %', 'TYPE %', 'STRLEN %', 'DIGEST %'),
  fields: typed('HSET % a $', 'HGET % b', 'HMGET % b c', 'HMGET % a b', 'HGETALL %', 'HEXISTS % b', 'HSCAN % 0'),
  list: typed('RPUSH % $', 'LRANGE % 0 -1', 'LRANGE % 9 9', 'LLEN %', 'LPOP %'),
  set: typed('SADD % $', 'SMEMBERS %', 'SUNION % %0', 'SISMEMBER % b', 'SPOP %'),
  sorted: typed('ZADD % 0 a', 'ZSCORE % a', 'ZRANK % a', 'ZRANGE % 0 -1', 'UNLINK %'),
  stream: typed('XADD % * a $', 'XLEN %', 'XRANGE % - +'),
  json: typed('JSON.SET % . {"a":1}', 'JSON.GET %', 'JSON.TYPE %', 'JSON.DEL %'),
  script: ({ redis }, key) =>
    redis.eval("return redis.call('get', KEYS[1]) or redis.call('set', KEYS[1], 'a')", 1, key),
  transaction: ({ redis }, key) => redis.multi().get(key).incr(key).exec(),
  leased: typed('CACHE.SET % $', 'CACHE.LEASE % 3600000', 'CACHE.GET %', 'CACHE.GET %', 'DEL %'),
  invalidation: ({ cache }, key) => cache.invalidate([key.slice(-1)]),
};

async function record(site: Site, run: () => Promise<void>): Promise<string> {
  const monitor = await RawClient.open(site.port);
  await monitor.call('MONITOR');
  await run();
  await site.redis.echo('end');
  const lines: unknown[] = [];
  while (!String(lines.at(-1)).endsWith('"end"')) lines.push(plain(await monitor.reply()));
  monitor.close();
  return `${lines.join('\n')}\n`;
}

async function recordAndReplay(options: HttpOptions, run: (site: Site) => Promise<void>, ...args: string[]) {
  const [live, spare] = [await start(options), await start(options)];
  const folder = folderOf({ trace: await record(live, () => run(live)) });
  const files = ['--trace', join(folder, 'trace'), '--json', join(folder, 'json')];
  const url = `redis://127.0.0.1:${spare.port}`;
  const { code, output } = await runProgram(['load', url, ...files, '--speed', 'max', '--timeout', '100s', ...args]);
  const result: LoadResult = JSON.parse(readFileSync(join(folder, 'json'), 'utf8'));
  expect([code, result.totals.failed], output).toEqual([0, 0]);
  return { live, spare, output, ...result };
}

it.each([{}, { shards: 2 }])(
  `counts exactly the same for all protocols and types (%j, SEED=${SEED})`,
  async (options) => {
    const random = new Random(SEED);
    const { live, totals, usage } = await recordAndReplay(options, async (site) => {
      for (let i = 0; i < sized(9000); i++) {
        const [kind, visit] = random.pick([...Object.entries(VISITS), ...Array(4).fill(['text', VISITS.text])]);
        await visit(site, `${kind}:${random.below(40)}`, `value ${i}`, random);
      }
    });
    expect(totals).toMatchObject(await live.counts());
    expect(usage?.residentBytes).toBeGreaterThan(usage?.usedBytes as number);
  },
);

it(`stays within a point in a full cache that compresses shortened values (SEED=${SEED})`, async () => {
  const random = new Random(SEED);
  const page = () => Array.from({ length: 250 }, () => `<li class="item">${random.bytes(12).toString('hex')}</li>`);
  const pages = Array.from({ length: 900 }, () => page().join(''));
  const visit = async (site: Site) => {
    for (let i = 0; i < 18_000; i++) {
      const [kind, lookUp] = random.pick(Object.entries(CACHES));
      const id = random.below(1 + random.below(pages.length));
      await lookUp(site, `${kind}:${id}`, pages[id] as string, random);
    }
  };
  // With 8 MB, a server's own misses differ by a point between runs of the same requests. Here it is under a tenth.
  const options = { maxmemory: '24mb', maxmemoryPolicy: 'allkeys-lru' } as const;
  const { live, totals, output } = await recordAndReplay(options, visit, '-c', '1', '-P', '1');
  const percent = ({ hits, misses }: { hits: number; misses: number }) => (100 * misses) / (hits + misses);
  expect(await live.stat('evicted_keys')).toBeGreaterThan(100);
  expect(Math.abs(percent(totals) - percent(await live.counts()))).toBeLessThan(1);
  expect(output.split('\n')[1]).toMatch(/^warning: MONITOR has shortened long values/);
});
