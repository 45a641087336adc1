/** Injects faults into a cluster of real processes under load. No acknowledged write may be lost. */

import { expect, it } from 'vitest';
import type { Cluster } from '../../support/cluster/cluster.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { Queues } from '../../support/cluster/workload/queues.js';
import { verify } from '../../support/cluster/workload/verify.js';
import { Workload } from '../../support/cluster/workload/workload.js';
import { sleep, waitFor } from '../../support/wait.js';

/** How long clients run before and during a fault. Correctness does not depend on it. */
const A_WHILE_MS = 1000;
const TIMEOUT_MS = 120_000;
const SEED = 20261122;

const { cluster, open } = useCluster(3, { shards: 2, 'cluster-write-timeout': 1500 });

async function under(prefix: string, trouble: (cluster: Cluster) => Promise<void>): Promise<void> {
  const whole = cluster();
  const queues = await Queues.create(await whole.leader(), prefix);
  const workload = new Workload(whole, {
    seed: SEED,
    prefix,
    clients: 6,
    keys: 2,
    pauseMs: 20,
    queues,
    hasGroups: true,
  });
  await sleep(A_WHILE_MS);
  await trouble(whole);
  await whole.heal();
  await whole.leader();
  await sleep(A_WHILE_MS);
  await workload.end();
  const { undecided, counts } = await verify(whole, workload);
  expect(undecided).toEqual([]);
  expect(counts.known).toBeGreaterThan(0);
}

it('the leader is killed, replaced and started again', { timeout: TIMEOUT_MS }, () =>
  under('kill:', async (whole) => {
    const first = await whole.leader();
    await first.kill();
    expect(await whole.leader()).not.toBe(first);
    await sleep(A_WHILE_MS);
  }),
);

it('the leader is partitioned, then a follower is paused', { timeout: TIMEOUT_MS }, () =>
  under('cut:', async (whole) => {
    const first = await whole.leader();
    for (const link of whole.around(first.id)) link.hold();
    await waitFor(async () => (await whole.leader()) !== first, TIMEOUT_MS);
    await sleep(A_WHILE_MS);
    for (const link of whole.around(first.id)) link.clear();
    const stopped = whole.others((await whole.leader()).id)[0] as ClusterNode;
    stopped.stop();
    await sleep(A_WHILE_MS);
  }),
);

it('all nodes are killed at once', { timeout: TIMEOUT_MS }, () =>
  under('all:', async (whole) => {
    await Promise.all(whole.nodes.map((node) => node.kill()));
  }),
);

it('a partitioned node refuses requests until the partition heals', { timeout: TIMEOUT_MS }, async () => {
  const whole = cluster();
  const leader = await whole.leader();
  for (const link of whole.around(leader.id)) link.break();
  const client = await open(leader);
  // An entry in its log may still be committed later.
  expect(await client.call('SET', 'cut-off', 'first')).toMatch(/^-UNKNOWNOUTCOME /);
  await waitFor(async () => (await leader.raftInfo())?.role !== 'leader', TIMEOUT_MS);
  expect(await client.call('SET', 'cut-off', 'second')).toMatch(/^-(CLUSTERDOWN|UNKNOWNOUTCOME) /);
  expect(await client.call('GET', 'cut-off')).toMatch(/^-CLUSTERDOWN /);
  const other = whole.others(leader.id)[0] as ClusterNode;
  expect(await ask(other, 'SET', 'meanwhile', 'done')).toBe('OK');
  await whole.heal();
  expect(await ask(leader, 'GET', 'meanwhile')).toBe('done');
  expect(await ask(leader, 'SET', 'cut-off', 'third')).toBe('OK');
  for (const node of whole.nodes) expect(await ask(node, 'GET', 'cut-off')).toBe('third');
});

it('a new leader recognises the idempotent messages that the old one has added', async () => {
  const leader = await cluster().leader();
  const [first, second] = [await open(leader), await open(cluster().others(leader.id)[0] as ClusterNode)];
  const messages = [
    ['XADD', 'once', 'IDMP', 'p', 1, 'MAXLEN', '~', 1, '*', 'f', 'v'.repeat(5000)],
    ['XADD', 'once', 'IDMPAUTO', 'p', 'MAXLEN', '~', 1, '*', 'f', 'v'],
  ];
  const ids: unknown[] = [];
  for (const words of messages) ids.push(await first.callWith(words));
  await leader.kill();
  for (const [i, words] of messages.entries()) await expect.poll(() => second.callWith(words)).toBe(ids[i]);
  expect(await second.call('XLEN', 'once')).toBe(1);
});
