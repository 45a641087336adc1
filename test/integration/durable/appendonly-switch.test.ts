/** CONFIG SET appendonly under load. After OK, kill -9 loses nothing; a failed switch changes nothing. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { fill, freeSpace, mountSmallDisk, unmount } from '../../support/cluster/full-disk.js';
import { check, Expected, openSetters, write } from '../../support/durable-writers.js';
import { freePort } from '../../support/free-port.js';
import { Random } from '../../support/random.js';
import type { RawClient } from '../../support/raw-client.js';
import { SEED } from '../../support/seed.js';
import type { Options, ServerProcess } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const LIMIT_MS = 120_000;
const COUNTERS = 8;

const servers = useServers();

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-on-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

const optionsIn = (dir: string): Options => ({ dir, shards: 2, 'log-segment-size': '1mb' });

const keepLog = (client: RawClient, value: 'yes' | 'no') => client.call('CONFIG', 'SET', 'appendonly', value);

async function isLogKept(client: RawClient): Promise<[option: unknown, info: string | undefined]> {
  const [, option] = (await client.call('CONFIG', 'GET', 'appendonly')) as string[];
  return [option, /aof_enabled:(\d)/.exec(String(await client.call('INFO', 'persistence')))?.[1]];
}

/** Kills the server and restarts it from its log. */
async function restart(server: ServerProcess, options: Options): Promise<ServerProcess> {
  await server.kill();
  return servers.start({ ...options, appendonly: 'yes' });
}

async function killed(server: ServerProcess, options: Options): Promise<RawClient> {
  return servers.open(await restart(server, options));
}

/** Increments until the server dies. Returns the last acknowledged value. */
async function count(client: RawClient, key: string): Promise<number> {
  for (let last = 0; ;) {
    const reply = await client.call('INCR', key).catch(() => undefined);
    if (typeof reply !== 'number') return last;
    expect(reply).toBe(++last);
  }
}

it('keeps existing data and applies each later write exactly once', { timeout: LIMIT_MS }, async () => {
  const random = new Random(SEED);
  const [memcached, http] = [await freePort(), await freePort()];
  const options = {
    ...optionsIn(newDirectory()),
    ...{ 'memcached-port': memcached, 'http-port': http, 'memcached-item-size-max': '8m' },
  };
  const server = await servers.start(options);
  const client = await servers.open(server);
  const before = Array.from({ length: 20_000 }, (_, i) => [`old:${i}`, `value ${i}`]).flat();
  expect(await client.call('MSET', ...before)).toBe('OK');
  const expected = new Expected();
  const writers = (await openSetters(server, memcached, http)).map(([name, set]) => write(name, expected, random, set));
  const counters = await Promise.all(Array.from({ length: COUNTERS }, () => servers.open(server)));
  const counts = counters.map((each, i) => count(each, `count:${i}`));
  // Writes made while the log is off survive only in the next log's initial snapshot.
  for (const value of ['yes', 'no', 'yes'] as const) {
    expect(await keepLog(client, value)).toBe('OK');
    expect(await isLogKept(client)).toEqual(value === 'yes' ? ['yes', '1'] : ['no', '0']);
  }
  const restarted = await restart(server, options);
  await Promise.all(writers);
  await check(restarted, expected);
  const next = await servers.open(restarted);
  for (const [i, last] of (await Promise.all(counts)).entries()) {
    // One more INCR may have been in flight.
    expect([last, last + 1], `seed ${SEED}`).toContain(Number(await next.call('GET', `count:${i}`)));
    expect(last).toBeGreaterThan(0);
  }
  expect(await next.call('EXISTS', ...before.filter((_, i) => i % 2 === 0))).toBe(20_000);
});

it('serializes concurrent switches', async () => {
  const options = optionsIn(newDirectory());
  const server = await servers.start(options);
  const clients = await Promise.all([1, 2, 3, 4].map(() => servers.open(server)));
  const wishes = clients.map((client, i) => keepLog(client, i % 2 === 0 ? 'yes' : 'no'));
  expect(await Promise.all(wishes)).toEqual(['OK', 'OK', 'OK', 'OK']);
  const [client] = clients as [RawClient];
  expect(await isLogKept(client)).toEqual(['no', '0']);
  // The log supersedes this dump, so later starts must not warn about it.
  expect(await client.call('SAVE')).toBe('OK');
  expect(await keepLog(client, 'yes')).toBe('OK');
  expect(await keepLog(client, 'yes')).toBe('OK');
  await client.call('SET', 'a', '1');
  const next = await restart(server, options);
  expect(await (await servers.open(next)).call('GET', 'a')).toBe('1');
  expect(next.output).not.toContain('is not read');
});

