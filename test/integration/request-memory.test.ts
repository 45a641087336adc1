/** The memory that a huge request or reply has taken returns to the system, and the server works on in its new memories. */
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { freePort } from '../support/free-port.js';
import { plain, type RawClient, request } from '../support/raw-client.js';
import { ifThorough } from '../support/seed.js';
import type { Options, ServerProcess } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { TextClient } from '../support/text-client.js';
import { waitFor } from '../support/wait.js';

const MIB = 1024 ** 2;
const BYTES = 120 * MIB;
const HUGE = Buffer.alloc(BYTES, 'abcdefg');
const PIECES = Array.from({ length: BYTES / 8192 }, (_, i) => HUGE.subarray(i * 8192, (i + 1) * 8192));
const LOG: Options = { appendonly: 'yes', appendfsync: 'no' };

const servers = useServers();

interface Started {
  readonly server: ServerProcess;
  readonly client: RawClient;
  readonly memcached: number;
  readonly http: number;
}

async function start(options: Options): Promise<Started> {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-requests-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  const [memcached, http] = [await freePort(), await freePort()];
  const ports = { 'memcached-port': memcached, 'http-port': http, 'http-api': 'read-write' };
  const limits = { maxmemory: '1gb', 'memcached-item-size-max': '128mb', 'http-body-limit': '200mb' };
  const server = await servers.start({ dir, save: '', shards: 2, ...ports, ...limits, ...options });
  return { server, client: await servers.open(server), memcached, http };
}

async function residentBytes(client: RawClient): Promise<number> {
  return Number(/used_memory_rss:(\d+)/.exec(String(await client.call('INFO', 'memory')))?.[1]);
}

/** Each leaves the key `huge`, or none. */
const WAYS: Readonly<Record<string, (started: Started) => Promise<void>>> = {
  'a long value': async ({ client }) => expect(await client.call('SET', 'huge', HUGE)).toBe('OK'),
  'many arguments and a long reply': async ({ client }) => {
    expect(await client.callWith(['RPUSH', 'huge', ...PIECES])).toBe(PIECES.length);
    expect(await client.call('LRANGE', 'huge', 0, -1)).toHaveLength(PIECES.length);
  },
  'a long reply that is not read': async ({ server, client }) => {
    expect(await client.callWith(['RPUSH', 'huge', ...PIECES])).toBe(PIECES.length);
    const stalled = connect(server.port, '127.0.0.1');
    stalled.write(request('LRANGE', 'huge', 0, -1));
    await waitFor(async () => /omem=\d{9}/.test(String(await client.call('CLIENT', 'LIST'))));
    stalled.destroy();
  },
  'a transaction': async ({ client }) => {
    const pushes = PIECES.map((piece) => request('RPUSH', 'huge', piece));
    client.send(Buffer.concat([request('MULTI'), ...pushes, request('EXEC')]));
    expect((await client.replies(PIECES.length + 2)).at(-1)).toHaveLength(PIECES.length);
  },
  'a script': async ({ client }) => expect(await client.call('EVAL', 'return ARGV[1]', 0, HUGE)).toHaveLength(BYTES),
  memcached: async ({ memcached }) => {
    const client = await TextClient.open(memcached);
    servers.later(() => client.close());
    expect(await client.ask(`set huge 0 0 ${BYTES}\r\n${HUGE.toString('latin1')}\r\n`)).toBe('STORED\r\n');
  },
  HTTP: async ({ http }) => {
    const url = `http://127.0.0.1:${http}/v1/keys/huge`;
    expect((await fetch(url, { method: 'PUT', body: HUGE })).ok).toBe(true);
    expect((await (await fetch(url)).arrayBuffer()).byteLength).toBe(BYTES);
  },
};

const cases = (options: Options) => Object.keys(WAYS).map((way) => [way, options] as const);

/** Of a logged transaction's many short buffers, the C allocator keeps more than the bound. */
const logged = cases(LOG).filter(([way]) => way !== 'a transaction');

