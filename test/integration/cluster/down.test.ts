/** A node that cannot serve says so, and makes no request wait. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import { LEADERLESS, servesLeaderless } from '../../support/cluster/leaderless.js';
import { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { QUICK_FAILOVER } from '../../support/cluster/tick.js';
import { Groups, tagIn } from '../../support/groups.js';
import { plain, type RawClient, request } from '../../support/raw-client.js';
import { HANGS, SickDisk } from '../../support/sick-disk.js';
import { waitFor } from '../../support/wait.js';

const LONG = { timeout: 180_000 };
const NO_LEADER = 'CLUSTERDOWN there is no leader';
const NO_DISK = "CLUSTERDOWN this node can't write its log: its disk does not answer";
const INCR = "return(redis.call('INCR',KEYS[1]))";
const GET = "return(redis.call('GET',KEYS[1]))";

const WRITES = [
  'SET k new',
  `SET k ${'x'.repeat(3_000_000)}`,
  'MSET a 1 b 2 c 3 d 4',
  'RENAME k other',
  'FLUSHALL',
  'BLPOP list 0',
  'XREAD BLOCK 0 STREAMS stream $',
  'SCRIPT LOAD return(1)',
  'CACHE.BLEASE leased 1000 0',
  'DELMATCH *',
  `EVAL ${INCR} 1 n`,
  'MULTI; SET k new; EXEC',
  `MULTI; EVAL ${INCR} 1 n; EXEC`,
];
const READS: Readonly<Record<string, unknown>> = {
  'GET k': 'old',
  'MGET k a b c': ['old', null, null, null],
  'MGET k': ['old'],
  'EXISTS k a b c': 1,
  'SUNION a b c d': [],
  'KEYS k': ['k'],
  'XREAD STREAMS stream 0': null,
  'FUNCTION LIST': [],
  [`EVAL ${GET} 1 k`]: 'old',
  'WATCH k; MULTI; GET k; EXEC': ['old'],
  'READONLY; GET k': 'old',
  'READONLY; MULTI; GET k; EXEC': ['old'],
};

const clients: RawClient[] = [];
afterEach(() => {
  for (const client of clients.splice(0)) client.close();
});

async function open(node: ClusterNode): Promise<RawClient> {
  const client = await node.open();
  clients.push(client);
  return client;
}

async function pipeline(node: ClusterNode, text: string): Promise<unknown[]> {
  const client = await open(node);
  const requests = text.split('; ').map((line) => request(...line.split(' ')));
  client.send(Buffer.concat(requests));
  return (await client.replies(requests.length)).map(plain);
}

async function memcached({ ports }: ClusterNode, text: string): Promise<string> {
  const socket = connect(ports.memcached, '127.0.0.1');
  socket.write(text);
  const [reply] = await once(socket, 'data');
  socket.destroy();
  return String(reply);
}

async function http({ ports }: ClusterNode, path: string, init?: RequestInit): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${ports.http}${path}`, init);
  return `${response.status} ${await response.text()}`.trimEnd();
}

function untilDown(node: ClusterNode, error: string, key = 'probe'): Promise<void> {
  return waitFor(async () => (await pipeline(node, `DEL ${key}`).catch(() => []))[0] === `-${error}`);
}

/** The errors of requests that have waited for their timeout go on after these words. */
async function expectRefused(node: ClusterNode, texts: readonly string[], error: string): Promise<void> {
  for (const text of texts)
    expect((await pipeline(node, text)).join('\n'), text.slice(0, 60)).toMatch(new RegExp(`${error}($| script)`, 'm'));
}

async function expectDown(node: ClusterNode, error: string): Promise<void> {
  await expectRefused(node, [...WRITES, ...Object.keys(READS)], error);
  expect(await pipeline(node, 'MGET a b c d; PUBLISH news 1; PING')).toEqual([`-${error}`, 0, 'PONG']);
  expect(await ask(node, 'CLUSTER', 'INFO')).toContain('cluster_state:fail');
  expect((await pipeline(node, `SELECT ${LEADERLESS}; SET k v`))[1]).toMatch(/^-CLUSTERDOWN/);
  expect(await memcached(node, 'get k\r\n')).toMatch(/^SERVER_ERROR/);
  expect(await http(node, '/v1/keys/k')).toMatch(/^503/);

  await ask(node, 'CONFIG', 'SET', 'cluster-allow-reads-when-down', 'yes');
  await expectRefused(node, WRITES, error);
  for (const [text, reply] of Object.entries(READS)) expect((await pipeline(node, text)).at(-1), text).toEqual(reply);
  expect(await pipeline(node, 'GET k; SET k new; GET k')).toEqual(['old', `-${error}`, 'old']);
  expect(await memcached(node, 'get k\r\n')).toMatch(/^VALUE k 0 3/);
  expect(await memcached(node, 'set k 0 0 1\r\nx\r\n')).toMatch(/^SERVER_ERROR/);
  expect(await http(node, '/v1/keys/k')).toBe('200 old');
  expect(await http(node, '/v1/keys/k', { method: 'PUT', body: 'new' })).toMatch(/^503/);
  expect(await http(node, '/readyz')).toMatch(/^503/);
  await ask(node, 'CONFIG', 'SET', 'cluster-allow-reads-when-down', 'no');
}

