/** Bloom filters, and with them module values, in real servers: clients, HTTP, files, tools and the log. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createClient } from 'redis';
import { describe, expect, it } from 'vitest';
import { MODULE_BLOOM, MODULE_UNFINISHED } from '../../src/engine/layout/modules.js';
import { useHttpServer } from '../support/http-server.js';
import { startImport } from '../support/import-process.js';
import { isInstalled, REDIS } from '../support/installed.js';
import { MockPrimary } from '../support/mock-primary.js';
import { fileOf } from '../support/payloads.js';
import { type RawClient, request } from '../support/raw-client.js';
import { copyByDump, fileIn, runTool, transfer, useSavingServers } from '../support/saving-servers.js';
import { useServers } from '../support/servers.js';
import { names } from '../support/values.js';

const { newDirectory, start } = useSavingServers();
const servers = useServers();

/** Saved by Redis 8.8 with its module. Each filter got the numbers below its count. */
const OF_REDIS = readFileSync(new URL('../fixtures/redis-8.8-bloom.rdb', import.meta.url));
const REDIS_FILTERS = { grown: 100, fixed: 20, wide: 50 };

const digestOf = (client: RawClient) => client.call('DEBUG', 'DIGEST');

async function expectItems(client: RawClient, key: string, count: number): Promise<void> {
  const found = await client.callWith(['BF.MEXISTS', key, ...names('', count)]);
  expect(found, key).toEqual(Array.from({ length: count }, () => 1));
}

/** Small and large filters, whose pages are in both forms, and one with so many layers that they are a text. */
async function addFilters(client: RawClient): Promise<void> {
  await client.call('BF.RESERVE', 'empty', 0.01, 1e9);
  await client.callWith(['BF.MADD', 'large', ...names('', 60_000)]);
  await client.callWith(['BF.INSERT', 'layers', 'CAPACITY', 5, 'EXPANSION', 1, 'ITEMS', ...names('', 300)]);
  await client.call('EXPIRE', 'layers', 9000);
}

describe('clients', () => {
  const http = useHttpServer({ shards: 2, enableDebugCommand: 'yes' });

  it.each([2, 3] as const)('node-redis works with RESP%i', async (RESP) => {
    const client = await createClient({ url: http().server.url, RESP }).connect();
    servers.later(() => client.close());
    const { bf } = client;
    await client.flushAll();
    expect(await bf.reserve('f', 0.001, 1000, { EXPANSION: 4 })).toBe('OK');
    expect([await bf.add('f', 'a'), await bf.mAdd('f', ['a', 'b'])]).toEqual([true, [false, true]]);
    expect(await bf.insert('g', ['c'], { CAPACITY: 5, ERROR: 0.1, NONSCALING: true })).toEqual([true]);
    expect(await bf.info('f')).toMatchObject({ Capacity: 1000, Size: 2080, 'Expansion rate': 4 });
    const binary = client.withTypeMapping({ 36: Buffer }).bf;
    for (
      let next = await binary.scanDump('f', 0);
      next.iterator !== 0;
      next = await binary.scanDump('f', next.iterator)
    ) {
      await bf.loadChunk('copy', next.iterator, next.chunk);
    }
    expect([await bf.exists('copy', 'a'), await bf.mExists('copy', ['b', 'c'])]).toEqual([true, [true, false]]);
    expect(await bf.card('copy')).toBe(2);
  });

  it('the embedded client has typed methods', async () => {
    const client = http().server.client();
    await client.bfReserve('typed', { capacity: 3, expansion: 0 });
    expect([await client.bfAdd('typed', 'a'), await client.bfMAdd('typed', 'a', 2)]).toEqual([true, [false, true]]);
    await expect(client.bfInsert('typed', ['c', 'd'])).rejects.toThrow('filter is full');
    await expect(client.bfInsert('none', ['c'], { noCreate: true })).rejects.toThrow('not found');
    expect(await client.bfInfo('typed')).toEqual({ capacity: 3, size: 104, filters: 1, items: 3, expansion: 0 });
    const reads = client.multi().bfExists('typed', 'c').bfMExists('typed', 2, 'd').bfCard('typed');
    expect(await reads.exec()).toEqual([true, [true, false], 3]);
  });

  it('HTTP describes, lists, replaces and deletes a filter, and refuses to patch it', async () => {
    const { ask, json, server } = http();
    const client = server.client();
    await client.call('FLUSHALL');
    await client.bfAdd('f', 'a');
    await client.call('MSET', 'empty', '', 'other', 1);
    await client.call('EXPIRE', 'f', 9000);
    const { status, headers } = await ask('GET', '/v1/keys/f');
    expect([status, headers.get('Ringshard-Type'), headers.has('Ringshard-TTL')]).toEqual([204, 'MBbloom--', true]);
    expect((await ask('HEAD', '/v1/keys/f')).status).toBe(204);
    const listed: string[] = [];
    for await (const key of client.scan({ type: 'mbbloom--' })) listed.push(String(key));
    expect(listed).toEqual(['f']);
    expect((await json('POST', '/v1/keys/f:increment', {})).status).toBe(409);
    expect((await ask('PATCH', '/v1/keys/f', '{}', { 'Content-Type': 'application/merge-patch+json' })).status).toBe(
      409,
    );
    const ofEmpty = (await ask('GET', '/v1/keys/empty')).headers.get('ETag') as string;
    expect((await ask('DELETE', '/v1/keys/f', undefined, { 'If-Match': ofEmpty })).status).toBe(412);
    expect((await ask('PUT', '/v1/keys/f', 'text', { 'If-Match': '*' })).status).toBe(204);
    expect(await client.get('f')).toBe('text');
  });
});

