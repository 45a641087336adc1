/** Nodes restart with empty disks. The cluster never drops acknowledged writes unless an operator forces recovery. */
import { expect, it } from 'vitest';
import type { Cluster } from '../../support/cluster/cluster.js';
import { emptyDisk, saysAllVote, statusOf } from '../../support/cluster/lost-disk.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 180_000;
const { cluster, open } = useCluster(3, { shards: 2 });

async function allVote(all: Cluster): Promise<void> {
  for (const node of all.nodes) await waitFor(() => saysAllVote(all, node), TIMEOUT_MS);
}

it('an emptied node waits for the node with the data, then rejoins', { timeout: TIMEOUT_MS }, async () => {
  const { nodes } = cluster();
  const full = await cluster().leader();
  const [emptied, behind] = cluster().others(full.id) as [ClusterNode, ClusterNode];
  await behind.kill();
  for (let i = 0; i < 50; i++) expect(await ask(full, 'SET', `key${i}`, `value${i}`)).toBe('OK');
  await Promise.all([full.kill(), emptied.kill()]);
  emptyDisk(emptied);
  emptied.start();
  behind.start();
  await Promise.all([emptied.ready(), behind.ready()]);
  // Two of three nodes are up, but neither has the writes.
  const words = `without: ${emptied.id}; can't be reached: ${full.id}`;
  await waitFor(() => [emptied, behind].every(({ output }) => output.includes(words)), TIMEOUT_MS);
  const { leader, missing } = await statusOf(behind);
  expect([leader, missing]).toEqual(['', expect.stringContaining(words)]);
  const ready = await fetch(`http://127.0.0.1:${behind.ports.http}/readyz`);
  expect([ready.status, await ready.json()]).toEqual([503, { status: 'no leader', reason: missing }]);
  expect(await (await open(behind)).call('RAFT', 'RECOVER')).toBe(
    `-ERR node ${full.id} can't be reached: start it, or name it if its data is gone for good`,
  );
  full.start();
  await full.ready();
  await allVote(cluster());
  for (const node of nodes) {
    for (let i = 0; i < 50; i++) expect(await ask(node, 'GET', `key${i}`)).toBe(`value${i}`);
  }
});

it('RAFT RECOVER continues from the data of a single node', { timeout: TIMEOUT_MS }, async () => {
  const { nodes } = cluster();
  const [last, ...others] = nodes as [ClusterNode, ClusterNode, ClusterNode];
  expect(await ask(last, 'SET', 'left', 'over')).toBe('OK');
  await cluster().settle();
  await Promise.all(nodes.map((node) => node.kill()));
  for (const node of others) emptyDisk(node);
  for (const node of nodes) node.start();
  await Promise.all(nodes.map((node) => node.ready()));
  await waitFor(() => last.output.includes(`at this node goes on with what it has`), TIMEOUT_MS);
  expect((await statusOf(last)).missing).toContain("'ringshard cluster recover' at this node");
  const client = await open(last);
  expect(await (await open(others[0] as ClusterNode)).call('RAFT', 'RECOVER')).toBe('-ERR this node has no data');
  expect(await client.call('RAFT', 'RECOVER')).toBe('OK');
  await allVote(cluster());
  for (const node of nodes) expect(await ask(node, 'GET', 'left')).toBe('over');
});
