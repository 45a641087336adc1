/** Loading an RDB file at startup. */

import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { type Client, type CreateServerOptions, createServer } from 'ringshard';
import { expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { isInstalled, REDIS_PEERS } from '../../support/installed.js';
import { redisServer } from '../../support/load/real-servers.js';
import { Random } from '../../support/random.js';
import { RawClient, request } from '../../support/raw-client.js';
import { SEED } from '../../support/seed.js';
import { runProgram, ServerProcess } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { anyKeys, codecEngine, decodeFile, encodeFile } from '../../support/snapshot.js';
import { TextClient } from '../../support/text-client.js';
import { withUnknownLibrary } from '../../support/unloadable.js';
import { waitFor } from '../../support/wait.js';

const servers = useServers();

function fixture(name: string): string {
  return join(import.meta.dirname, `../../fixtures/${name}`);
}

function directoryWith(file?: string): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-load-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  if (file !== undefined) copyFileSync(file, join(dir, 'dump.rdb'));
  return dir;
}

/** Starts an embedded server, which is faster than a process. */
async function begin(options: CreateServerOptions): Promise<{ client: Client; log: readonly string[] }> {
  const log: string[] = [];
  const server = await createServer({ ...options, onLog: (line) => log.push(line) });
  servers.later(() => server.close());
  return { client: server.client(), log };
}

it('loads a dump.rdb written by Redis', async () => {
  const { client } = await begin({ dir: directoryWith(fixture('redis-7.0-strings.rdb')), shards: 3 });
  expect(await client.call('DBSIZE')).toBe(9);
  expect(await client.call('GET', 'number')).toBe('12345');
  expect(await client.call('PEXPIRETIME', 'expires')).toBe(4_102_444_800_000);
  expect(await client.call('INFO', 'persistence')).toContain('rdb_last_load_keys_loaded:10');
  await client.call('SELECT', 9);
  expect(await client.call('GET', 'elsewhere')).toBe('here');
});

it('serves the loaded data to a client that connects during startup', async () => {
  const [dir, port] = [directoryWith(fixture('redis-7.0-strings.rdb')), await freePort()];
  const server = new ServerProcess(['--port', String(port), '--memcached-port', '0', '--http-port', '0', '--dir', dir]);
  servers.later(() => server.kill());
  const opened = () => RawClient.open(port).catch(() => undefined);
  let client = await opened();
  for (; client === undefined; client = await opened()) await after(1);
  servers.later(() => client.close());
  expect(await client.call('GET', 'number')).toBe('12345');
  await server.ready();
  expect(server.output).toMatch(/DB loaded from disk keys=10 file=\S+dump\.rdb ms=\d+/);
});

it('refuses unsupported types unless rdb-unknown-types is skip', async () => {
  const dir = directoryWith();
  writeFileSync(join(dir, 'dump.rdb'), withUnknownLibrary());
  await expect(begin({ dir })).rejects.toThrow(
    /dump.rdb can't be loaded: a function library fails.*--rdb-unknown-types skip/,
  );
  const { client, log } = await begin({ dir, rdbUnknownTypes: 'skip' });
  expect(log.join()).toContain('Not loaded: 1 function library');
  expect(await client.call('GET', 'short')).toBe('abc');
});

it('loads keys longer than one transfer chunk', async () => {
  const dir = directoryWith();
  const keys = Array.from({ length: 24 }, (_, i) => ({
    database: 0,
    key: Buffer.from(`${i}:`.repeat(i % 3 === 0 ? 2 : 50_000)),
    value: Buffer.from(`${i}`.repeat(i % 4 === 0 ? 20_000 : 1)),
    expiry: 0,
  }));
  writeFileSync(join(dir, 'dump.rdb'), encodeFile(codecEngine(), keys).file);
  const { client } = await begin({ dir, shards: 3 });
  expect(await client.call('DBSIZE')).toBe(keys.length);
  for (const [i, { key, value }] of keys.entries()) expect(await client.call('GET', key), `${i}`).toBe(`${value}`);
});