it('obeys ACL rules, fails a WATCH, and is refused by commands of other types', async () => {
  const { client, server } = await start({ shards: 2 });
  await client.call('ACL', 'SETUSER', 'reader', 'on', 'nopass', '~seen:*', '+@bloom', '-@write');
  await client.call('BF.ADD', 'seen:1', 'a');
  await client.call('WATCH', 'seen:1');
  await server.client().bfAdd('seen:1', 'b');
  await client.call('MULTI');
  expect(await client.call('EXEC')).toBe(null);
  await client.call('SET', 'string', 1);
  const lines = ['GET seen:1', 'LLEN seen:1', 'ZCARD seen:1', 'XLEN seen:1', 'SADD seen:1 a', 'SORT seen:1'];
  for (const line of [...lines, 'BLPOP seen:1 0', 'ZUNION 1 seen:1', 'BF.ADD string a', 'BF.EXISTS string a']) {
    expect(await client.call(...line.split(' ')), line).toMatch(/^-WRONGTYPE/);
  }
  await client.call('AUTH', 'reader', 'any');
  expect(await client.call('BF.EXISTS', 'seen:1', 'b')).toBe(1);
  expect(await client.call('BF.ADD', 'seen:1', 'c')).toMatch(/^-NOPERM/);
  expect(await client.call('BF.EXISTS', 'other', 'c')).toMatch(/^-NOPERM/);
});

it('invalidates a tracked key', async () => {
  const { server } = await start();
  const reader = await createClient({ url: server.url, RESP: 3, emitInvalidate: true }).connect();
  servers.later(() => reader.close());
  const invalidated = once(reader, 'invalidate');
  await reader.bf.exists('k', 'a');
  await server.client().bfAdd('k', 'a');
  expect(String(await invalidated)).toBe('k');
});

it('goes from server to server by a file, SYNC, export, import, DUMP and the embedded snapshot', async () => {
  const dir = newDirectory();
  const { client, url, server } = await start({ dir, shards: 3 });
  await addFilters(client);
  const digest = await digestOf(client);
  const [exported, backup] = [newDirectory(), newDirectory()];
  await client.call('SAVE');
  await transfer('export', url, fileIn(exported));
  expect(await runTool('backup', url, backup)).toMatch(/^0 /);
  const copies = await Promise.all([{ dir }, { dir: exported }, {}, {}, {}].map((options) => start(options)));
  const [, , imported, restored, dumped] = copies as [unknown, unknown, ...typeof copies];
  await transfer('import', url, imported?.url as string);
  expect(await runTool('restore', backup, restored?.url as string)).toMatch(/^0 /);
  await copyByDump(client, dumped?.client as RawClient);
  const snapshot = await server.snapshot();
  await client.call('BF.ADD', 'empty', 'later');
  await server.restore(snapshot);
  // A crash right after the restore would leave this file.
  const restarted = await start({ dir: newDirectory(readFileSync(fileIn(dir))) });
  for (const copy of [...copies, restarted, { client }]) {
    expect(await digestOf(copy.client)).toBe(digest);
    await expectItems(copy.client, 'layers', 300);
  }
  if (!isInstalled(REDIS.program)) return;
  const check = spawnSync(REDIS.program, [fileIn(dir)], { argv0: 'redis-check-rdb', encoding: 'utf8' });
  expect(check.stdout).toMatch(/RDB looks OK.* 3 keys read/s);
});

