/** The disk cache of one server, with its thread and a real file. */

import { closeSync, existsSync, mkdtempSync, openSync, rmSync, statSync, truncateSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { diskCounts, noise } from '../support/disk-cache.js';
import { freePort } from '../support/free-port.js';
import { type RawClient, request } from '../support/raw-client.js';
import { runTool } from '../support/saving-servers.js';
import { ifThorough } from '../support/seed.js';
import { type Options, runProgram } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { TextClient } from '../support/text-client.js';
import { names } from '../support/values.js';
import { sleep, waitFor } from '../support/wait.js';

const servers = useServers();
const MIB = 1024 ** 2;
const KEYS = names('k', 2000);
const contentOf = (key: string) => noise(key, 20_000);
const counts = async (client: RawClient) => diskCounts(await client.call('INFO', 'diskcache'));
const statusOf = async (client: RawClient) => /status:(\w+)/.exec(String(await client.call('INFO', 'diskcache')))?.[1];

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-disk-cache-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

/** However slow this machine's disk is, no read times out. */
async function start(options: Options = {}) {
  const dir = String(options.dir ?? newDirectory());
  const own = { dir, maxmemory: '16mb', 'disk-cache': '256mb', 'disk-cache-timeout': 600_000, ...options };
  const server = await servers.start(own, { args: ['cache'] });
  return { server, dir, client: await servers.open(server), file: join(dir, 'ringshard.cache') };
}

async function fill(client: RawClient, keys = KEYS): Promise<void> {
  client.send(Buffer.concat(keys.map((key) => request('SET', key, contentOf(key)))));
  expect(new Set(await client.replies(keys.length))).toEqual(new Set(['OK']));
}

/** The number of keys that are missing. Any other has its value. */
async function missesOf(client: RawClient, keys = KEYS): Promise<number> {
  client.send(Buffer.concat(keys.map((key) => request('GET', key))));
  const replies = await client.replies(keys.length);
  expect(keys.filter((key, i) => replies[i] !== null && !contentOf(key).equals(replies[i] as Buffer))).toEqual([]);
  return replies.filter((reply) => reply === null).length;
}

it.each([{ shards: 1 }, { shards: 2, 'debug-shard-threads': 'yes' }, ...ifThorough({ shards: 2, dispatch: 'ring' })])(
  'keeps a burst of several times its memory, for all protocols (%o)',
  async (options) => {
    const [memcachedPort, httpPort] = [await freePort(), await freePort()];
    const { client } = await start({ ...options, 'memcached-port': memcachedPort, 'http-port': httpPort });
    const memcached = await TextClient.open(memcachedPort);
    servers.later(() => memcached.close());
    const text = contentOf('item').toString('hex');
    expect(await memcached.ask(`set item 7 0 ${text.length}\r\n${text}\r\n`)).toBe('STORED\r\n');
    const item = await memcached.ask('gets item\r\n');
    const large = noise('large', 3 * MIB);
    await client.call('SET', 'large', large);
    await fill(client);
    expect(await missesOf(client)).toBe(0);
    await fill(client, names('more', 1000));
    expect(await memcached.ask('gets item\r\n')).toBe(item);
    const response = await fetch(`http://127.0.0.1:${httpPort}/v1/keys/k0`);
    expect(contentOf('k0').equals(Buffer.from(await response.arrayBuffer()))).toBe(true);
    // So many steps move the script to a thread.
    const long = "for i = 1, 3e6 do end return redis.call('STRLEN', 'k1') + redis.call('STRLEN', 'large')";
    expect(await client.call('EVAL', long, 0)).toBe(20_000 + large.length);
    expect(await client.call('INFO', 'stats')).toContain('evicted_keys:0\r\n');
    expect((await counts(client)).reads).toBeGreaterThan(1000);
  },
);

it('has a file of a fixed size for its owner alone, which a start replaces and a stop removes', async () => {
  const first = await start({ 'disk-cache': '32mb' });
  await fill(first.client, names('k', 5000));
  expect(statSync(first.file).size).toBe(32 * MIB);
  if (process.platform !== 'win32') expect(statSync(first.file).mode & 0o777).toBe(0o600);
  await first.server.kill();
  const second = await start({ dir: first.dir, 'disk-cache': '16mb' });
  expect([statSync(second.file).size, await second.client.call('DBSIZE')]).toEqual([16 * MIB, 0]);
  second.client.send(request('SHUTDOWN'));
  expect([await second.server.exited, existsSync(second.file)]).toEqual([0, false]);
});

it('leaves cold keys out of a snapshot, and out of a backup only on request', async () => {
  const first = await start();
  await fill(first.client);
  const cold = (await counts(first.client)).keys as number;
  const backUp = (...flags: string[]) =>
    runTool('backup', `redis://127.0.0.1:${first.server.port}`, join(first.dir, 'backup'), ...flags);
  expect(await backUp()).toMatch(/^1 .*keys in its disk cache.*--skip-cold/);
  expect(await backUp('--skip-cold')).toMatch(/^0 backed up/);
  expect(await first.client.call('SAVE')).toBe('OK');
  await first.server.kill();
  const { client } = await start({ dir: first.dir, save: '3600 1', maxmemory: '32mb' });
  await waitFor(async () => typeof (await client.call('DBSIZE')) === 'number');
  expect(await missesOf(client)).toBe(cold);
});

it("writes no more than the day's limit allows at once", async () => {
  const { client } = await start({ 'disk-cache-writes-per-day': 24 * 4 * MIB });
  await fill(client);
  const limited = await counts(client);
  expect(limited.written_bytes).toBeLessThan(4.2 * MIB);
  expect(Math.min(limited.written_values as number, limited.skipped_for_limit as number)).toBeGreaterThan(50);
  expect(await client.call('CONFIG', 'SET', 'disk-cache-writes-per-day', 0)).toBe('OK');
  await fill(client);
  expect(await missesOf(client)).toBe(0);
});

it.skipIf(process.platform === 'win32')('loses no key to a pause of the process', async () => {
  const { server, client } = await start({ 'disk-cache-timeout': 3000 });
  await fill(client, names('k', 1000));
  await client.call('CONFIG', 'SET', 'debug-disk-cache-fault', 'hanging');
  const [first] = (await client.call('KEYS', 'k?')) as Buffer[];
  const reading = missesOf(await servers.open(server), [String(first)]);
  await sleep(100);
  server.signal('SIGSTOP');
  await sleep(3200);
  server.signal('SIGCONT');
  await client.call('CONFIG', 'SET', 'debug-disk-cache-fault', 'none');
  expect(await reading).toBe(0);
});

describe('a bad disk costs cold keys, and nothing else', () => {
  const COLD = KEYS.slice(0, 500);

  it.each([
    ['overwritten', /Records in the disk cache are damaged/],
    // A write that was under way makes the file long again, with zeros where the records were.
    ['cut short', /A read of the disk cache has failed|Records in the disk cache are damaged/],
  ])('if the file is %s', async (damage, warning) => {
    const { server, client, file } = await start();
    await fill(client);
    if (damage === 'cut short') truncateSync(file, 0);
    else {
      const fd = openSync(file, 'r+');
      writeSync(fd, Buffer.alloc(16 * MIB));
      closeSync(fd);
    }
    expect([await missesOf(client, COLD), await missesOf(client, KEYS.slice(-100))]).toEqual([COLD.length, 0]);
    await waitFor(() => warning.test(server.output));
  });

  it.each([
    ['hanging', /A write of the disk cache has taken longer/],
    ...ifThorough(['failing', /A write of the disk cache has failed.*EIO/]),
    ['full', /A write of the disk cache has failed.*ENOSPC/],
  ])('if it is %s', async (fault, warning) => {
    const { server, client } = await start();
    await fill(client);
    await client.call('CONFIG', 'SET', 'debug-disk-cache-fault', fault, 'disk-cache-timeout', 100);
    await fill(client, names('more', 1000));
    expect(await missesOf(client, names('more', 1000).slice(-100))).toBe(0);
    // A full disk can still be read.
    const misses = await missesOf(client, COLD.slice(1));
    const length = await client.call('EVAL', "return redis.call('STRLEN', 'k0')", 0);
    if (fault !== 'full') expect([misses, length]).toEqual([COLD.length - 1, 0]);
    await waitFor(() => warning.test(server.output));
    await client.call('CONFIG', 'SET', 'debug-disk-cache-fault', 'none', 'disk-cache-timeout', 600_000);
    await waitFor(async () => (await statusOf(client)) === 'ok');
    await fill(client);
    expect(await missesOf(client)).toBe(0);
  });

  it('and does not keep the server from stopping', async () => {
    const { server, client } = await start({ 'debug-disk-cache-fault': 'hanging', 'disk-cache-timeout': 100 });
    await fill(client);
    client.send(request('SHUTDOWN'));
    expect(await server.exited).toBe(0);
  });
});

it.each([
  ['serve', /does not go with maxmemory-policy noeviction/],
  ['cache --appendonly yes', /does not go with a log on disk/],
  ['cache --join 127.0.0.1:1 --replicas 3', /needs a cluster with replicas 1/],
  ['cache --join 127.0.0.1:1 --cluster-storage disk', /does not go with a log on disk/],
  ['cache --disk-cache 1mb', /1mb is too little/],
])('is refused by ringshard %s', async (words, reason) => {
  const [command, ...rest] = words.split(' ');
  const { code, errors } = await runProgram([
    command as string,
    '--disk-cache',
    '1gb',
    '--dir',
    newDirectory(),
    ...rest,
  ]);
  expect([code, errors]).toEqual([2, expect.stringMatching(reason)]);
});

it('refuses the same changes while it runs', async () => {
  const { client, dir } = await start();
  expect(await client.call('CONFIG', 'SET', 'appendonly', 'yes')).toMatch(/does not go with a log on disk/);
  expect(await client.call('CONFIG', 'SET', 'maxmemory-policy', 'noeviction')).toMatch(/noeviction: the file takes/);
  expect(await client.call('INFO')).toMatch(/maxmemory_policy:allkeys-lru.*aof_enabled:0/s);
  expect(existsSync(join(dir, 'appendonlydir'))).toBe(false);
});
