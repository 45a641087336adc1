/** Helpers for a cluster with a leaderless database. */
import { waitFor } from '../wait.js';
import { statusOf } from './lost-disk.js';
import type { ClusterNode } from './node.js';

export const LEADERLESS = 15;

/** Waits until exactly these nodes are the acceptors, and each of them serves. */
export async function servesLeaderless(nodes: readonly ClusterNode[]): Promise<void> {
  let last: unknown;
  const serves = async (node: ClusterNode) => {
    const { paxos } = await statusOf(node);
    last = { node: node.id, ...paxos };
    const isWhole = paxos?.acceptors.length === nodes.length && nodes.every(({ id }) => paxos.acceptors.includes(id));
    return isWhole && paxos.problem === '' && paxos.nextAcceptors.length === 0;
  };
  await waitFor(async () => {
    for (const node of nodes) if (!(await serves(node))) return false;
    return true;
  }).catch(() => {
    throw new Error(`the leaderless database has not settled: ${JSON.stringify(last)}`);
  });
}
