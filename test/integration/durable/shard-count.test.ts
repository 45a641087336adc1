/** A server starts on its log with any number of shards, and any number of databases that has room for the keys. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { stateOf, USED_DATABASES, writeMixed } from '../../support/mixed-writes.js';
import { Random } from '../../support/random.js';
import { request } from '../../support/raw-client.js';
import { SEED } from '../../support/seed.js';
import type { Options, ServerProcess } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';

const OUT_OF_RANGE = '-ERR DB index is out of range';
const servers = useServers();

/** Returns a function that kills the server, if any, and starts one on the same directory. */
function restarter() {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-shards-'));
  servers.later(() => rmSync(dir, { recursive: true }));
  let server: ServerProcess | undefined;
  return async (options: Options) => {
    await server?.kill();
    const memcached = await freePort();
    const common = {
      dir,
      'snapshot-dirname': 'images',
      appendonly: 'yes',
      'log-segment-size': '1mb',
      'enable-debug-command': 'yes',
      'memcached-port': memcached,
    };
    server = await servers.start({ ...common, ...options });
    const client = await servers.open(server);
    const compact = async () => {
      await client.call('BGREWRITEAOF');
      await expect.poll(() => readdirSync(join(dir, 'images')).some((name) => /^\d+-\d+\.rdb$/.test(name))).toBe(true);
    };
    return { client, compact, ports: { client: server.port, memcached } };
  };
}

it(`keeps values, expiry times and CAS ids through changes of both (SEED=${SEED})`, async () => {
  const random = new Random(SEED);
  const restart = restarter();
  let before: unknown;
  for (const [i, shards] of [1, 4, 2, 1, 7].entries()) {
    const dispatch = ['auto', 'ring', 'direct'][i % 3] as string;
    const { ports, compact } = await restart({ shards, dispatch, databases: random.between(USED_DATABASES, 64) });
    if (before !== undefined) expect(await stateOf(ports), `${shards} shards`).toEqual(before);
    if (shards === 2) await compact();
    await writeMixed(ports, random);
    before = await stateOf(ports);
  }
});

it('evicts the same keys in a replay', async () => {
  const restart = restarter();
  const { client, ports } = await restart({
    shards: 1,
    'maxmemory-policy': 'allkeys-lru',
    'maxmemory-compression': 'no',
  });
  client.send(Buffer.concat(Array.from({ length: 1000 }, (_, i) => request('SET', i, 'v'.repeat(6000)))));
  await client.replies(1000);
  await client.call('CONFIG', 'SET', 'maxmemory', '4mb');
  await expect.poll(() => client.call('DBSIZE')).toBeLessThan(1000);
  await client.call('CONFIG', 'SET', 'maxmemory', '100mb');
  // These pass an eviction round that is still under way.
  for (let i = 0; i < 2; i++) await client.call('INCR', 'last');
  const before = await stateOf(ports);
  expect(await stateOf((await restart({ shards: 3 })).ports)).toEqual(before);
});

it('refuses too few databases, and does not redo what failed for lack of them', async () => {
  const restart = restarter();
  let { client, compact } = await restart({ shards: 2 });
  await client.call('MSET', 'a', 1, 'b', 2);
  await client.call('MOVE', 'a', 9);
  await compact();
  await expect(restart({ databases: 9 })).rejects.toThrow('keys in database 9: start with --databases 10 or more');

  ({ client } = await restart({ shards: 3, databases: 10 }));
  const targets = ['c', 'dd', 'eee', '{b}'];
  for (const target of targets) expect(await client.call('COPY', 'b', target, 'DB', 9)).toBe(1);
  await client.call('SWAPDB', 9, 1);

  ({ client } = await restart({ shards: 2, databases: 2 }));
  const keyspace = await client.call('INFO', 'keyspace');
  expect(keyspace).toMatch(/db0:keys=1,.*db1:keys=5,/s);
  for (const target of targets) expect(await client.call('COPY', 'b', target, 'DB', 5)).toBe(OUT_OF_RANGE);
  expect(await client.call('MOVE', 'b', 5)).toBe(OUT_OF_RANGE);
  expect(await client.call('SWAPDB', 1, 5)).toBe(OUT_OF_RANGE);

  ({ client } = await restart({ shards: 5 }));
  expect(await client.call('INFO', 'keyspace')).toBe(keyspace);
});