describe('in a group', () => {
  let cluster: Cluster;
  const disks = new Map<ClusterNode, SickDisk>();

  beforeAll(async () => {
    cluster = await Cluster.make(3, {
      ...QUICK_FAILOVER,
      shards: 2,
      'leaderless-database': LEADERLESS,
      'cluster-redirect': 'never',
    });
    for (const node of cluster.nodes) disks.set(node, new SickDisk(node));
    await cluster.begin();
    await servesLeaderless(cluster.nodes);
    await ask(await cluster.leader(), 'SET', 'k', 'old');
    await cluster.settle();
  }, LONG.timeout);

  afterEach(async () => {
    for (const disk of disks.values()) disk.heal();
    await cluster.heal();
    for (const node of cluster.nodes) {
      await waitFor(async () => (await http(node, '/readyz')).startsWith('200'));
      expect(await ask(node, 'SET', 'k', 'old', 'GET')).toBe('old');
    }
    await cluster.settle();
  }, LONG.timeout);

  afterAll(() => cluster.end());

  async function roles(): Promise<[leader: ClusterNode, first: ClusterNode, second: ClusterNode]> {
    const leader = await cluster.leader();
    return [leader, ...(cluster.others(leader.id) as [ClusterNode, ClusterNode])];
  }

  it('a node without a quorum refuses every kind of request, or only the writes', LONG, async () => {
    const [node] = await roles();
    await ask(node, 'EVAL', INCR, 1, 'n');
    for (const link of cluster.around(node.id)) link.break();
    await untilDown(node, NO_LEADER);
    await expectDown(node, NO_LEADER);
  });

  it('a follower that is not heard is not ready, and tells its tracking and blocked clients', LONG, async () => {
    const [leader, node, other] = await roles();
    const [tracking, blocked] = [await open(node), await open(node)];
    await tracking.call('HELLO', 3);
    await tracking.call('CLIENT', 'TRACKING', 'ON');
    const popped = blocked.call('BLPOP', 'list', 0);
    await waitFor(async () => String(await ask(node, 'INFO', 'clients')).includes('blocked_clients:1'));
    cluster.cut([node.id], [leader.id, other.id]);
    expect(await popped).toMatch(/^-CLUSTERDOWN/);
    expect(plain(await tracking.reply())).toEqual(['invalidate', null]);
    await waitFor(async () => (await http(node, '/readyz')) === '503 {"status":"cut off"}');
  });

  it('a follower reads although an answer takes longer than a retry', LONG, async () => {
    const [, node] = await roles();
    cluster.distance(600, undefined, cluster.around(node.id));
    expect(await ask(node, 'GET', 'k')).toBe('old');
  });

  it.each(['syncMs', 'writeMs'])('a leader whose disk is slow and then hangs is replaced: %s', LONG, async (call) => {
    const [leader, follower] = await roles();
    disks.get(leader)?.set({ [call]: 110 });
    for (let i = 0; i < 5; i++) await ask(leader, 'SET', 'slow', i);
    disks.get(leader)?.set({ [call]: HANGS });
    await untilDown(leader, NO_DISK);
    await waitFor(async () => (await cluster.leader()) !== leader);
    expect(await ask(follower, 'SET', 'meanwhile', call)).toBe('OK');
    expect(await http(leader, '/readyz')).toBe('503 {"status":"disk hangs"}');
    await expectRefused(leader, ['GET meanwhile'], NO_DISK);
  });

  it('a node whose consensus thread is stuck in a disk call answers all the same', LONG, async () => {
    const [leader, follower] = await roles();
    const [writer, idle] = [await open(leader), await open(leader)];
    disks.get(leader)?.set({ syncMs: HANGS, blocks: true });
    const put = async (): Promise<string> => {
      const response = await http(leader, '/v1/keys/stuck', { method: 'PUT', body: '1' });
      return response.startsWith('2') ? put() : response;
    };
    const response = put();
    let reply: unknown = 'OK';
    while (reply === 'OK') reply = await writer.call('SET', 'stuck', 1).catch(String);
    expect(reply).toMatch(/closed after 0|^-CLUSTERDOWN/);
    expect(await response).toMatch(/^50[34] /);
    expect(await ask(follower, 'SET', 'meanwhile', 1)).toBe('OK');
    await expectDown(leader, NO_DISK);
    await expectRefused(leader, [`RAFT TRANSFER ${follower.id}`], NO_DISK);
    expect(await idle.call('PING')).toBe('PONG');
  });
});

it('a node whose own group is down still forwards to the others', LONG, async () => {
  const groups = await Groups.start(2, { replicas: 2, options: { ...QUICK_FAILOVER, shards: 1, 'replace-after': 0 } });
  try {
    const [node, other] = groups.nodes as [ClusterNode, ClusterNode];
    const [own, foreign] = [tagIn(0), tagIn(127)];
    await other.kill();
    await untilDown(node, NO_LEADER, own);
    expect(await ask(node, 'SET', foreign, 1)).toBe('OK');
    expect((await pipeline(node, `MULTI; INCR ${foreign}; EXEC`)).at(-1)).toEqual([2]);
    expect(await ask(node, 'EVAL', INCR, 1, foreign)).toBe(3);
    await expectRefused(node, [`MULTI; INCR ${own}; EXEC`], NO_LEADER);
  } finally {
    await groups.end();
  }
});

it('the only voter, which is never down, warns of a disk that hangs', LONG, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-alone-'));
  const node = await ClusterNode.make('a', folder);
  onTestFinished(async () => {
    await node.kill();
    rmSync(folder, { recursive: true });
  });
  const disk = new SickDisk(node);
  node.configure(`a=127.0.0.1:${node.ports.peer}`, { appendfsync: 'always', ...QUICK_FAILOVER });
  node.start();
  await waitFor(async () => (await ask(node, 'SET', 'k', 1).catch(String)) === 'OK');
  disk.set({ syncMs: HANGS });
  const client = await node.open();
  onTestFinished(() => client.close());
  await waitFor(() => {
    client.send(request('SET', 'k', 2));
    return node.output.includes('# The disk does not answer');
  });
  disk.heal();
  await waitFor(() => node.output.includes('The disk answers again'));
});
