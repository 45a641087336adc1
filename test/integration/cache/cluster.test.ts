/** Tags and leases on three replicas and on three groups, through a fail-over and through moves. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, TRANSIENT_ERROR } from '../../support/cluster/retry.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { Groups, tagIn } from '../../support/groups.js';
import { Random } from '../../support/random.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { SEED, sized } from '../../support/seed.js';
import { TextClient } from '../../support/text-client.js';
import { sleep, waitFor } from '../../support/wait.js';

const TAGS = 3;
const INVALIDATIONS = ['CACHE.INVALIDATE', 'CACHE.STALE'];

async function pipeline(client: RawClient, requests: Word[][]): Promise<unknown[]> {
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return (await client.replies(requests.length)).map(plain);
}

/** A busy machine can cost the leader. A lease with an unknown outcome may have no loader, so another key is tried. */
async function countLoads(nodes: readonly ClusterNode[], count: number, key = 'hot'): Promise<number> {
  const clients = await Promise.all(
    Array.from({ length: count }, (_, i) => (nodes[i % nodes.length] as ClusterNode).open()),
  );
  let [loads, mayLackLoader] = [0, false];
  const get = async (client: RawClient): Promise<unknown> => {
    const reply = await client.call('CACHE.BLEASE', key, 600_000, 0);
    if (typeof reply === 'string') {
      mayLackLoader ||= reply.startsWith('-UNKNOWNOUTCOME') && loads === 0;
      if (mayLackLoader || !TRANSIENT_ERROR.test(reply)) throw new Error(reply);
      return sleep(500).then(() => get(client));
    }
    const [, value, token] = reply as string[];
    if (token === null) return value;
    loads++;
    await sleep(50);
    await ask(nodes[0] as ClusterNode, 'CACHE.SET', key, 'loaded', 'LEASE', token as string);
    return 'loaded';
  };
  try {
    expect(new Set(await Promise.all(clients.map(get)))).toEqual(new Set(['loaded']));
  } catch (error) {
    if (!mayLackLoader) throw error;
  } finally {
    for (const client of clients) client.close();
  }
  return mayLackLoader ? countLoads(nodes, count, `${key}+`) : loads;
}

/**
 * Each tag stands for a row of a database, whose version is raised before the tag is invalidated. Readers load that
 * version. A fresh value must be no older than the last invalidation that was acknowledged before the read began.
 */
async function checkNoOldReads(
  nodes: readonly ClusterNode[],
  keys: readonly string[],
  disturb: (progress: () => Promise<void>) => Promise<void>,
) {
  const [versions, acknowledged] = [Array(TAGS).fill(0), Array(TAGS).fill(0)];
  const [random, oldReads] = [new Random(SEED), [] as string[]];
  let [hits, invalidations, isRunning] = [0, 0, true];
  const anyNode = () => random.pick(nodes.filter(({ isRunning }) => isRunning));
  const repeat = async (step: (client: RawClient) => Promise<void>) => {
    while (isRunning) {
      const client = await anyNode()
        .open()
        .catch(() => undefined);
      for (let i = 0; i < 50 && isRunning && client; i++) await step(client).catch(() => (i = 50));
      client?.close();
    }
  };
  const read = async (client: RawClient) => {
    const i = random.below(keys.length);
    const [key, tag] = [keys[i] as string, i % TAGS];
    const least = acknowledged[tag];
    const [state, value, token] = (await client.call('CACHE.BLEASE', key, 500, 20, tag)) as string[];
    if (state === 'fresh' && ++hits && Number(value) < least) oldReads.push(`${key} is ${value}, after ${least}`);
    if (token === null || !['miss', 'stale'].includes(state as string)) return;
    const loaded = versions[tag];
    await sleep(random.below(4));
    await client.call('CACHE.SET', key, loaded, 'LEASE', token as string);
  };
  const write = async (client: RawClient) => {
    const tag = random.below(TAGS);
    const version = ++versions[tag];
    if ((await client.call(random.pick(INVALIDATIONS), tag)) !== 'OK') return;
    acknowledged[tag] = version;
    invalidations++;
    await sleep(random.below(20));
  };
  const all = Promise.all([repeat(write), ...Array.from({ length: 6 }, () => repeat(read))]);
  const progress = () => {
    const before = { hits, invalidations };
    return waitFor(() => hits > before.hits + 100 && invalidations > before.invalidations + 10, 60_000);
  };
  await disturb(progress).finally(() => (isRunning = false));
  await all;
  expect(oldReads, `SEED=${SEED} npx vitest run test/integration/cache/cluster`).toEqual([]);
}

/** A tracking client at each node reads a key of that node's group. Each node in turn then invalidates them. */
async function checkTracking(nodes: readonly ClusterNode[], keys: readonly string[]): Promise<void> {
  for (const [sender, command] of nodes.flatMap((node) => INVALIDATIONS.map((name) => [node, name] as const))) {
    for (const key of keys) await ask(sender, 'CACHE.SET', key, 'v', 'TAGS', 'tracked');
    const readers = await Promise.all(nodes.map((node) => node.open()));
    for (const [i, reader] of readers.entries()) {
      await reader.call('HELLO', 3);
      await reader.call('CLIENT', 'TRACKING', 'ON');
      expect(await reader.call('CACHE.GET', keys[i] as string, 'STRICT', 'tracked')).toEqual(['fresh', 'v', null, -1]);
      expect(await reader.call('PING')).toBe('PONG');
    }
    await ask(sender, command, 'tracked');
    for (const [i, reader] of readers.entries()) {
      expect(plain(await reader.reply())).toEqual(['invalidate', [keys[i]]]);
      reader.close();
    }
  }
}

