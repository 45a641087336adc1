/** What clients see of a partitioned cluster, and the commands that concern all groups. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Cluster as IoredisCluster, Redis } from 'ioredis';
import { createCluster } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { runTransfer } from '../../../dist/cli/transfer/main.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, binOfKey, Groups, tagIn } from '../../support/groups.js';
import { isInstalled } from '../../support/installed.js';
import { runTool } from '../../support/saving-servers.js';
import { waitFor } from '../../support/wait.js';
import { WebClient } from '../../support/web-client.js';

let cluster: Groups;
let first: ClusterNode;
let plain: Redis;
beforeAll(async () => {
  cluster = await Groups.start(2, { replicas: 2, options: { shards: 2 } });
  first = await cluster.leader(0);
  plain = new Redis(first.ports.client, '127.0.0.1');
});
afterAll(() => {
  plain?.disconnect();
  return cluster?.end();
});

/** Even bins are in the first group. */
const OWN = `${tagIn(0)}key`;
const FOREIGN = `${tagIn(1)}key`;
const KEYS = [OWN, FOREIGN];

async function redisCli(...words: string[]): Promise<string> {
  return (await promisify(execFile)('redis-cli', words)).stdout;
}

function connect(node: ClusterNode): Redis {
  const client = new Redis(node.ports.client, '127.0.0.1');
  onTestFinished(() => client.disconnect());
  return client;
}

/** Leaves only `count` keys in the cluster, and returns them sorted. */
async function fill(count: number): Promise<string[]> {
  const keys = Array.from({ length: count }, (_, i) => `key:${i}`).sort();
  const client = new IoredisCluster([{ host: '127.0.0.1', port: first.ports.client }]);
  onTestFinished(() => client.disconnect());
  await plain.flushall();
  await Promise.all(keys.map((key) => client.set(key, 'value')));
  return keys;
}

