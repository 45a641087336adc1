/** `ringshard backup` and `ringshard restore`, for each kind of deployment, while clients write. */
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { chooseSnapshots } from '../../../dist/cli/transfer/backup/backup.js';
import { BINS } from '../../../src/engine/layout/bins.js';
import { allKeys } from '../../support/all-keys.js';
import { Cluster } from '../../support/cluster/cluster.js';
import { servesLeaderless } from '../../support/cluster/leaderless.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { freePort } from '../../support/free-port.js';
import { library } from '../../support/functions.js';
import { Groups, tagIn } from '../../support/groups.js';
import { isInstalled, REDIS } from '../../support/installed.js';
import { RawClient, request } from '../../support/raw-client.js';
import { fileIn, runTool, useSavingServers } from '../../support/saving-servers.js';
import { useServers } from '../../support/servers.js';
import { TextClient } from '../../support/text-client.js';
import { sleep, waitFor } from '../../support/wait.js';

const FUTURE = 4_000_000_000_123;
const PAUSE_MS = 5;
const DATABASES = [0, 3, 15];
const { newDirectory, start, startPeer } = useSavingServers();
const { later } = useServers();

const urlOf = (port: number): string => `redis://127.0.0.1:${port}`;

async function open(port: number): Promise<RawClient> {
  const client = await RawClient.open(port);
  later(() => client.close());
  return client;
}

/** Keys of every type in each of DATABASES, and a function. */
async function fill(client: RawClient): Promise<void> {
  const lines = DATABASES.flatMap((database) => [
    `SELECT ${database}`,
    ...Array.from({ length: 40 }, (_, i) => `SET key${i} ${database}.${i} PXAT ${FUTURE + i}`),
    `HSETEX hash PXAT ${FUTURE} FIELDS 1 a 1`,
    'RPUSH list b a',
    'SADD set a',
    'ZADD zset 1.5 a',
    'XADD stream 1-1 f v',
    'XGROUP CREATE stream group 0',
    'SETRANGE long 100000 x',
  ]);
  client.send(`${lines.join('\r\n')}\r\n`);
  await client.replies(lines.length);
  expect(await client.call('FUNCTION', 'LOAD', library('answer', 'return 42'))).toBe('answer');
}

/**
 * Counts up in `keys`, one after another. At any one moment the values never rise along the keys, and the first and
 * the last differ by at most 1.
 */
async function startCounting(port: number, keys: readonly string[]) {
  const client = await open(port);
  let acknowledged = 0;
  let isOn = true;
  const done = (async () => {
    while (isOn) {
      for (const key of keys) {
        expect(await client.call('INCR', key)).toBe(acknowledged + 1);
        await sleep(PAUSE_MS);
      }
      acknowledged++;
    }
  })();
  await Promise.race([done, waitFor(() => acknowledged > 0)]);
  return {
    acknowledged: () => acknowledged,
    stop: () => {
      isOn = false;
      return done;
    },
    /** Deletes the keys, after checking that they are of one moment, at which the count was `least` or more. */
    async expectOneMoment(restored: RawClient, least: number) {
      await restored.call('SELECT', 0);
      const values = ((await restored.call('MGET', ...keys)) as string[]).map(Number);
      const last = values.at(-1) as number;
      expect(values).toEqual(values.map((value) => Math.min(value, last + 1)).sort((a, b) => b - a));
      expect(last).toBeGreaterThanOrEqual(least);
      await restored.call('DEL', ...keys);
    },
  };
}

/** Backs up the server at `port` under a writer for each list of keys. Resolves to a check of a restored server. */
async function backUp(port: number, directory: string, keyLists: readonly (readonly string[])[], from = port) {
  const client = await open(port);
  await fill(client);
  const expected = await allKeys(client, DATABASES);
  const writers = await Promise.all(keyLists.map((keys) => startCounting(port, keys)));
  const counts = writers.map((writer) => writer.acknowledged());
  const keys = Object.keys(expected).length + keyLists.flat().length;
  expect(await runTool('backup', urlOf(from), directory)).toMatch(`0 backed up ${keys} keys in`);
  await Promise.all(writers.map((writer) => writer.stop()));
  return async (restored: RawClient) => {
    for (const [i, writer] of writers.entries()) await writer.expectOneMoment(restored, counts[i] as number);
    expect(await allKeys(restored, DATABASES)).toEqual(expected);
    await restored.call('SELECT', 0);
    expect(await restored.call('FCALL', 'answer', 0)).toBe(42);
  };
}

const counters = (tag = ''): string[] => Array.from({ length: 12 }, (_, i) => `${tag}counter${i}`);

