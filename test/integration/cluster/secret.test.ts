/** A running cluster gets a secret and changes it, by the steps of docs/operate/security.md. */
import { expect, it } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { ask } from '../../support/groups.js';
import { waitFor } from '../../support/wait.js';

const [OLD, NEW] = ['the-old-secret-of-all', 'the-new-secret-of-all'];
const { cluster } = useCluster(3, { shards: 1, 'slowlog-log-slower-than': 0, 'cluster-write-timeout': 60_000 });

it('serves throughout the introduction and change of a secret, and never shows it', async () => {
  const { nodes } = cluster();
  const a = nodes[0] as ClusterNode;
  await expect(ask(a, 'CONFIG', 'SET', 'cluster-secret', 'short')).rejects.toThrow('at least 16 characters');
  for (const step of [
    ['cluster-secret', OLD, 'cluster-secret-optional', 'yes'],
    ['cluster-secret-optional', 'no'],
    ['cluster-secret', NEW, 'cluster-old-secret', OLD],
    ['cluster-old-secret', ''],
  ]) {
    for (const node of nodes) {
      await ask(node, 'CONFIG', 'SET', ...step);
      await expect.poll(() => ask(node, 'SET', 'k', 'v')).toBe('OK');
    }
  }
  expect(cluster().outputs()).not.toContain('not let in');
  const requests = ['INFO everything', 'CONFIG GET * cluster-secret', 'SLOWLOG GET 128', 'RAFT STATUS'];
  const shown = await Promise.all(requests.map((request) => ask(a, ...request.split(' '))));
  expect(JSON.stringify([shown, cluster().outputs()])).not.toContain('secret-of-all');

  await a.kill();
  a.override({ 'cluster-secret': OLD });
  a.start();
  await waitFor(() => a.output.includes('refused: the two nodes differ in their cluster-secret'));
  await a.ready();
  await ask(a, 'CONFIG', 'SET', 'cluster-secret', NEW);
});
