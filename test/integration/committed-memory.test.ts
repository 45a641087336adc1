/** A server under a limit on committed memory, as Windows always has. Needs Linux, for `prlimit`. */

import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { plain, type RawClient, request } from '../support/raw-client.js';
import { ifThorough } from '../support/seed.js';
import { type Options, runProgram, type ServerProcess } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const MIB = 1024 ** 2;
/** Far less than one memory of full size, beside what Node.js commits for its threads. */
const LIMITED = ['prlimit', `--data=${3 * 1024 * MIB}`, process.execPath];
const VALUE = randomBytes(50_000).toString('hex');
const LOG: Options = { appendonly: 'yes', appendfsync: 'no' };

const servers = useServers();

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-committed-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

/** Lets the server commit only so much more. */
function allowMore({ pid }: ServerProcess, bytes: number | 'unlimited'): void {
  const committed = Number(/VmData:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1024;
  execFileSync('prlimit', [`--pid=${pid}`, `--data=${bytes === 'unlimited' ? bytes : committed + bytes}:`]);
}

/** Sets `key:0` and so on. Returns the replies. */
async function fill(client: RawClient, count: number): Promise<unknown[]> {
  const replies: unknown[] = [];
  for (let from = 0; from < count; from += 10) {
    client.send(Buffer.concat(Array.from({ length: 10 }, (_, i) => request('SET', `key:${from + i}`, VALUE))));
    replies.push(...(await client.replies(10)).map(plain));
  }
  return replies;
}

it.each([{}, ...ifThorough(LOG)])(
  'grows, saves, loads and serves the tools, with %j',
  { timeout: 120_000 },
  async (settings) => {
    const options = { ...settings, dir: newDirectory(), shards: 2, maxmemory: '3gb', save: '3600 1' };
    const first = await servers.start(options, { node: LIMITED });
    const client = await servers.open(first);
    expect(new Set(await fill(client, 1000))).toEqual(new Set(['OK']));
    await client.call('SET', 'k'.repeat(2 * MIB), Buffer.alloc(40 * MIB, 'long'));
    await client.call('HSET', 'hash', 'field', Buffer.alloc(5 * MIB, 'long'));
    const digest = await client.call('DEBUG', 'DIGEST');
    expect(await client.call('SAVE')).toBe('OK');
    first.signal('SIGTERM');
    expect(await first.exited).toBe(0);

    const second = await servers.start(options, { node: LIMITED });
    const again = await servers.open(second);
    await waitFor(async () => (await again.call('DEBUG', 'DIGEST')) === digest);
    const [url, file] = [`redis://127.0.0.1:${second.port}`, join(options.dir, 'export.rdb')];
    expect(await runProgram(['export', url, file], {}, LIMITED)).toMatchObject({ code: 0 });
    await again.call('FLUSHALL');
    expect(await runProgram(['import', file, url], {}, LIMITED)).toMatchObject({ code: 0 });
    expect(await again.call('DEBUG', 'DIGEST')).toBe(digest);
    expect(await runProgram(['load', url, '--duration', '1s'], {}, LIMITED)).toMatchObject({ code: 0 });
  },
);

async function startNearLimit(settings: Options): Promise<[ServerProcess, RawClient]> {
  const threads = { shards: 2, 'debug-shard-threads': 'yes', 'maxmemory-compression': 'no' };
  const server = await servers.start({ dir: newDirectory(), save: '', maxmemory: '3gb', ...threads, ...settings });
  const client = await servers.open(server);
  allowMore(server, 450 * MIB);
  return [server, client];
}

it.each([{}, ...ifThorough(LOG)])(
  'refuses writes and keeps its keys when it cannot grow, with %j',
  { timeout: 120_000 },
  async (log) => {
    const [server, client] = await startNearLimit(log);
    const replies = await fill(client, 3000);
    const stored = replies.flatMap((reply, i) => (reply === 'OK' ? [`key:${i}`] : []));
    expect(new Set(replies.map((reply) => String(reply).slice(0, 4)))).toEqual(new Set(['OK', '-OOM']));
    expect(await client.call('EXISTS', ...stored)).toBe(stored.length);
    expect(await client.call('GET', stored.at(-1) as string)).toBe(VALUE);
    expect(await client.call('SAVE')).toBe('OK');
    await waitFor(() => server.output.includes('the system refuses more memory'));
    allowMore(server, 'unlimited');
    await waitFor(async () => (await fill(client, 3000)).every((reply) => reply === 'OK'));
  },
);

it.each([...ifThorough({}), LOG])('evicts when a cache cannot grow, with %j', { timeout: 120_000 }, async (log) => {
  const [, client] = await startNearLimit({ ...log, 'maxmemory-policy': 'allkeys-lru' });
  expect(new Set(await fill(client, 3000))).toEqual(new Set(['OK']));
  const keys = Number(await client.call('DBSIZE'));
  expect(keys).toBeGreaterThan(300);
  expect(keys).toBeLessThan(3000);
  expect(await client.call('SETRANGE', 'too long', 500 * MIB, 'x')).toMatch(/^-OOM/);
  expect(await client.call('DBSIZE')).toBeGreaterThan(keys / 2);
});

it('refuses to start without room for its threads and a save', async () => {
  const node = ['prlimit', `--data=${1024 * MIB}`, process.execPath];
  const { code, output } = await runProgram(['cache', '--port', '0', '--dir', newDirectory()], {}, node);
  expect({ code, output }).toEqual({ code: 1, output: expect.stringContaining('limit on committed memory') });
});

it('survives a long script whose thread has room for its stack alone', { timeout: 60_000 }, async () => {
  const [server, client] = await startNearLimit({});
  allowMore(server, 560 * MIB);
  const reply = await client.call('EVAL', 'local n = 0 for i = 1, 2e7 do n = n + 1 end return n', '0');
  expect(String(reply)).toMatch(/^20000000$|^-ERR Script was stopped because its thread failed/);
  expect(await client.call('PING')).toBe('PONG');
});