it('does not start with a damaged file, or one that is too large', async () => {
  const dir = directoryWith(fixture('redis-7.0-strings.rdb'));
  const file = join(dir, 'dump.rdb');
  const bytes = readFileSync(file);
  bytes[100] = (bytes[100] as number) ^ 1;
  writeFileSync(file, bytes);
  const damaged = await runProgram(['--port', '0', '--memcached-port', '0', '--dir', dir]);
  expect(damaged.code).toBe(1);
  expect(damaged.output.split('\n').filter((line) => line.includes(`${file} can't be loaded: `))).toHaveLength(1);
  const value = new Random(1).bytes(1000);
  const keys = Array.from({ length: 8000 }, (_, i) => ({ database: 0, key: Buffer.from(`${i}`), value, expiry: 0 }));
  writeFileSync(file, encodeFile(codecEngine(), keys).file);
  await expect(begin({ dir, maxmemory: '4mb' })).rejects.toThrow("there is not enough memory for it: see 'maxmemory'");
  const { client } = await begin({
    dir,
    maxmemory: '4mb',
    maxmemoryPolicy: 'allkeys-lru',
    maxmemoryCompression: false,
  });
  expect(await client.call('DBSIZE')).toBeGreaterThan(1000);
});

// A FIFO lets the test decide when loading ends.
it.skipIf(process.platform === 'win32')('reports loading on every protocol until done', async () => {
  const dir = directoryWith();
  execFileSync('mkfifo', [join(dir, 'dump.rdb')]);
  const [port, memcachedPort, httpPort] = [await freePort(), await freePort(), await freePort()];
  const ports = { port, 'memcached-port': memcachedPort, 'http-port': httpPort, bind: '127.0.0.1', shards: 1, dir };
  const server = new ServerProcess(Object.entries(ports).flatMap(([name, value]) => [`--${name}`, String(value)]));
  servers.later(() => server.kill());
  const readiness = async () => (await fetch(`http://127.0.0.1:${httpPort}/readyz`)).status;
  await waitFor(() =>
    readiness().then(
      (status) => status === 503,
      () => false,
    ),
  );
  const client = await RawClient.open(port);
  servers.later(() => client.close());
  expect(String(await client.call('GET', 'a'))).toMatch(/^-LOADING/);
  const info = String(await client.call('INFO', 'persistence'));
  expect(info).toContain('loading:1\r\n');
  expect(info).toMatch(/loading_total_bytes:\d+\r\nloading_rdb_used_mem:0\r\nloading_loaded_bytes:\d+/);
  const text = await TextClient.open(memcachedPort);
  servers.later(() => text.close());
  expect(await text.ask('get a\r\n')).toMatch(/^SERVER_ERROR/);
  writeFileSync(join(dir, 'dump.rdb'), readFileSync(fixture('redis-7.0-strings.rdb')));
  await waitFor(() => server.output.includes('Ready to accept connections'));
  expect(await client.call('GET', 'short')).toBe('abc');
  expect(await readiness()).toBe(200);
});

it.for(REDIS_PEERS)('exchanges files and values with $program', async (peer, { skip }) => {
  skip(!isInstalled(peer.program));
  const engine = codecEngine();
  const keys = anyKeys(new Random(SEED), 400, Date.now(), 30_000).filter(({ extension }) => extension === undefined);
  const dir = directoryWith();
  writeFileSync(join(dir, 'dump.rdb'), encodeFile(engine, keys).file);
  const redis = await redisServer(peer, '--dir', dir);
  servers.later(() => redis.stop());
  await redis.start();
  const there = await RawClient.open(redis.port);
  await waitFor(async () => !String(await there.call('DBSIZE')).startsWith('-'));
  const here = await servers.open(await servers.start({ shards: 2 }));
  let wrong = 0;
  for (const { database, key, value, expiry } of keys) {
    there.send(
      Buffer.concat([
        request('SELECT', database),
        request('GET', key),
        request('PEXPIRETIME', key),
        request('DUMP', key),
      ]),
    );
    const [, read, time, dump] = await there.replies(4);
    if (!value.equals(read as Buffer) || time !== (expiry || -1)) wrong++;
    here.send(Buffer.concat([request('RESTORE', key, 0, dump as Buffer, 'REPLACE'), request('DUMP', key)]));
    const [restored, dumped] = await here.replies(2);
    if (String(restored) !== 'OK') wrong++;
    there.send(
      Buffer.concat([request('RESTORE', key, expiry, dumped as Buffer, 'REPLACE', 'ABSTTL'), request('GET', key)]),
    );
    if (!value.equals((await there.replies(2))[1] as Buffer)) wrong++;
  }
  expect(wrong, `seed ${SEED}`).toBe(0);
  expect(await there.call('SAVE')).toBe('OK');
  const { decoder } = decodeFile(engine, readFileSync(join(dir, 'dump.rdb')));
  expect(decoder.digest, `seed ${SEED}`).toBe(encodeFile(engine, keys).digest);
  there.close();
});