describe('the topology', () => {
  it.skipIf(!isInstalled('redis-cli'))('passes the checks of redis-cli', async () => {
    const text = await redisCli('--cluster', 'check', `127.0.0.1:${first.ports.client}`);
    expect(text).toContain('All nodes agree about slots configuration');
    expect(text).toContain('All 16384 slots covered');
    expect(text.match(/8192 slots \| 1 slaves/g)).toHaveLength(2);
  });

  it.each(['master', 'slave', 'all'] as const)('serves ioredis with scaleReads %s', async (scaleReads) => {
    const client = new IoredisCluster([{ host: '127.0.0.1', port: first.ports.client }], { scaleReads });
    onTestFinished(() => client.disconnect());
    for (const key of KEYS) await client.set(key, scaleReads);
    for (const key of KEYS) await waitFor(async () => (await client.get(key)) === scaleReads);
    expect([client.nodes('master').length, client.nodes('all').length]).toEqual([2, 4]);
  });

  it.each([false, true])('serves node-redis with useReplicas %s', async (useReplicas) => {
    const client = createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${first.ports.client}` }], useReplicas });
    await client.connect();
    onTestFinished(() => client.destroy());
    for (const key of KEYS) await client.set(key, `${useReplicas}`);
    for (const key of KEYS) await waitFor(async () => (await client.get(key)) === `${useReplicas}`);
  });

  it('lists the replicas and links of other groups', async () => {
    const other = String(await ask(await cluster.leader(1), 'CLUSTER', 'MYID'));
    expect(await ask(first, 'CLUSTER', 'REPLICAS', other)).toEqual([expect.stringContaining(`slave ${other}`)]);
    expect(await ask(first, 'CLUSTER', 'LINKS')).toEqual([expect.any(Array), expect.any(Array)]);
    expect(await ask(first, 'INFO', 'cluster')).toContain('cluster_groups:2');
    await expect(ask(first, 'CLUSTER', 'ADDSLOTS', '1')).rejects.toThrow('it assigns slots itself');
  });
});

describe('commands on all keys', () => {
  it('do not import the cluster into itself', async () => {
    await fill(50);
    const addresses = String(await connect(first).call('CLUSTER', 'NODES')).match(/127\.0\.0\.1:\d+/g) ?? [];
    expect(addresses).toHaveLength(4);
    const to = `redis://127.0.0.1:${first.ports.client}`;
    for (const from of addresses) expect(await runTool('import', `redis://${from}`, to)).toMatch(/^1 .*the same data/);
  });

  it('cover one group for the connections of a library that are named as a cluster client', async () => {
    await fill(50);
    const [name, port] = ['cluster-client:shop', first.ports.client];
    const named = createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${port}` }], defaults: { name } });
    await named.connect();
    onTestFinished(() => named.destroy());
    expect(await named.dbSize()).toBe(50);
    const ioredis = new IoredisCluster([{ host: '127.0.0.1', port }], { redisOptions: { connectionName: name } });
    onTestFinished(() => ioredis.disconnect());
    await once(ioredis, 'ready');
    const replies = await Promise.all(ioredis.nodes('master').map((master) => master.keys('*')));
    expect(replies.flat()).toHaveLength(50);
    const hello = connect(first);
    await hello.call('HELLO', '3', 'SETNAME', name);
    await expect(hello.get(FOREIGN)).rejects.toThrow('MOVED');
  });

  it('cover the cluster for a plain client, and one group for a client that knows the cluster', async () => {
    const keys = await fill(300);
    expect(await plain.dbsize()).toBe(300);
    expect((await plain.keys('*')).sort()).toEqual(keys);
    const [cursor, page] = await plain.scan(0, 'COUNT', 300);
    expect([cursor, page.sort()]).toEqual(['0', keys]);
    expect(await plain.scan(0, 'MATCH', keys[0] as string, 'COUNT', 10 ** 9)).toEqual(['0', [keys[0]]]);
    const drawn = await Promise.all(Array.from({ length: 40 }, () => plain.randomkey()));
    expect(new Set(drawn.map((key) => binOfKey(key ?? '') % 2)).size).toBe(2);
    const aware = connect(first);
    await aware.readwrite();
    const own = keys.filter((key) => binOfKey(key) % 2 === 0);
    expect((await aware.keys('*')).sort()).toEqual(own);
    expect((await aware.scanStream().toArray()).flat().sort()).toEqual(own);
    await expect(plain.multi().flushall().exec()).rejects.toThrow('not allowed in this transaction');
    await aware.flushall();
    expect(await plain.dbsize()).toBe(300 - own.length);
    await plain.flushdb();
    expect([await plain.dbsize(), await plain.randomkey()]).toEqual([0, null]);
  });

  it('find a database in the group that has it', async () => {
    const client = connect(await cluster.leader(1));
    await client.select(2);
    await client.set('key', 'value');
    const other = connect(first);
    await other.select(2);
    expect([await other.dbsize(), (await other.scanStream().toArray()).flat()]).toEqual([1, ['key']]);
    expect(await other.keys('*')).toEqual(['key']);
    await other.flushdb();
    expect(await client.exists('key')).toBe(0);
  });

  it('count the databases of all groups in INFO keyspace, and in the stats of memcached', async () => {
    await fill(300);
    for (const key of KEYS) await plain.set(key, 'value', 'EX', 9000);
    for (const database of [1, 2]) {
      const client = connect(first);
      await client.select(database);
      await client.set('key', 'value');
    }
    const lines = ['db0:keys=302,expires=2', 'db1:keys=1,expires=0', 'db2:keys=1,expires=0'];
    const section = `# Keyspace\r\n${lines.map((line) => `${line},avg_ttl=0\r\n`).join('')}`;
    for (const node of [first, await cluster.leader(1)]) {
      expect(await ask(node, 'INFO', 'keyspace')).toBe(section);
      await waitFor(async () => String(await ask(node, 'INFO')).includes(section));
      const socket = createConnection(node.ports.memcached, '127.0.0.1').end('stats\r\nquit\r\n');
      expect((await socket.toArray()).join('')).toContain('STAT curr_items 302\r\n');
    }
    const aware = connect(first);
    await aware.readwrite();
    expect(await aware.info('keyspace')).toContain(`db0:keys=${await aware.dbsize()},expires=1,`);
  });

  it('scan every key while bins move behind the cursor', async () => {
    const keys = await fill(1000);
    const found = new Set<string>();
    const bins = [1, 3, 5, 7, 9, 11];
    const aware = connect(first);
    await aware.readwrite();
    let cursor = '0';
    for (let page = 0; page === 0 || cursor !== '0'; page++) {
      const [next, some] = await (page % 2 === 0 ? plain : aware).scan(cursor, 'COUNT', 100);
      for (const key of some) found.add(key);
      if (page === 3) await cluster.move(1, 0, bins);
      expect(Number(next)).toBeLessThan(10 ** 14);
      cursor = next;
    }
    expect([...found].sort()).toEqual(keys);
    const moving = cluster.move(0, 1, bins).then(() => true);
    do {
      expect(await plain.dbsize()).toBe(1000);
      expect(await plain.info('keyspace')).toContain('db0:keys=1000,');
    } while (!(await Promise.race([moving, false])));
  });

  it('cover the cluster over HTTP and for memcached', async () => {
    const keys = await fill(20);
    const listed: string[] = [];
    for (let cursor: string | null = '0'; cursor !== null;) {
      const response = await fetch(`http://127.0.0.1:${first.ports.http}/v1/keys?cursor=${cursor}`);
      const page = (await response.json()) as { keys: string[]; cursor: string | null };
      listed.push(...page.keys);
      cursor = page.cursor;
    }
    expect(listed.sort()).toEqual(keys);
    const socket = createConnection(first.ports.memcached, '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    socket.write('flush_all\r\n');
    expect(String(await once(socket, 'data'))).toBe('OK\r\n');
    expect(await plain.dbsize()).toBe(0);
  });

  it.each([
    [['SCAN', 'x'], 'ERR invalid cursor'],
    [['SCAN', '0', 'COUNT', '0'], 'ERR syntax error'],
    [['FLUSHALL', 'NOW'], 'ERR syntax error'],
    [['GROUP', 'PART', '0', 'get', 'key'], 'this command has no parts'],
    [['GROUP', 'PART', '99', 'flushdb'], 'DB index is out of range'],
    [['GROUP', 'PUBLISH', 'nonsense, and more'], 'this is no batch of messages'],
  ])('refuse %j', async (words, error) => {
    await expect(ask(first, ...words)).rejects.toThrow(error);
  });
});

it('exports and imports all keys through one node', async () => {
  const keys = await fill(100);
  const other = connect(first);
  await other.select(2);
  await other.hset('hash', 'field', 'value');
  const [url, file] = [`redis://127.0.0.1:${first.ports.client}`, join(first.directory, 'all.rdb')];
  let text = '';
  const note = (more: string) => {
    text += more;
  };
  const run = (name: 'import' | 'export', ...args: string[]) => runTransfer(name, args, {}, { out: note, error: note });
  await run('export', url, file);
  await plain.flushall();
  await run('import', file, url);
  expect(text).toMatch(/exported 101 keys.*imported 101 keys/s);
  expect([(await plain.keys('*')).sort(), await other.hget('hash', 'field')]).toEqual([keys, 'value']);
  await plain.config('SET', 'cluster-redirect', 'always');
  const code = await run('export', url, file);
  await plain.config('SET', 'cluster-redirect', 'auto');
  expect([code, text]).toEqual([1, expect.stringContaining('serves only its own keys')]);
});

it('counts the replicas of a write that was passed on', async () => {
  await plain.set(FOREIGN, 'value');
  expect(await plain.wait(1, 0)).toBe(1);
  expect(await plain.call('WAITAOF', 1, 1, 0)).toEqual([1, 1]);
});

describe('scripts and functions', () => {
  const library = (result: number) => `#!lua name=lib\nredis.register_function('f', function() return ${result} end)`;
  const onLeaders = async (...words: string[]) =>
    Promise.all([0, 1].map(async (group) => ask(await cluster.leader(group), ...words)));

  it('reach all groups, also when every master gets the command', async () => {
    const sha = String(await plain.script('LOAD', 'return 7'));
    expect(await onLeaders('EVALSHA', sha, '0')).toEqual([7, 7]);
    await plain.script('FLUSH');
    expect(await onLeaders('SCRIPT', 'EXISTS', sha)).toEqual([[0], [0]]);
    expect(await plain.multi().script('LOAD', 'return 8').exec()).toEqual([[expect.any(Error)]]);
    expect(await onLeaders('FUNCTION', 'LOAD', library(1))).toEqual(['lib', 'lib']);
    await expect(plain.function('LOAD', library(2))).rejects.toThrow('already exists');
    const dump = (await plain.callBuffer('FUNCTION', 'DUMP')) as Buffer;
    await onLeaders('FUNCTION', 'DELETE', 'lib');
    for (let i = 0; i < 2; i++) await plain.call('FUNCTION', 'RESTORE', dump);
    expect(await onLeaders('FCALL', 'f', '0')).toEqual([1, 1]);
  });

  it('are copied to a group with its first bins, as are search indexes', async () => {
    const pair = await Groups.start(2, { isUnspread: true });
    onTestFinished(() => pair.end());
    // As if they had been loaded before the second group joined.
    const link = connect(await pair.leader(0));
    await link.call('GROUP', 'LINK', '');
    await link.function('LOAD', library(3));
    const sha = String(await link.script('LOAD', "return 'é'"));
    await link.call('FT.CREATE', 'i', 'SCHEMA', 't', 'TAG');
    const target = connect(await pair.leader(1));
    await target.call('GROUP', 'LINK', '');
    await target.call('FT.CREATE', 'flushed', 'SCHEMA', 't', 'TAG');
    expect(await ask(await pair.leader(1), 'FT._LIST')).toEqual(['i']);
    await pair.move(0, 1, [0]);
    expect(await target.call('FT._LIST')).toEqual(['i']);
    expect(await ask(await pair.leader(1), 'FCALL', 'f', '0')).toBe(3);
    expect(await ask(await pair.leader(1), 'SCRIPT', 'EXISTS', sha)).toEqual([1]);
  });
});

describe('search indexes', () => {
  const source = (field: string) => ['i', 'SCHEMA', field, 'TAG'];
  /** A link's commands concern only its own group. */
  async function inGroup(group: number, name: string, ...args: string[]): Promise<unknown> {
    const link = connect(await cluster.leader(group));
    await link.call('GROUP', 'LINK', '');
    return link.call(name, ...args);
  }
  const definitions = () => Promise.all([0, 1].map((group) => inGroup(group, 'FT._DEFINITIONS')));

  it('are the same in all groups, even if both get a definition at once', async () => {
    const clients = await Promise.all([0, 1].map(async (group) => connect(await cluster.leader(group))));
    const results = await Promise.allSettled(clients.map((one, i) => one.call('FT.CREATE', ...source(`f${i}`))));
    expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    const winner = source(`f${results.findIndex(({ status }) => status === 'fulfilled')}`);
    expect(await definitions()).toEqual([[winner], [winner]]);
    await plain.flushdb();
    expect(await definitions()).toEqual([[], []]);
  });

  it('are completed by a repeated FT.CREATE, and dropped with the documents of all groups', async () => {
    await inGroup(0, 'FT.CREATE', ...source('f'));
    await inGroup(1, 'FT.CREATE', ...source('leftover'));
    await expect(plain.call('FT.CREATE', ...source('f'))).rejects.toThrow(/^Index already exists$/);
    expect(await definitions()).toEqual([[source('f')], [source('f')]]);
    for (const key of KEYS) await plain.hset(key, 'f', 'v');
    expect(await ask(await cluster.leader(1), 'FT.DROPINDEX', 'i', 'DD')).toBe('OK');
    expect([await definitions(), await plain.exists(KEYS)]).toEqual([[[], []], 0]);
  });
});

describe('publish and subscribe', () => {
  it('reach the subscribers of all nodes in order, and count them', async () => {
    const expected = Array.from({ length: 500 }, (_, i) => `${i}`);
    const inboxes: string[][] = [];
    for (const node of cluster.nodes) {
      const inbox: string[] = [];
      const client = connect(node);
      for (const event of ['message', 'smessage']) client.on(event, (_, message) => inbox.push(message));
      await client.subscribe('news');
      await client.ssubscribe('news');
      inboxes.push(inbox);
    }
    expect(await plain.pubsub('NUMSUB', 'news')).toEqual(['news', 4]);
    for (const [i, message] of expected.entries()) await plain[i % 5 === 0 ? 'spublish' : 'publish']('news', message);
    await waitFor(() => inboxes.every(({ length }) => length === expected.length));
    for (const inbox of inboxes) expect(inbox).toEqual(expected);
  });
});

it('has one chat room on all nodes', async () => {
  const enter = async ({ ports }: ClusterNode, name: string) => {
    const url = `http://127.0.0.1:${ports.http}`;
    const client = await WebClient.open(`${url}/chat/socket`, { origin: url });
    onTestFinished(() => void client.close());
    client.send({ type: 'enter', room: 'lobby', name });
    await client.until('entered');
    return client;
  };
  const [ann, bob] = [await enter(first, 'ann'), await enter(await cluster.leader(1), 'bob')];
  bob.send({ type: 'say', text: 'hello' });
  expect(await ann.until('message')).toMatchObject({ name: 'bob', text: 'hello' });
});

describe('CLUSTER MIGRATION and SLOT-STATS', () => {
  const migration = (...words: (string | number)[]) => plain.call('CLUSTER', 'MIGRATION', ...words);
  const taskOf = async (id: unknown) => {
    const [fields = []] = (await migration('STATUS', 'ID', String(id))) as unknown[][];
    return Object.fromEntries(fields.flatMap((name, i) => (i % 2 === 0 ? [[name, fields[i + 1]]] : [])));
  };

  it('import whole bins, and count their keys', async () => {
    const key = `${tagIn(1)}key`;
    const slot = Number(await plain.cluster('KEYSLOT', key));
    await plain.flushall();
    await ask(await cluster.leader(1), 'SET', key, 'value');
    expect(await plain.call('CLUSTER', 'SLOT-STATS', 'SLOTSRANGE', 127, 255)).toEqual([[127, ['key-count', 0]]]);
    const id = await migration('IMPORT', 128, 255, 384, 511);
    await waitFor(async () => (await taskOf(id)).state === 'completed');
    expect(await taskOf(id)).toMatchObject({ slots: '128-255 384-511', operation: 'import', last_error: '' });
    expect(await migration('CANCEL', 'ALL')).toBe(0);
    expect(await plain.call('CLUSTER', 'SLOT-STATS', 'ORDERBY', 'KEY-COUNT', 'LIMIT', 2)).toEqual([
      [slot, ['key-count', 1]],
      [0, ['key-count', 0]],
    ]);
    expect(await plain.cluster('GETKEYSINSLOT', slot, 5)).toEqual([key]);
    expect(await ask(await cluster.leader(1), 'CLUSTER', 'COUNTKEYSINSLOT', `${slot}`)).toBe(0);
  });

  it('cancel a move', async () => {
    const source = connect(await cluster.leader(1));
    await source.config('SET', 'move-rate', '1mb');
    const value = randomBytes(64 * 1024);
    await Promise.all(Array.from({ length: 200 }, (_, i) => source.set(`${tagIn(5)}${i}`, value)));
    const id = await migration('IMPORT', 640, 767);
    expect(await migration('CANCEL', 'ID', String(id))).toBe(1);
    await waitFor(async () => (await taskOf(id)).state === 'canceled');
    expect(await source.exists(`${tagIn(5)}0`)).toBe(1);
  });

  it.each([
    [['MIGRATION', 'IMPORT', '700', '800'], 'the range that covers 700 800 is 640 895'],
    [['MIGRATION', 'IMPORT', '640', '895'], 'different source nodes'],
    [['MIGRATION', 'IMPORT', '0', '127'], 'already the owner'],
    [['MIGRATION', 'IMPORT', '0', '16384'], 'out of range slot'],
    [['MIGRATION', 'STATUS', 'SOME'], 'syntax error'],
    [['SLOT-STATS', 'ORDERBY', 'CPU-USEC'], 'only KEY-COUNT is measured'],
  ])('refuse %j', async (words, error) => {
    await expect(ask(first, 'CLUSTER', ...words)).rejects.toThrow(error);
  });
});

it('names a group that is down, and flushes nothing', async () => {
  await plain.set(OWN, 'kept');
  for (const node of cluster.groups[1]?.nodes ?? []) await node.kill();
  for (const words of [
    ['DBSIZE'],
    ['KEYS', '*'],
    ['RANDOMKEY'],
    ['FLUSHALL'],
    ['SCRIPT', 'FLUSH'],
    ['FT.CREATE', 'i', 'SCHEMA', 't', 'TAG'],
  ])
    await expect(ask(first, ...words)).rejects.toThrow(`group ${cluster.ids[1]} does not answer`);
  expect(await plain.get(OWN)).toBe('kept');
  expect(await plain.wait(1, 100)).toBe(0);
});