it.each([...cases({}), ...logged.slice(0, 1), ...ifThorough(...logged.slice(1))])(
  'returns the memory of %s, with %j',
  { timeout: 180_000 },
  async (way, options) => {
    const started = await start(options);
    const { client } = started;
    const before = await residentBytes(client);
    await WAYS[way]?.(started);
    await client.call('DEL', 'huge');
    // Threads that have started meanwhile take some, but any one copy of the request takes more.
    await waitFor(async () => (await residentBytes(client)) < before + 0.75 * BYTES, 60_000);
  },
);

it.each([{}, { ...LOG, 'debug-shard-threads': 'yes' }, ...ifThorough<Options>({ dispatch: 'ring' }, LOG)])(
  'keeps what clients have begun when it changes its memories, with %j',
  { timeout: 180_000 },
  async (options) => {
    const { server, client, memcached } = await start({ ...options, 'maxmemory-policy': 'allkeys-lru' });
    const [blocked, queueing, partial, subscriber, restricted] = (await Promise.all(
      Array.from({ length: 5 }, () => servers.open(server)),
    )) as [RawClient, RawClient, RawClient, RawClient, RawClient];
    const script = ['EVAL', "return redis.call('INCR', KEYS[1])", 1, 'count'];
    await client.call('ACL', 'SETUSER', 'reader', 'on', 'nopass', '+get', '~open*');
    await restricted.call('AUTH', 'reader', 'any');
    await subscriber.call('SUBSCRIBE', 'news');
    blocked.send(request('BLPOP', 'jobs', 0));
    await queueing.call('MULTI');
    await queueing.call('SET', 'queued', 'before');
    const value = HUGE.subarray(0, MIB);
    const halves = request('SET', 'halves', value);
    partial.send(halves.subarray(0, MIB / 2));
    expect(await client.callWith(script)).toBe(1);

    await client.call('SET', 'huge', HUGE);
    const full = await residentBytes(client);
    await client.call('DEL', 'huge');
    let count = 1;
    await waitFor(async () => {
      await client.call('MEMORY', 'PURGE');
      expect(await client.callWith(script)).toBe(++count);
      const given = [...server.output.matchAll(/memory was given back.* bytes=(\d+)/g)];
      return given.reduce((sum, [, bytes]) => sum + Number(bytes), 0) > 1.5 * BYTES;
    }, 60_000);

    // This client's next read still goes into the old memory, which stays until then.
    partial.send(halves.subarray(MIB / 2));
    expect(plain(await partial.reply())).toBe('OK');
    await waitFor(async () => (await residentBytes(client)) < full - 1.5 * BYTES, 60_000);
    expect(await client.call('GET', 'halves')).toBe(value.toString());
    await queueing.call('APPEND', 'queued', ' and after');
    expect(await queueing.call('EXEC')).toEqual(['OK', 16]);
    await client.call('RPUSH', 'jobs', 'job');
    expect(plain(await blocked.reply())).toEqual(['jobs', 'job']);
    client.send(Buffer.concat(['a', 'b', 'c'].map((message) => request('PUBLISH', 'news', message))));
    expect(await client.replies(3)).toEqual([1, 1, 1]);
    expect((await subscriber.replies(3)).map((reply) => (plain(reply) as string[])[2])).toEqual(['a', 'b', 'c']);
    expect([await restricted.call('GET', 'open'), await restricted.call('GET', 'count')]).toEqual([
      null,
      expect.stringMatching(/^-NOPERM/),
    ]);
    const text = await TextClient.open(memcached);
    servers.later(() => text.close());
    expect(await text.ask('get count\r\n')).toContain(`\r\n${count}\r\n`);
    // The shards still share their budget.
    await client.call('CONFIG', 'SET', 'maxmemory', '16mb', 'maxmemory-compression', 'no');
    for (let i = 0; i < 60; i++) expect(await client.call('SET', `filler:${i}`, value)).toBe('OK');
    await waitFor(async () => Number(await client.call('DBSIZE')) < 22);
    expect(server.output).not.toMatch(/has failed|unexpectedly/);
  },
);
