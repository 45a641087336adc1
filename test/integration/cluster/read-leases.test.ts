/** Read leases between real processes. The simulation has their timing. */
import { expect, it } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { TICK_MS } from '../../support/cluster/tick.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { waitFor } from '../../support/wait.js';

const { cluster, open } = useCluster(3, { shards: 2, 'cluster-write-timeout': 60_000 });

/** Reads at the node, and returns whether it has a lease then. */
async function readsWithLease(node: ClusterNode): Promise<boolean> {
  const client = await open(node);
  for (let i = 0; i < 20; i++) await client.call('GET', 'other');
  return String(await client.call('INFO', 'raft')).includes('raft_read_lease:1');
}

async function holder(): Promise<ClusterNode> {
  let found: ClusterNode | undefined;
  await waitFor(async () => {
    for (const node of cluster().nodes) if (await readsWithLease(node)) found = node;
    return found !== undefined;
  });
  return found as ClusterNode;
}

it('a holder sees each acknowledged write, also one made while it was suspended', async () => {
  const node = await holder();
  const [reader, writer] = [await open(node), await open(cluster().others(node.id)[0])];
  for (let i = 0; i < 100; i++) {
    expect(await writer.call('MSET', 'a', i, 'b', i)).toBe('OK');
    expect(await reader.call('MGET', 'a', 'b')).toEqual([`${i}`, `${i}`]);
  }
  node.stop();
  expect(await writer.call('SET', 'a', 'later')).toBe('OK');
  const read = reader.call('GET', 'a');
  node.resume();
  expect(await read).toBe('later');
});

it.each([
  { 'cluster-read-leases': 'no', 'cluster-tick': TICK_MS },
  { 'cluster-read-leases': 'yes', 'cluster-tick': TICK_MS + 50 },
])('a node with %j gets none', async (options) => {
  const [node] = cluster().nodes;
  await node.terminate();
  node.override(options);
  await cluster().heal();
  const others = cluster().others(node.id);
  let leases = 0;
  await waitFor(async () => {
    // It would grant none either.
    if ((await cluster().leader()) === node) await ask(node, 'RAFT', 'TRANSFER', others[0].id);
    expect(await readsWithLease(node)).toBe(false);
    for (const other of others) if (await readsWithLease(other)) leases++;
    return leases >= 10;
  });
  expect(node.output.includes('a shorter cluster-tick')).toBe(options['cluster-tick'] > TICK_MS);
});