it("loads, imports and follows Redis's filters, which go on growing", async () => {
  const dir = newDirectory(OF_REDIS);
  const copies = await Promise.all([start({ dir, shards: 3 }), start(), start()]);
  const primary = new MockPrimary();
  servers.later(() => primary.close());
  await transfer('import', fileIn(dir), copies[1].url);
  const run = startImport(servers.later, '--follow', '--no-compare', await primary.listen(), copies[2].url);
  await primary.fullSync(OF_REDIS);
  // Redis passes on an item that its full filter has refused.
  await primary.apply('BF.ADD fixed refused', 'BF.MADD fixed refused');
  expect(await run.stop()).toMatch(/^0 imported 3 keys and 2 later writes/);
  for (const { client } of copies) {
    for (const [key, count] of Object.entries(REDIS_FILTERS)) await expectItems(client, key, count);
    // One of its items was a false positive.
    expect(await client.call('BF.CARD', 'grown')).toBe(99);
    await client.callWith(['BF.MADD', 'grown', ...names('', 500)]);
    await expectItems(client, 'grown', 500);
  }
});

it('keeps a filter that was saved during its move from all commands', async () => {
  const { server } = await start();
  await server.client().bfAdd('k', 'a');
  const payload = (await server.client().callBytes('DUMP', 'k')) as Buffer;
  payload[9] = MODULE_BLOOM | MODULE_UNFINISHED;
  const { client } = await start({ dir: newDirectory(fileOf(payload)) });
  expect(await client.call('BF.EXISTS', 'k', 'a')).toMatch(/^-WRONGTYPE/);
});

it.each([1, 3])('survives kill -9 with a log, from a snapshot and entries (%i shards)', async (shards) => {
  const options = { dir: newDirectory(), shards, appendonly: 'yes', 'enable-debug-command': 'yes' };
  const first = await servers.start(options);
  const client = await servers.open(first);
  await addFilters(client);
  await client.call('BGREWRITEAOF');
  for (const line of ['MULTI', 'BF.MADD unit 0 1', 'COPY large copy', 'BF.ADD copy new'])
    await client.call(...line.split(' '));
  expect(await client.call('EXEC')).toEqual([[1, 1], 1, 1]);
  expect(await client.call('EVAL', "return redis.call('bf.madd', KEYS[1], 1, 2)", 1, 'unit')).toEqual([0, 1]);
  await client.call('BF.RESERVE', 'huge', 1e-6, 5e8);
  await client.callWith(['BF.MADD', 'huge', ...names('', 2000)]);
  const digest = await digestOf(client);
  await first.kill();
  const again = await servers.open(await servers.start({ ...options, shards: 2 }));
  expect(await digestOf(again)).toBe(digest);
  for (const [key, count] of Object.entries({ large: 60_000, unit: 3, huge: 2000 }))
    await expectItems(again, key, count);
  expect(await again.call('BF.EXISTS', 'large', 'new')).toBe(0);
});

it('with a log, admits writes whose bound exceeds maxmemory, and evicts filters', async () => {
  const options = { dir: newDirectory(), appendonly: 'yes', maxmemory: '8mb', 'maxmemory-policy': 'allkeys-lru' };
  const client = await servers.open(await servers.start(options));
  const items = names('', 12_000);
  // Each is charged 12 MB, and takes about one.
  client.send(
    Buffer.concat(names('f', 16).map((key) => request('BF.INSERT', key, 'CAPACITY', 1e8, 'ITEMS', ...items))),
  );
  expect((await client.replies(16)).map((reply) => (reply as unknown[]).length)).toEqual(Array(16).fill(items.length));
  await expect.poll(() => client.call('DBSIZE')).toBeLessThan(16);
});
