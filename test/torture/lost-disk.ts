/** Restarts a node with an empty disk. Only one node at a time, so that the others have every acknowledged write. */
import type { Cluster } from '../support/cluster/cluster.js';
import type { Fault } from '../support/cluster/faults.js';
import { emptyDisk, saysAllVote } from '../support/cluster/lost-disk.js';
import type { ClusterNode } from '../support/cluster/node.js';
import type { Random } from '../support/random.js';

export class LostDisk implements Fault {
  readonly name = 'disk lost';
  /** Until all nodes have a vote again no other node may lose its disk. */
  #last: ClusterNode | undefined;

  async begin(cluster: Cluster, random: Random): Promise<string> {
    const chosen = random.pick(cluster.nodes);
    const node = this.#last === undefined || (await isWhole(cluster)) ? chosen : this.#last;
    this.#last = node;
    await node.kill();
    emptyDisk(node);
    node.start();
    return `${this.name}: ${node.id}`;
  }
}

/** Whether all nodes are ready and voters. False if that cannot be determined right now. */
async function isWhole(cluster: Cluster): Promise<boolean> {
  const infos = await Promise.all(cluster.nodes.map((node) => node.raftInfo()));
  const leader = cluster.nodes.find((_, i) => infos[i]?.role === 'leader');
  if (leader === undefined || infos.some((info) => info?.isReady !== true)) return false;
  return saysAllVote(cluster, leader).catch(() => false);
}