describe('a single server', () => {
  it.for([{ shards: 4 }, { shards: 2, appendonly: true, leaderlessDatabase: 15 }])(
    'is restored: %j',
    async (options) => {
      const [source, target] = await Promise.all([
        start({ ...options, dir: newDirectory() }),
        start({ ...options, dir: newDirectory() }),
      ]);
      const directory = join(newDirectory(), 'new/backup');
      const check = await backUp(source.server.port, directory, [counters()]);
      expect(readdirSync(directory).sort()).toEqual(['backup.json', 'dump.rdb']);
      expect(await runTool('restore', directory, target.url)).toMatch(/^0 restored 150 keys in .* backup of 20/);
      await check(target.client);
      if (!isInstalled(REDIS.program)) return;
      await check((await startPeer(REDIS, newDirectory(readFileSync(fileIn(directory))))).client);
    },
  );

  it('keeps the flags of memcached', async () => {
    const startOne = async (appendonly: boolean) => {
      const memcachedPort = await freePort();
      const server = await start({ memcachedPort, dir: newDirectory(), appendonly });
      const text = await TextClient.open(memcachedPort);
      later(() => text.close());
      return { ...server, text };
    };
    const [source, target] = [await startOne(false), await startOne(true)];
    const items = [0, 7, 2 ** 32 - 1].map((flags, i) => ({ key: `k${i}`, flags, value: 'v'.repeat(1 + i ** 19) }));
    for (const { key, flags, value } of items)
      await source.text.ask(`set ${key} ${flags} 900 ${value.length}\r\n${value}\r\n`);
    const directory = newDirectory();
    await runTool('backup', source.url, directory);
    expect(await runTool('restore', directory, target.url)).toMatch(/^0 /);
    for (const { key, flags, value } of items) {
      expect(await target.text.ask(`mg ${key} f s\r\n`)).toBe(`HD f${flags} s${value.length}\r\n`);
    }
    expect(await target.client.call('RESTORE', 'k', 0, 'payload', 'MCFLAGS', 2 ** 32)).toBe('-ERR syntax error');
    expect(await allKeys(target.client, [0])).toEqual(await allKeys(source.client, [0]));
  });

  it('leaves nothing after a failure, and overwrites no backup', async () => {
    const dir = newDirectory();
    const { url, client } = await start({ dir });
    const directory = newDirectory();
    await client.call('SET', 'k', 1);
    expect(await runTool('backup', url, directory)).toMatch(/^0 /);
    expect(await runTool('backup', url, directory)).toMatch(/^1 .* is not empty/);
    expect(readdirSync(directory)).toHaveLength(2);
    rmSync(dir, { recursive: true });
    const failed = newDirectory();
    expect(await runTool('backup', url, failed)).toMatch(/^1 .*ENOENT/);
    expect(readdirSync(failed)).toEqual([]);
  });

  it('takes only a whole backup, and only when it is empty or to be replaced', async () => {
    const [source, target] = await Promise.all([start({ dir: newDirectory() }), start({ databases: 4 })]);
    const [first, second] = [newDirectory(), newDirectory()];
    await source.client.call('SET', 'k', 'a value');
    await runTool('backup', source.url, first);
    await fill(source.client);
    await runTool('backup', source.url, second);
    await target.client.call('SET', 'mine', 1);
    const restore = (directory: string) => runTool('restore', directory, target.url, '--replace');
    expect(await runTool('restore', first, target.url)).toMatch(/^1 .*has keys; --replace/);
    expect(await restore(second)).toMatch(/^1 .*refuses database 15/);
    const file = readFileSync(fileIn(second));
    writeFileSync(fileIn(second), file.fill('X', file.indexOf('key17'), file.indexOf('key17') + 1));
    expect(await restore(second)).toMatch(/^1 .*checksum is wrong/);
    copyFileSync(fileIn(first), fileIn(second));
    expect(await restore(second)).toMatch(/^1 .*belongs to another backup/);
    rmSync(fileIn(second));
    expect(await restore(second)).toMatch(/^1 .*dump.rdb is missing/);
    writeFileSync(join(second, 'backup.json'), '{"format":1,"files":[]}');
    expect(await restore(second)).toMatch(/^1 .*backup.json is damaged/);
    rmSync(join(second, 'backup.json'));
    expect(await restore(second)).toMatch(/^1 .*is no complete backup/);
    expect(await target.client.call('KEYS', '*')).toEqual(['mine']);
    expect(await restore(first)).toMatch(/^0 restored 1 keys/);
    expect(await target.client.call('KEYS', '*')).toEqual(['k']);
  });

  it('fails if it evicts what is restored', async () => {
    const small = { maxmemory: '16mb', maxmemoryPolicy: 'allkeys-lru', maxmemoryCompression: false } as const;
    const [source, target] = await Promise.all([start({ dir: newDirectory() }), start(small)]);
    source.client.send(Buffer.concat(Array.from({ length: 300 }, (_, i) => request('SETRANGE', i, 100_000, 'x'))));
    await source.client.replies(300);
    const directory = newDirectory();
    await runTool('backup', source.url, directory);
    expect(await runTool('restore', directory, target.url)).toMatch(/^1 .*has evicted keys.* is incomplete/);
  });
});

