/** A machine that goes silent costs a fail-over, and no timeout. */
import { Cluster } from 'ioredis';
import { Cluster as Cluster5 } from 'ioredis5';
import { createCluster } from 'redis';
import { createCluster as createCluster5 } from 'redis5';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { connectCluster } from '../../../examples/failover/node-redis.mjs';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { waitFor } from '../../support/wait.js';

const LONG = { timeout: 180_000 };
const KEY = `${tagIn(1)}key`;
let cluster: Groups;

beforeAll(async () => {
  cluster = await Groups.start(2, { replicas: 3, options: { shards: 1, 'cluster-write-timeout': 600_000 } });
}, LONG.timeout);
afterAll(() => cluster.end());

async function silenceOwner(): Promise<void> {
  const owner = await cluster.leader(1);
  owner.stop();
  onTestFinished(async () => {
    owner.resume();
    await cluster.groups[1]?.settle();
    await cluster.settle();
  });
}

it('repeats reads, and gives up on writes and blocking commands', LONG, async () => {
  const asked: ClusterNode = await cluster.leader(0);
  const requests = [
    ['GET', KEY],
    ['DBSIZE'],
    ['KEYS', '*'],
    ['INCR', `${KEY}:counter`],
    ['EVAL', "return redis.call('INCR', KEYS[1])", '1', `${KEY}:counter`],
  ];
  const clients = await Promise.all(requests.map(() => asked.open()));
  const callAll = () => Promise.all(requests.map((words, i) => clients[i]?.call(...words)));
  await ask(asked, 'SET', KEY, 'value');
  const blocked = await asked.open();
  const popped = blocked.call('BLPOP', `${KEY}:list`, '0');
  await waitFor(async () =>
    String(await ask(await cluster.leader(1), 'INFO', 'clients')).includes('blocked_clients:1'),
  );
  // This opens the links, so the next requests are sent although the owner is silent.
  await callAll();
  await silenceOwner();
  // On a busy machine, a write may be late enough for the new leader.
  const written = expect.toSatisfy((reply) => /^(-UNKNOWNOUTCOME|\d+$)/.test(String(reply)));
  expect(await callAll()).toEqual(['value', 2, expect.arrayContaining([KEY]), written, written]);
  expect(await popped).toMatch(/^-UNKNOWNOUTCOME/);
  expect(await ask(asked, 'GET', KEY)).toBe('value');
  for (const client of [...clients, blocked]) client.close();
});

it('forwards to a leader that has failed as soon as it is back', LONG, async () => {
  const [asked, owner] = [await cluster.leader(0), await cluster.leader(1)];
  const followers = cluster.groups[1]?.nodes.filter((node) => node !== owner) ?? [];
  const client = await asked.open();
  onTestFinished(() => client.close());
  const write = () => client.call('SET', `${KEY}:returned`, 'value');
  const hasRelay = async (node: ClusterNode) =>
    /cmd=set .*lib-name=ringshard-relay/.test(String(await ask(node, 'CLIENT', 'LIST')));
  expect(await write()).toBe('OK');
  await silenceOwner();
  await waitFor(async () => (await write()) === 'OK');
  owner.resume();
  await waitFor(async () => (await owner.raftInfo())?.role === 'follower');
  await waitFor(() => ask(owner, 'CLUSTER', 'FAILOVER').catch(() => false));
  await cluster.until(
    ({ groups }) => groups.some(({ nodes }) => nodes.some(({ name, role }) => name === owner.id && role === 'leader')),
    [asked],
  );
  // Its failure is recent, so the first of these writes may go to a follower.
  await waitFor(async () => (await write()) === 'OK' && hasRelay(owner));
  await waitFor(async () => !(await Promise.all(followers.map(hasRelay))).includes(true));
  followers[0]?.stop();
  onTestFinished(() => followers[0]?.resume());
  expect(await write()).toBe('OK');
});

it('lets cluster clients recover with the settings in the manual', LONG, async () => {
  // The silent node is the first that a new client tries.
  const owner = await cluster.leader(1);
  const nodes = [owner, ...cluster.nodes].map(({ ports }) => ({ host: '127.0.0.1', port: ports.client }));
  const rootNodes = nodes.map(({ port }) => ({ url: `redis://127.0.0.1:${port}` }));
  const ios = [Cluster, Cluster5].map((Client) =>
    new Client(nodes, { redisOptions: { socketTimeout: 2000 } }).on('error', () => {}),
  );
  const holders = await Promise.all(
    [createCluster, createCluster5].map((create) => connectCluster(create, { rootNodes })),
  );
  onTestFinished(() => {
    for (const client of ios) client.disconnect();
    for (const { client } of holders) client.destroy();
  });
  const reads = [
    ...ios.map((client) => () => client.get(KEY)),
    ...holders.map((holder) => () => holder.client.get(KEY)),
  ];
  /** Sends without waiting for replies, as an application does. That keeps a socket from ever being idle. */
  const untilRead = async (read: () => Promise<unknown>) => {
    let value: unknown;
    await waitFor(() => {
      read().then(
        (found) => {
          value = found;
        },
        () => {},
      );
      return value === 'value';
    }, LONG.timeout);
  };
  await ask(owner, 'SET', KEY, 'value');
  await Promise.all(reads.map(untilRead));
  await silenceOwner();
  await Promise.all(reads.map(untilRead));
});
