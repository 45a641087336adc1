/** What operators do to a cluster with one copy: restarts, shrinking, limits and pauses. */
import { expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { infoField, isReady, toleratedAt } from '../../support/diskless.js';
import { ask, statusOf } from '../../support/groups.js';
import { plain, request } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';
import {
  distinctAt,
  fill,
  KEYS,
  LONG,
  makeCluster,
  runAll,
  startCluster,
  type Three,
  timesForgotten,
} from './support.js';

const INCR = "return redis.call('INCR', KEYS[1])";
const PATIENT = { 'shutdown-timeout': 200 };
const FULL = { ...PATIENT, maxmemory: '8mb', 'maxmemory-policy': 'allkeys-lru', 'maxmemory-compression': 'no' };

async function open(node: ClusterNode) {
  const client = await node.open();
  onTestFinished(() => client.close());
  return client;
}

const addCold = (node: ClusterNode, count: number) =>
  runAll(
    node,
    Array.from({ length: count }, (_, i) => ['SET', `cold:${i}`, 'x'.repeat(4000)]),
  );

async function addHot(node: ClusterNode): Promise<void> {
  await fill(node, 'hot');
  for (let i = 0; i < 3; i++) await distinctAt(node);
}

it('a node that has handed over goes on serving a client that is at work', LONG, async () => {
  const [node] = (await startCluster(3, 1, PATIENT)).nodes as Three;
  const client = await open(node);
  let count = Number(await client.call('INCR', 'count'));
  const signalledAt = performance.now();
  const stopped = node.terminate();
  for (;;) {
    const reply = await client.call('INCR', 'count').catch(() => undefined);
    if (reply === undefined) break;
    expect(reply).toBe(++count);
  }
  expect(performance.now() - signalledAt).toBeGreaterThan(800);
  await stopped;
});

it('a rolling restart fails no request, and loses no write', LONG, async () => {
  const cluster = await startCluster(3, 1, { ...PATIENT, shards: 2 });
  let count = 0;
  for (const node of cluster.nodes) {
    const client = await open(cluster.others(node)[0] as ClusterNode);
    let isBack = false;
    const restarted = node
      .terminate()
      .then(() => cluster.heal())
      .finally(() => {
        isBack = true;
      });
    while (!isBack) {
      client.send(Buffer.concat(KEYS.map((key) => request(...(count % 2 === 0 ? ['INCR'] : ['EVAL', INCR, 1]), key))));
      expect(new Set((await client.replies(KEYS.length)).map(plain))).toEqual(new Set([++count]));
      expect(await client.call('DBSIZE')).toBe(KEYS.length);
    }
    await restarted;
    expect(node.output).toContain('handed its slots over, with all keys');
  }
  await cluster.settle();
  for (const node of cluster.nodes)
    expect([await distinctAt(node), await timesForgotten(node)]).toEqual([[`${count}`], 0]);
  await Promise.all(cluster.nodes.map((node) => node.terminate()));
  expect(cluster.outputs()).not.toContain('shutdown-timeout is too short');
});

it('clients that wait for a key go on waiting when its node stops', LONG, async () => {
  const [a, b, c] = (await startCluster(3, 1, PATIENT)).nodes as Three;
  const keys = KEYS.slice(0, 20);
  const clients = await Promise.all(keys.map(() => open(a)));
  const popped = clients.map((client, i) => client.call('BLPOP', keys[i] as string, 0).then(plain));
  await waitFor(async () => (await infoField(c, 'clients', 'blocked_clients')) !== '0');
  await c.terminate();
  await runAll(
    b,
    keys.map((key) => ['RPUSH', key, 'job']),
  );
  expect(await Promise.all(popped)).toEqual(keys.map((key) => [key, 'job']));
});

it.each([
  ['allkeys-lru', 8000, 0],
  ['noeviction', 4000, 1],
])('the hot keys stay if the other nodes have no room for all: %s', LONG, async (policy, cold, forgotten) => {
  const [a, , c] = (await startCluster(3, 1, { ...FULL, 'maxmemory-policy': policy })).nodes as Three;
  await addCold(a, cold);
  await addHot(a);
  await c.terminate();
  expect([await distinctAt(a), await timesForgotten(a)]).toEqual([['hot'], forgotten]);
});

it.each([1, 3])('a full cache with %i copies is drained', LONG, async (replicas) => {
  const cluster = await startCluster(4, replicas, { ...FULL, maxmemory: `${8 * replicas}mb` });
  const [a, b] = cluster.nodes as Three;
  await addCold(a, 10_000);
  await addHot(a);
  await cluster.drain(b);
  await b.terminate();
  expect(await distinctAt(a)).toEqual(['hot']);
});

it("a full cache shares a dead node's slots out", LONG, async () => {
  const cluster = await startCluster(4, 1, FULL);
  const [a, b] = cluster.nodes as Three;
  await addCold(a, 10_000);
  await b.kill();
  await cluster.settle(cluster.others(b), 8);
  await waitFor(async () => (await toleratedAt(a)) === 1);
});

it('five nodes shrink to three, and survive a restart before their lists have changed', LONG, async () => {
  const cluster = await startCluster(5, 1, PATIENT);
  const [a, , c] = cluster.nodes as Three;
  await fill(a, 'kept');
  expect(await toleratedAt(a)).toBe(2);
  for (const node of cluster.nodes.slice(3)) {
    await cluster.remove(node);
    await waitFor(async () => (await toleratedAt(a)) === 1);
  }
  await c.terminate();
  await waitFor(() => a.output.includes('survives no further failure'));
  expect(await isReady(a)).toBe(true);
  await cluster.heal();
  await cluster.setLists();
  await waitFor(() => a.output.includes('quorum=2 size=3'));
  expect(await distinctAt(c)).toEqual(['kept']);
  await expect(ask(a, 'CONFIG', 'SET', 'join', '')).rejects.toThrow('another list');
});

it.each(['', 'a secret that is long enough'])('heals at maxclients, with the secret "%s"', LONG, async (secret) => {
  const [a, b, c] = (await startCluster(3, 1, { 'cluster-secret': secret })).nodes as Three;
  const [first, second] = [await open(a), await open(b)];
  for (const client of [first, second]) await client.call('CONFIG', 'SET', 'maxclients', 1);
  await c.kill();
  await waitFor(async () => (await first.call('MSET', ...KEYS.flatMap((key) => [key, 'v']))) === 'OK', LONG.timeout);
  const [silent, asking] = [await open(a), await open(a)];
  for (const reply of [silent.reply().then(plain), asking.call('PING')])
    expect(await reply).toBe('-ERR max number of clients reached');
});

it('a node whose clients are paused or killed keeps its lease, and admits a restarted node', LONG, async () => {
  const cluster = await startCluster(3, 1);
  const [a, b, c] = cluster.nodes as Three;
  await fill(a, 'kept');
  const admin = await open(b);
  await admin.call('CLIENT', 'KILL', 'TYPE', 'normal');
  expect(await admin.call('CLIENT', 'LIST')).toContain('ringshard-relay');
  await admin.call('CLIENT', 'PAUSE', 600_000, 'ALL');
  await cluster.restart(c);
  await waitFor(() => isReady(c), LONG.timeout);
  expect([await isReady(b), await timesForgotten(a)]).toEqual([true, 1]);
  expect(b.output).not.toContain('drops its data');
});

it('a node with another secret is no part of the cluster, and a healthy start has no alarm', LONG, async () => {
  const cluster = await makeCluster(4, 1, { 'cluster-secret': 'the secret of production' });
  const [stranger, a] = cluster.nodes as Three;
  stranger.override({ 'cluster-secret': 'the secret of staging' });
  for (const node of cluster.nodes) {
    node.override({ 'availability-zone': node.id });
    node.start();
  }
  await cluster.settle(cluster.others(stranger));
  expect([await stranger.ended(), stranger.output]).toEqual([
    1,
    expect.stringContaining('differ in their cluster-secret'),
  ]);
  expect(a.output).not.toMatch(/nodes=.*\ba\b|can not be reached|does not answer/);
  expect((await statusOf(a)).zones?.flatMap(({ stops }) => stops)).toEqual([]);
});