it('keeps enforcing TTLs and maxmemory', { timeout: LIMIT_MS }, async () => {
  const options = {
    ...optionsIn(newDirectory()),
    maxmemory: '16mb',
    'maxmemory-policy': 'allkeys-lru',
    'maxmemory-compression': 'no',
  };
  const server = await servers.start(options);
  const client = await servers.open(server);
  const fillUp = async (prefix: string) => {
    for (let i = 0; i < 300; i++) expect(await client.call('SET', `${prefix}${i}`, 'x'.repeat(100_000))).toBe('OK');
    return Number(/used_memory:(\d+)/.exec(String(await client.call('INFO', 'memory')))?.[1]);
  };
  await fillUp('a');
  await client.call('SET', 'short', '1', 'PX', 300);
  await client.call('SET', 'long', '1', 'EX', 1000);
  expect(await keepLog(client, 'yes')).toBe('OK');
  await waitFor(async () => (await client.call('EXISTS', 'short')) === 0);
  expect(await client.call('TTL', 'long')).toBeGreaterThan(900);
  expect(await fillUp('b')).toBeLessThan(40 * 1024 ** 2);
  expect(await keepLog(client, 'no')).toBe('OK');
  expect(await fillUp('c')).toBeLessThan(40 * 1024 ** 2);
  await client.call('SET', 'short', '1', 'PX', 100);
  await waitFor(async () => (await client.call('EXISTS', 'short')) === 0);
});

it('refuses to overwrite a log that it has not loaded', async () => {
  const options = optionsIn(newDirectory());
  const first = await servers.start({ ...options, appendonly: 'yes' });
  await (await servers.open(first)).call('SET', 'a', 'in the log');
  await first.kill();
  const second = await servers.start({ ...options, appendonly: 'no', save: '' });
  const client = await servers.open(second);
  expect(await keepLog(client, 'yes')).toMatch(
    /^-ERR CONFIG SET failed \(possibly related to argument 'appendonly'\) - the log in \S+ has not been read: start with/,
  );
  expect(await isLogKept(client)).toEqual(['no', '0']);
  expect(await (await killed(second, options)).call('GET', 'a')).toBe('in the log');
});

it('reports why the log cannot be created, and keeps running', async () => {
  const dir = newDirectory();
  writeFileSync(join(dir, 'appendonlydir'), 'no directory');
  const client = await servers.open(await servers.start(optionsIn(dir)));
  expect(await client.call('CONFIG', 'SET', 'timeout', '7', 'appendonly', 'yes')).toMatch(
    /^-ERR CONFIG SET failed .*'appendonly'\) - \S+appendonlydir: can't be used for the log: /,
  );
  expect(await client.call('CONFIG', 'GET', 'timeout')).toEqual(['timeout', '0']);
  expect(await isLogKept(client)).toEqual(['no', '0']);
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  rmSync(join(dir, 'appendonlydir'));
  expect(await keepLog(client, 'yes')).toBe('OK');
});

it('abandons the switch when the disk is full', { timeout: LIMIT_MS }, async ({ skip }) => {
  const dir = newDirectory();
  const problem = mountSmallDisk(dir, 32);
  if (problem !== undefined) skip(problem);
  servers.later(() => unmount(dir));
  const options = { ...optionsIn(dir), 'cluster-write-timeout': 500 };
  const server = await servers.start(options);
  const client = await servers.open(server);
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  expect(await keepLog(client, 'yes')).toBe('OK');
  expect(await keepLog(client, 'no')).toBe('OK');
  const files = () => readdirSync(join(dir, 'appendonlydir')).filter((name) => !name.startsWith('lock'));
  const log = readFileSync(join(dir, 'appendonlydir', files()[0] as string));
  // Incompressible data that exceeds the disk's capacity.
  const value = new Random(1).bytes(1e6);
  for (let i = 0; i < 40; i++) expect(await client.call('SET', `k${i}`, value)).toBe('OK');
  expect(await keepLog(client, 'yes')).toMatch(/^-ERR CONFIG SET failed .*(ENOSPC|no room)/);
  expect(await isLogKept(client)).toEqual(['no', '0']);
  expect(await client.call('SET', 'a', '2')).toBe('OK');
  expect(readFileSync(join(dir, 'appendonlydir', files()[0] as string)).equals(log)).toBe(true);
  expect(readdirSync(join(dir, 'snapshotdir')).filter((name) => name.startsWith('new-'))).toEqual([]);
  fill(dir);
  expect(await keepLog(client, 'yes')).toMatch(/^-ERR CONFIG SET failed/);
  freeSpace(dir);
  expect(await client.call('SET', 'a', '3')).toBe('OK');
  // The value from when the log was switched off.
  expect(await (await killed(server, options)).call('GET', 'a')).toBe('1');
});

it('shuts down cleanly during a switch', async () => {
  const options = { ...optionsIn(newDirectory()), save: '3600 1' };
  const server = await servers.start(options);
  const client = await servers.open(server);
  await client.call('SET', 'a', '1');
  const wish = keepLog(client, 'yes').catch(() => 'gone');
  server.signal('SIGTERM');
  expect(await server.exited).toBe(0);
  await wish;
  expect(await (await servers.open(await servers.start(options))).call('GET', 'a')).toBe('1');
});

it('cannot be switched off in a cluster', async () => {
  const options = optionsIn(newDirectory());
  const client = await servers.open(await servers.start({ ...options, 'cluster-enabled': 'yes' }));
  expect(await keepLog(client, 'yes')).toBe('OK');
  expect(await keepLog(client, 'no')).toMatch(/ - a node of a cluster always keeps a log$/);
  expect(await isLogKept(client)).toEqual(['yes', '1']);
});
