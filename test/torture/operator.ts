/** An operator's steps on a partitioned cluster without disks, as the manual has them. None may cost a key. */
import type { ClusterNode } from '../support/cluster/node.js';
import type { Diskless } from '../support/diskless.js';

type Step = (cluster: Diskless, node: ClusterNode) => Promise<unknown>;

/** Each begins on a settled cluster. The faults that follow meet its moves. */
export const STEPS: Readonly<Record<string, Step>> = {
  deployed: async (_, node) => {
    await node.terminate();
    node.start();
  },
  'removed, or joined by another': async (cluster, node) => {
    if (cluster.nodes.length <= 3) return cluster.grow();
    if (cluster.shape !== 1) await cluster.drain(node);
    await cluster.remove(node);
    return cluster.setLists();
  },
  'replaced at a new address': async (cluster, node) => {
    await cluster.remove(node);
    await cluster.grow(node);
  },
  // The next step mends the lists.
  'listed beside a stale address': async (cluster) =>
    cluster.nodes.length === 3 && cluster.setLists(cluster.spares.slice(0, 1)),
};
