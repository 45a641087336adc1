/** Unused memory is returned to the OS while clients write, with and without a log. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Cluster } from '../support/cluster/cluster.js';
import { ask } from '../support/cluster/retry.js';
import { check, Expected, openSetters, write } from '../support/durable-writers.js';
import { freePort } from '../support/free-port.js';
import { Random } from '../support/random.js';
import type { RawClient } from '../support/raw-client.js';
import { ifThorough, SEED } from '../support/seed.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const LIMIT_MS = 240_000;
const ROUNDS = 2;
const MIB = 1024 ** 2;
const FILLERS = Array.from({ length: 180 }, (_, i) => `filler:${i}`);
const VALUE = Buffer.alloc(MIB, 'x');

const servers = useServers();

async function residentBytes(client: RawClient): Promise<number> {
  return Number(/used_memory_rss:(\d+)/.exec(String(await client.call('INFO', 'memory')))?.[1]);
}

/** Increments until `isOver`, checking that the replies are consecutive. */
async function count(client: RawClient, key: string, isOver: () => boolean): Promise<number> {
  let last = 0;
  while (!isOver()) expect(await client.call('INCR', key)).toBe(++last);
  return last;
}

it.each(['no', ...ifThorough('yes')])(
  'releases memory with appendonly %s',
  { timeout: LIMIT_MS },
  async (appendonly) => {
    const dir = mkdtempSync(join(tmpdir(), 'ringshard-spare-'));
    servers.later(() => rmSync(dir, { recursive: true, force: true }));
    const [memcached, http] = [await freePort(), await freePort()];
    const options = {
      ...{
        dir,
        appendonly,
        save: appendonly === 'yes' ? '' : '3600 1',
        shards: 2,
        maxmemory: '1gb',
        'log-keep-size': 0,
        'auto-aof-rewrite-min-size': '100mb',
      },
      ...{ 'memcached-port': memcached, 'http-port': http, 'memcached-item-size-max': '8m' },
    };
    const server = await servers.start(options);
    const client = await servers.open(server);
    const expected = new Expected();
    const random = new Random(SEED);
    const writers = (await openSetters(server, memcached, http)).map(([name, set]) =>
      write(name, expected, random, set),
    );
    let isOver = false;
    const counts = [1, 2, 3, 4].map(async (i) => count(await servers.open(server), `count:${i}`, () => isOver));
    await client.call('SET', 'short', '1', 'PX', 100);
    await client.call('SET', 'long', '1', 'EX', 1000);
    const given = () => server.output.split('memory was given back').length - 1;
    for (let round = 1; round <= ROUNDS; round++) {
      for (const key of FILLERS) expect(await client.call('SET', key, VALUE)).toBe('OK');
      const full = await residentBytes(client);
      expect(await client.call('DEL', ...FILLERS)).toBe(FILLERS.length);
      const before = given();
      // The writers' remaining data may be too large for an automatic release.
      await waitFor(async () => (await client.call('MEMORY', 'PURGE')) === 'OK' && given() > before);
      await waitFor(async () => full - (await residentBytes(client)) > 100 * MIB);
    }
    expect(await client.call('EXISTS', 'short', 'long')).toBe(1);
    expect(await client.call('TTL', 'long')).toBeGreaterThan(500);
    isOver = true;
    for (const [i, last] of (await Promise.all(counts)).entries()) {
      expect(await client.call('GET', `count:${i + 1}`), `seed ${SEED}`).toBe(String(last));
      expect(last).toBeGreaterThan(0);
    }
    server.signal(appendonly === 'yes' ? 'SIGKILL' : 'SIGTERM');
    await server.exited;
    await Promise.all(writers);
    await check(await servers.start(options), expected);
    expect(server.output).not.toMatch(/has failed|unexpectedly/);
  },
);

it('releases memory on every node of a cluster', { timeout: LIMIT_MS }, async () => {
  const cluster = await Cluster.start(
    3,
    { shards: 2, maxmemory: '1gb', 'log-segment-size': '4mb', 'log-keep-size': 0 },
    false,
  );
  servers.later(() => cluster.end());
  const leader = await cluster.leader();
  const client = await leader.open();
  servers.later(() => client.close());
  for (const key of FILLERS) expect(await client.call('SET', key, VALUE)).toBe('OK');
  await cluster.settle();
  expect(await client.call('DEL', ...FILLERS)).toBe(FILLERS.length);
  let isOver = false;
  const counted = count(client, 'count', () => isOver);
  for (const node of cluster.nodes) {
    const own = await node.open();
    servers.later(() => own.close());
    const spare = async () => Number(/allocator_rss_bytes:(\d+)/.exec(String(await own.call('INFO', 'memory')))?.[1]);
    await waitFor(async () => (await own.call('MEMORY', 'PURGE')) === 'OK' && (await spare()) < 64 * MIB);
  }
  isOver = true;
  const last = await counted;
  await cluster.settle();
  for (const node of cluster.nodes) expect(await ask(node, 'GET', 'count')).toBe(String(last));
  const digests = await Promise.all(cluster.nodes.map((node) => ask(node, 'DEBUG', 'DIGEST')));
  expect(new Set(digests).size).toBe(1);
});
