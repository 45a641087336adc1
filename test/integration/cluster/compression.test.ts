import { expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { Groups } from '../../support/groups.js';
import type { RawClient } from '../../support/raw-client.js';
import { runTool, useSavingServers } from '../../support/saving-servers.js';
import { textOf } from '../../support/texts.js';

const MIB = 1024 ** 2;
const LIMIT = 16 * MIB;
const CACHE = { maxmemory: LIMIT, 'maxmemory-policy': 'allkeys-lru', shards: 2 };
const SIZES = [2000, 9000, 30_000, 150_000];
/** Two and a half times the limit. */
const KEYS = Math.floor((2.5 * LIMIT * SIZES.length) / SIZES.reduce((sum, size) => sum + size));
const valueAt = (key: number) => textOf(key, SIZES[key % SIZES.length] as number);
const isHash = (key: number) => key % 3 === 1;

const { start, newDirectory } = useSavingServers();

async function info(client: RawClient, field: string): Promise<number> {
  return Number(new RegExp(`^${field}:(\\d+)`, 'm').exec(`${await client.call('INFO', 'memory', 'stats')}`)?.[1]);
}

async function fill(client: RawClient, from = 0, end = KEYS): Promise<void> {
  for (let key = from; key < end; key++) {
    if (isHash(key)) expect(await client.call('HSET', key, 'version', 1, 'data', valueAt(key))).toBe(2);
    else expect(await client.call('SET', key, valueAt(key))).toBe('OK');
  }
}

async function expectAll(client: RawClient): Promise<void> {
  const wrong: number[] = [];
  const read = (key: number) => (isHash(key) ? client.call('HGET', key, 'data') : client.call('GET', key));
  for (let key = 0; key < KEYS; key++) if ((await read(key)) !== valueAt(key)) wrong.push(key);
  expect(wrong).toEqual([]);
}

async function expectWithinLimit(client: RawClient, peak = 1.25 * LIMIT): Promise<void> {
  await expectAll(client);
  expect(await info(client, 'used_memory_peak')).toBeLessThan(peak);
  expect(await info(client, 'used_memory')).toBeLessThan(LIMIT);
}

it('at followers, after a fail-over, and after a replay of the log or a snapshot', async () => {
  const cluster = await Cluster.start(3, CACHE, false);
  onTestFinished(() => cluster.end());
  const open = async (node: ClusterNode) => {
    const client = await node.open();
    onTestFinished(() => client.close());
    return client;
  };
  const first = await cluster.leader();
  await fill(await open(first), 0, KEYS - 100);
  await first.kill();
  const second = await open(await cluster.leader());
  await fill(second, KEYS - 100);
  first.start();
  await first.ready();
  await cluster.settle();
  for (const node of cluster.nodes) await expectWithinLimit(await open(node));

  await second.call('BGREWRITEAOF');
  await expect.poll(() => second.call('INFO', 'persistence')).toMatch(/aof_rewrite_in_progress:0/);
  for (const node of cluster.nodes) await node.kill();
  await cluster.begin();
  for (const node of cluster.nodes) await expectWithinLimit(await open(node));
});

it('after a restart from a snapshot, also one that has forgotten the policy, and after a restore', async () => {
  const options = { maxmemory: LIMIT, maxmemoryPolicy: 'allkeys-lru', shards: 2, dir: newDirectory() } as const;
  const first = await start(options);
  await fill(first.client);
  const backup = newDirectory();
  expect(await runTool('backup', first.url, backup)).toMatch(/^0 /);
  await first.client.call('SAVE');
  await first.server.close();
  for (const change of [{ shards: 3 }, { maxmemoryPolicy: 'noeviction' }] as const) {
    const again = await start({ ...options, ...change });
    // While it loads, each shard may overdraw by 1 MiB and a sixteenth. The peak includes working memory too.
    await expectWithinLimit(again.client, 1.5 * LIMIT);
    await again.server.close();
  }
  const other = await start({ ...options, appendonly: true, dir: newDirectory() });
  expect(await runTool('restore', backup, other.url)).toMatch(/^0 /);
  await expectWithinLimit(other.client);
});

it.each([
  ['two shards', ['{a}', '{d}']],
  ['one shard of two', ['{a}', '{b}']],
])('a load without eviction into %s ends within the limit, though plain values have taken it all', async (_, tags) => {
  const dir = newDirectory();
  const source = await start({ shards: 1, dir });
  const count = Math.floor((0.9 * LIMIT) / 30_000);
  // The databases keep the two tags apart in the file.
  for (const [database, tag] of tags.entries()) {
    await source.client.call('SELECT', database);
    for (let key = 0; key < count; key++) await source.client.call('SET', `${tag}${key}`, textOf(key, 30_000));
  }
  await source.client.call('SAVE');
  await source.server.close();
  const { client } = await start({ maxmemory: LIMIT, shards: 2, dir });
  expect(await info(client, 'used_memory')).toBeLessThan(LIMIT);
  expect(await client.call('SET', '{a}new', textOf(0, 30_000))).toBe('OK');
  for (const [database, tag] of tags.entries()) {
    await client.call('SELECT', database);
    for (let key = 0; key < count; key++)
      expect((await client.call('GET', `${tag}${key}`)) === textOf(key, 30_000), `${tag}${key}`).toBe(true);
  }
});

it.each([false, true])('one hash of twice the limit is loaded again (log: %s)', async (appendonly) => {
  const options = { maxmemory: LIMIT, maxmemoryPolicy: 'allkeys-lru', appendonly, dir: newDirectory() } as const;
  const fields = Math.floor(0.8 * KEYS);
  const first = await start(options);
  for (let field = 0; field < fields; field++) await first.client.call('HSET', 'all', field, valueAt(field));
  await first.client.call(appendonly ? 'BGREWRITEAOF' : 'SAVE');
  await expect.poll(() => first.client.call('INFO', 'persistence')).toMatch(/aof_rewrite_in_progress:0/);
  await first.server.close();
  const { client } = await start(options);
  for (let field = 0; field < fields; field++)
    expect((await client.call('HGET', 'all', field)) === valueAt(field), `${field}`).toBe(true);
});

it('with a log, strings that were edited are compressed again without another write', async () => {
  const { client } = await start({
    maxmemory: LIMIT,
    maxmemoryPolicy: 'volatile-lru',
    appendonly: true,
    shards: 1,
    dir: newDirectory(),
  });
  await fill(client, 0, KEYS >> 1);
  for (let i = 0; i < 3; i++) await client.call('APPEND', 3, '!');
  await expect.poll(() => client.call('MEMORY', 'USAGE', 3)).toBeLessThan(75_000);
});

it('after a move to another group', async () => {
  const groups = await Groups.start(2, { isUnspread: true, options: CACHE });
  onTestFinished(() => groups.end());
  const [from, to] = [await (await groups.leader(0)).open(), await (await groups.leader(1)).open()];
  onTestFinished(() => {
    for (const client of [from, to]) client.close();
  });
  await fill(from);
  await groups.move(
    0,
    1,
    Array.from({ length: 120 }, (_, bin) => bin),
  );
  expect(await info(to, 'compression_saved_bytes')).toBeGreaterThan(LIMIT);
  await expectWithinLimit(to);
});
