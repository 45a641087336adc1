/**
 * INFO replication. The leader is reported as the master and the other nodes as its replicas. Offsets are log indexes.
 * A standalone server is a master without replicas.
 */

import type { Environment } from '../../../acceptor/environment.js';
import type { Lifecycle } from '../../../acceptor/lifecycle.js';
import type { ConsensusStatus } from '../../../rings/messages/consensus.js';
import type { AnnouncedRole } from '../../topology/announced-role.js';
import type { Asker } from '../../topology/cluster.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { ClusterNode, Topology } from '../../topology/view/topology.js';
import type { Fields, Section } from './section.js';

type Parts = Environment & Lifecycle & ClusterParts;

const NO_ID = '0'.repeat(40);

function fields(server: Parts, asker?: Asker, role?: AnnouncedRole): Fields {
  const { config, runId, cluster } = server;
  const topology = cluster.isEnabled && role === undefined ? cluster.topology(asker) : undefined;
  const offset = cluster.status?.commitIndex ?? 0;
  const isMaster = topology === undefined || topology.self.isLeader;
  return Object.assign(isMaster ? masterFields(topology) : replicaFields(topology, cluster.status), {
    master_failover_state: 'no-failover',
    master_replid: cluster.shardId === '' ? runId : cluster.shardId,
    master_replid2: NO_ID,
    master_repl_offset: offset,
    second_repl_offset: -1,
    repl_backlog_active: 0,
    repl_backlog_size: config.current.replBacklogSize,
    repl_backlog_first_byte_offset: 0,
    repl_backlog_histlen: 0,
  });
}

function masterFields(topology: Topology | undefined): Fields {
  const others = topology?.nodes.filter((node) => node !== topology.self) ?? [];
  const connected = others.filter(({ isConnected }) => isConnected);
  return {
    role: 'master',
    connected_slaves: connected.length,
    ...Object.fromEntries(connected.map((node, i) => [`slave${i}`, lineOf(node)])),
  };
}

/** Redis's `lag` is seconds since the last contact, so 0 for a connected node. INFO raft has the lag in entries. */
function lineOf({ host, port, offset, image }: ClusterNode): string {
  return `ip=${host},port=${port},state=${image === undefined ? 'online' : 'send_bulk'},offset=${offset},lag=0`;
}

function replicaFields({ leader, self }: Topology, status: ConsensusStatus | undefined): Fields {
  const isSyncing = status?.snapshots.isLoading === true || (status?.snapshots.received ?? 0) > 0;
  return {
    role: 'slave',
    master_host: leader?.host ?? '',
    master_port: leader?.port ?? 0,
    master_link_status: leader?.isConnected ? 'up' : 'down',
    master_last_io_seconds_ago: leader?.isConnected ? 0 : -1,
    master_sync_in_progress: isSyncing ? 1 : 0,
    slave_read_repl_offset: self.offset,
    slave_repl_offset: self.offset,
    slave_priority: 100,
    slave_read_only: 0,
    replica_announced: 1,
    connected_slaves: 0,
  };
}

export const REPLICATION: Section<Parts> = { names: ['replication'], title: 'Replication', isDefault: true, fields };
