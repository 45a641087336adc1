/** Nodes with different numbers of shards and databases, and different encoding thresholds, hold the same data. */
import { expect, it } from 'vitest';
import { slotOf } from '../../../src/base/slots.js';
import type { ClusterDocument } from '../../../src/coordinator/topology/document.js';
import { Cluster } from '../../support/cluster/cluster.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { stateOf, USED_DATABASES, writeDicts, writeMixed, writeTrees } from '../../support/mixed-writes.js';
import { Random } from '../../support/random.js';
import { SEED } from '../../support/seed.js';
import { useServers } from '../../support/servers.js';

const servers = useServers();

function thresholds(entries: number): Record<string, number> {
  return {
    'hash-max-listpack-entries': entries,
    'set-max-listpack-entries': entries,
    'hll-sparse-max-bytes': entries,
    'set-max-intset-entries': entries,
    'zset-max-listpack-entries': entries,
    'list-max-listpack-size': entries,
    'stream-node-max-entries': entries,
  };
}

async function statusOf(node: ClusterNode): Promise<ClusterDocument> {
  return JSON.parse(String(await ask(node, 'RAFT', 'STATUS'))) as ClusterDocument;
}

async function expectSlotsCounted(node: ClusterNode): Promise<void> {
  const keys = (await ask(node, 'KEYS', '*')) as string[];
  const client = await node.open();
  servers.later(() => client.close());
  for (const slot of ['tag0', 'tag1', 'tag2', 'tag3', ...keys.slice(0, 20)].map((key) => slotOf(Buffer.from(key)))) {
    const expected = keys.filter((key) => slotOf(Buffer.from(key)) === slot).sort();
    expect(await client.call('CLUSTER', 'COUNTKEYSINSLOT', slot)).toBe(expected.length);
    expect(((await client.call('CLUSTER', 'GETKEYSINSLOT', slot, 100)) as string[]).sort()).toEqual(expected);
  }
}

it(`nodes of 1, 2 and 5 shards agree, also after a kill and a snapshot transfer (SEED=${SEED})`, async () => {
  const random = new Random(SEED);
  const options = {
    'log-keep-size': 0,
    'cluster-compare-interval': 1,
    'cluster-write-timeout': 60_000,
    'enable-debug-command': 'yes',
  };
  const cluster = await Cluster.make(3, options, false);
  servers.later(() => cluster.end());
  const { nodes } = cluster;
  for (const [i, shards] of [1, 2, 5].entries()) nodes[i]?.override({ shards, databases: USED_DATABASES + i });
  for (const [i, entries] of [0, 512, 8].entries()) nodes[i]?.override(thresholds(entries));
  const writeAndCompare = async () => {
    await cluster.heal();
    await cluster.settle();
    await Promise.all(nodes.map(({ ports }) => writeMixed(ports, new Random(random.word()))));
    await Promise.all(nodes.map(({ ports }) => writeDicts(ports.client, new Random(random.word()))));
    await Promise.all(nodes.map(({ ports }) => writeTrees(ports.client, new Random(random.word()))));
    const [first, ...others] = await Promise.all(nodes.map(({ ports }) => stateOf(ports)));
    expect(others).toEqual([first, first]);
    for (const node of nodes) await expectSlotsCounted(node);
  };
  await writeAndCompare();

  const leader = await cluster.leader();
  const [away] = cluster.others(leader.id) as [ClusterNode];
  // It replays its log with other thresholds, after the fields have expired.
  await Promise.all([writeDicts(leader.ports.client, random), away.kill()]);
  away.override(thresholds(100));
  await cluster.heal();
  await cluster.settle();
  expect(await stateOf(away.ports)).toEqual(await stateOf(leader.ports));

  await away.kill();
  const { last } = (await statusOf(leader)).log;
  while ((await statusOf(leader)).log.first <= last + 1) {
    await ask(leader, 'SET', 'filler', 'x'.repeat(1_000_000));
    await ask(leader, 'RAFT', 'SNAPSHOT');
  }
  away.override({ shards: 3 });
  await writeAndCompare();

  // The other two store this key, although their clients cannot select its database.
  expect(await ask(cluster.node('c'), 'SET', 'hidden', 1)).toBe('OK');
  expect(await ask(cluster.node('c'), 'MOVE', 'hidden', USED_DATABASES + 1)).toBe(1);
  const written = (await statusOf(leader)).log.last;
  for (const node of nodes) {
    await expect.poll(async () => (await statusOf(node)).snapshots.agreedIndex).toBeGreaterThanOrEqual(written);
    expect((await statusOf(node)).snapshots.mismatch).toBe('');
  }
});