it('backs up a replicated cluster through a follower, but not through one that is cut off', async () => {
  const cluster = await Cluster.start(3, { shards: 1, 'leaderless-database': 15 });
  later(() => cluster.end());
  await servesLeaderless(cluster.nodes);
  const leader = await cluster.leader();
  const [follower] = cluster.others(leader.id) as [ClusterNode];
  const directory = newDirectory();
  const check = await backUp(leader.ports.client, directory, [counters()], follower.ports.client);
  expect(await runTool('restore', directory, urlOf(follower.ports.client), '--replace')).toMatch(/^0 /);
  await check(await open(leader.ports.client));
  await Promise.all(cluster.others(follower.id).map((node) => node.kill()));
  const stale = newDirectory();
  expect(await runTool('backup', urlOf(follower.ports.client), stale)).toMatch(/^1 .*CLUSTERDOWN/);
  expect(readdirSync(stale)).toEqual([]);
});

it('backs up a partitioned cluster while its bins move, for a cluster of another size', async () => {
  const groups = await Groups.start(3, { options: { shards: 1 } });
  later(() => groups.end());
  const [first, second, third] = groups.nodes as [ClusterNode, ClusterNode, ClusterNode];
  const port = first.ports.client;
  const single = await start({ shards: 2 });
  let isMoving = true;
  const moves = (async () => {
    for (let from = 1; isMoving; from = (from + 1) % 3) await groups.move(from, (from + 1) % 3, [1, 4, 7]);
  })();
  const directory = newDirectory();
  const check = await backUp(
    port,
    directory,
    [0, 1, 2].map((bin) => counters(tagIn(bin))),
  ).finally(() => {
    isMoving = false;
  });
  await moves;
  expect(await runTool('restore', directory, single.url)).toMatch(/^0 restored 174 keys/);
  const again = newDirectory();
  await runTool('backup', single.url, again);
  await check(single.client);
  expect(await runTool('restore', again, urlOf(port), '--replace')).toMatch(/^0 restored 174 keys/);
  await check(await open(third.ports.client));
  await second.kill();
  const partial = newDirectory();
  expect(await runTool('backup', urlOf(port), partial)).toMatch(
    `1 ringshard backup: group ${groups.ids[1]} gives no snapshot`,
  );
  expect(readdirSync(partial)).toEqual([]);
});

it('restores a bin that is in two files from the one that the manifest names', async () => {
  const [source, target] = await Promise.all([start({ dir: newDirectory() }), start()]);
  const keys = [1, 2].map(tagIn);
  const directory = newDirectory();
  const files = [];
  for (const [i, name] of ['one.rdb', 'rest.rdb'].entries()) {
    for (const key of keys) await source.client.call('SET', key, name);
    const own = newDirectory();
    await runTool('backup', source.url, own);
    copyFileSync(fileIn(own), join(directory, name));
    const bins = Array.from({ length: BINS }, (_, bin) => bin).filter((bin) => (bin === 1) === (i === 0));
    files.push({ ...JSON.parse(readFileSync(join(own, 'backup.json'), 'utf8')).files[0], name, bins });
  }
  writeFileSync(join(directory, 'backup.json'), JSON.stringify({ format: 1, time: '', files }));
  expect(await runTool('restore', directory, target.url)).toMatch(/^0 restored 2 keys/);
  expect(await target.client.call('MGET', ...keys)).toEqual(['one.rdb', 'rest.rdb']);
});

it('takes each bin from its latest owner, and none from a group that was handing it over', () => {
  const coverages = [
    [1, 1, -1, 0, 5],
    [0, 3, 0, 0, 0],
    [1, 0, 0, 0, 3],
  ];
  const snapshots = coverages.map((coverage, number) => ({ coverage, number }));
  const chosen = chooseSnapshots(snapshots).slice(0, 5);
  expect(chosen.map((snapshot) => snapshot?.number)).toEqual([2, 1, undefined, undefined, 0]);
});