describe('three replicas', () => {
  const { cluster } = useCluster(3, { shards: 2, appendfsync: 'no', 'cluster-compare-interval': 1 });

  it(`load a key once for ${sized(1000)} clients`, async () => {
    expect(await countLoads(cluster().nodes, sized(1000))).toBe(1);
  });

  it('tell the tracking clients of every node', () => checkTracking(cluster().nodes, ['a', 'b', 'c']));

  it('return no value from before an invalidation, also through a fail-over', async () => {
    const keys = Array.from({ length: 12 }, (_, i) => `k${i}`);
    await checkNoOldReads(cluster().nodes, keys, async (progress) => {
      await progress();
      const leader = await cluster().leader();
      await ask(leader, 'RAFT', 'SNAPSHOT');
      await leader.kill();
      await progress();
      await cluster().heal();
      await progress();
    });
    // This read grants memcached's lease on one replica alone.
    const memcached = await TextClient.open((await cluster().leader()).ports.memcached);
    expect(await memcached.ask('ms m 1\r\na\r\nmd m I\r\nmg m\r\n', 3)).toMatch(/HD X W\r\n$/);
    memcached.close();
    const info = async () => String(await ask(await cluster().leader(), 'INFO', 'raft'));
    const indexOf = (text: string, name: string) => Number(new RegExp(`raft_${name}_index:(\\d+)`).exec(text)?.[1]);
    const end = indexOf(await info(), 'commit');
    await waitFor(async () => indexOf(await info(), 'agreed') > end, 30_000);
    expect(cluster().outputs()).not.toMatch(/differ/);
  });
});

describe('three groups', () => {
  let groups: Groups;
  beforeAll(async () => {
    groups = await Groups.start(3, { options: { shards: 2, appendfsync: 'no' } });
  });
  afterAll(() => groups.end());

  async function open(node: number): Promise<RawClient> {
    const client = await (groups.nodes[node] as ClusterNode).open();
    onTestFinished(() => client.close());
    return client;
  }

  it('load a key once', async () => {
    expect(await countLoads(groups.nodes, 90)).toBe(1);
  });

  it('tell the tracking clients of every group', () => checkTracking(groups.nodes, [0, 1, 2].map(tagIn)));

  it('invalidate and delete everywhere, also for a cluster client, but not in a transaction', async () => {
    const [client, aware] = [await open(0), await open(1)];
    const keys = Array.from({ length: 60 }, (_, i) => `page:${i}`);
    await pipeline(
      client,
      keys.map((key, i) => ['CACHE.SET', key, 'v', 'TAGS', `half${i % 2}`]),
    );
    const [, , result] = await pipeline(client, [['MULTI'], ['CACHE.INVALIDATE', 'half1'], ['EXEC']]);
    expect(result).toMatch(/^-EXECABORT/);
    expect(await client.call('EVAL', "return redis.call('CACHE.STALE', 'half1')", 0)).toMatch(
      /^-ERR tags concern all groups/,
    );
    await aware.call('CLUSTER', 'SLOTS');
    expect(await aware.call('CACHE.INVALIDATE', 'half0')).toBe('OK');
    expect(await client.call('MGET', ...keys)).toEqual(keys.map((_, i) => (i % 2 === 0 ? null : 'v')));
    expect(await aware.call('DELMATCH', 'page:*')).toBe(30);
  });

  it('move tags, stale periods and leases with their keys', async () => {
    const client = await open(2);
    const [short, long, stale, leased] = ['short', 'long', 'stale', 'leased'].map((name) => tagIn(3) + name) as [
      string,
      string,
      string,
      string,
    ];
    const tags = Array.from({ length: 14 }, (_, i) => String(i).padEnd(1000));
    await client.call('CACHE.SET', short, 'v', 'PX', 1, 'STALE', 3_600_000, 'TAGS', 't');
    await client.call('CACHE.SET', long, 'v'.repeat(300_000), 'TAGS', ...tags);
    await pipeline(client, [
      ['CACHE.SET', stale, 'v', 'TAGS', 's'],
      ['CACHE.STALE', 's'],
    ]);
    const [, , token] = (await client.call('CACHE.LEASE', leased, 3_600_000, 't')) as string[];
    await groups.move(0, 1, [3]);
    const states = (await pipeline(
      client,
      [short, long, stale, leased].map((key) => ['CACHE.GET', key]),
    )) as string[][];
    expect(states.map(([state]) => state)).toEqual(['stale', 'fresh', 'stale', 'loading']);
    expect(await client.call('CACHE.TAGS', long)).toEqual(tags);
    expect(await client.call('CACHE.SET', leased, 'v', 'LEASE', token as string)).toBe('OK');
    await client.call('CACHE.INVALIDATE', 't');
    expect(await client.call('EXISTS', short, long, leased)).toBe(1);
  });

  it('return no value from before an invalidation while keys move', async () => {
    const keys = Array.from({ length: 12 }, (_, i) => `${tagIn(0)}${i}`);
    await checkNoOldReads(groups.nodes, keys, async (progress) => {
      for (let i = 0; i < sized(6); i++) await groups.move(i % 3, (i + 1) % 3, [0]);
      await progress();
    });
  });
});
