/** A leader with disk trouble passes its role on, which saves the group an election timeout. */
import type { NodeId } from './raft/entry.js';
import type { RaftNode } from './raft/node.js';

/** Starts a transfer to the voter with the longest log, if the node `own` leads and is not alone. */
export function handOver(own: NodeId, raft: RaftNode): void {
  const { role, peers, membership } = raft.status;
  const others = peers.filter(({ id }) => id !== own && membership.voters.includes(id));
  const best = others.sort((a, b) => b.match - a.match)[0];
  if (role === 'leader' && best !== undefined) raft.transferLeadership(best.id);
}
