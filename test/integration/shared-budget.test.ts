/** `maxmemory` with hash tags, which put most of the data into one shard. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { plain, type RawClient, request } from '../support/raw-client.js';
import type { Options } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { Stack } from '../support/stack.js';
import { waitFor } from '../support/wait.js';

const servers = useServers();
const MIB = 1024 ** 2;
const LIMIT = 16 * MIB;

function optionsWith(more: Options): Options {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return { dir, shards: 4, maxmemory: LIMIT, appendfsync: 'no', ...more };
}

function keys(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => prefix + i);
}

/** Returns the distinct replies. */
async function fill(client: RawClient, names: readonly string[], bytes = 4000): Promise<unknown[]> {
  const value = Buffer.alloc(bytes, 'v');
  const step = Math.ceil(MIB / 4 / bytes);
  const replies = new Set<unknown>();
  for (let i = 0; i < names.length; i += step) {
    const requests = names.slice(i, i + step).map((name) => request('SET', name, value));
    client.send(Buffer.concat(requests));
    for (const reply of await client.replies(requests.length)) replies.add(plain(reply));
  }
  return [...replies];
}

async function info(client: RawClient, name: string): Promise<number> {
  return Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(String(await client.call('INFO')))?.[1]);
}

it.each(['no', 'yes'])(
  'one tag fills the memory, is loaded again and gives way (appendonly %s)',
  async (appendonly) => {
    const options = optionsWith({
      appendonly,
      save: '3600 1',
      'maxmemory-policy': 'allkeys-lru',
      'maxmemory-compression': 'no',
    });
    const server = await servers.start(options);
    const first = await servers.open(server);
    expect(await fill(first, keys('{app}:', 3900))).toEqual(['OK']);
    expect(String(await first.call('INFO', 'ringshard'))).toMatch(/^shard\d:keys=3900,/m);
    if (appendonly === 'no') expect(await first.call('SAVE')).toBe('OK');
    await server.kill();
    const client = await servers.open(await servers.start(options));
    await waitFor(async () => (await info(client, 'loading')) === 0);
    expect(await client.call('DBSIZE')).toBe(3900);
    // Few enough to leave the other shards so small that their keys' age does not count.
    const fresh = keys('k', 400);
    expect(await fill(client, fresh)).toEqual(['OK']);
    await waitFor(async () => (await info(client, 'used_memory')) <= LIMIT);
    expect(await client.call('EXISTS', ...fresh)).toBe(400);
    expect(await client.call('DBSIZE')).toBeGreaterThan(3700);
  },
);

it('loads a nearly full shard although the index is presized in all shards', async () => {
  const options = optionsWith({ save: '3600 1' });
  const server = await servers.start(options);
  const first = await servers.open(server);
  expect(await fill(first, keys('{app}:', 80_000), 200)).toContainEqual(expect.stringMatching(/^-OOM/));
  await first.call('DEL', ...keys('{app}:', 1000));
  const count = await first.call('DBSIZE');
  expect(await first.call('SAVE')).toBe('OK');
  await server.kill();
  const client = await servers.open(await servers.start(options));
  await waitFor(async () => (await info(client, 'loading')) === 0);
  expect(await client.call('DBSIZE')).toBe(count);
});

it('returns the memory that shards have given to each other', async () => {
  const maxmemory = 48 * MIB;
  const server = await servers.start(optionsWith({ maxmemory }));
  const client = await servers.open(server);
  await fill(client, keys('stays', 100));
  // No shard has enough free memory to be moved for its own sake.
  for (const tag of new Stack({ shards: 4 }).keyOfEach()) {
    const names = keys(`{${tag}}`, 44);
    for (const name of names) expect(await client.call('SETRANGE', name, MIB - 100, 'x')).toBe(MIB - 99);
    await client.call('DEL', ...names);
  }
  await waitFor(async () => server.output.includes('memory was given back'));
  await waitFor(async () => (await info(client, 'allocator_resident')) <= maxmemory + 64 * MIB);
  expect(await client.call('EXISTS', ...keys('stays', 100))).toBe(100);
});
