/** INFO paxos (not in Redis): this node's part in the leaderless database. Empty without that database or a log. */

import type { ClusterParts } from '../../topology/parts.js';
import type { Fields, Section } from './section.js';

function fields({ replication }: ClusterParts): Fields {
  const paxos = replication()?.status?.paxos;
  if (paxos === undefined) return {};
  return {
    paxos_database: paxos.database,
    paxos_status: paxos.problem === '' ? 'ok' : paxos.problem,
    paxos_epoch: paxos.epoch,
    paxos_acceptors: paxos.acceptors.join(','),
    paxos_next_acceptors: paxos.nextAcceptors.join(','),
    paxos_registers: paxos.registers,
    paxos_memory_bytes: paxos.memoryBytes,
    paxos_disk_bytes: paxos.diskBytes,
    paxos_syncs: paxos.syncs,
    paxos_fast_changes: paxos.fastChanges,
    paxos_slow_changes: paxos.slowChanges,
    paxos_lease_reads: paxos.leaseReads,
    paxos_quorum_reads: paxos.quorumReads,
    paxos_conflicts: paxos.conflicts,
    paxos_forgotten: paxos.forgotten,
  };
}

export const PAXOS: Section<ClusterParts> = { names: ['paxos'], title: 'Paxos', isDefault: false, fields };
