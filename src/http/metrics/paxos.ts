/** Metrics of the leaderless database; none without it or a log. */

import type { ClusterParts } from '../../cluster/parts.js';
import type { MetricsText } from './text.js';

export function addPaxos(text: MetricsText, { replication }: ClusterParts): void {
  const paxos = replication()?.status?.paxos;
  if (paxos === undefined) return;
  const add = (kind: 'gauge' | 'counter', name: string, help: string, value: number, labels = {}) =>
    text.add(kind, `ringshard_paxos_${name}`, help, value, labels);
  add('gauge', 'database', 'Number of the leaderless database', paxos.database);
  add('gauge', 'ready', 'Whether this node can serve it', paxos.problem === '' ? 1 : 0);
  add('gauge', 'epoch', 'Changes of its acceptors', paxos.epoch);
  add('gauge', 'acceptors', 'Nodes that store its registers', paxos.acceptors.length);
  add('gauge', 'changing', 'Whether other acceptors are taking over', paxos.nextAcceptors.length === 0 ? 0 : 1);
  add('gauge', 'registers', 'Registers on this node, tombstones included', paxos.registers);
  add('gauge', 'memory_bytes', 'Memory of these', paxos.memoryBytes);
  add('gauge', 'disk_bytes', 'Size of their files', paxos.diskBytes);
  add('counter', 'syncs_total', 'Syncs of their files', paxos.syncs);
  const [changes, reads] = ['Changes by their round trips', 'Reads by what made them safe'];
  add('counter', 'changes_total', changes, paxos.fastChanges, { round_trips: '1' });
  add('counter', 'changes_total', changes, paxos.slowChanges, { round_trips: '2' });
  add('counter', 'reads_total', reads, paxos.leaseReads, { by: 'lease' });
  add('counter', 'reads_total', reads, paxos.quorumReads, { by: 'quorum' });
  add('counter', 'conflicts_total', 'Rounds that lost against another node', paxos.conflicts);
  add('counter', 'forgotten_total', 'Tombstones that were removed', paxos.forgotten);
}
