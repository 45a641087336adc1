/** INFO raft (not in Redis): the state of this node and its log, and one line per peer. Empty without a log. */

import type { Asker } from '../../topology/cluster.js';
import { clusterDocument, type NodeDocument } from '../../topology/document.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { Fields, Section } from './section.js';

function fields(server: ClusterParts, asker?: Asker): Fields {
  const document = clusterDocument(server, asker);
  if (document === undefined) return {};
  const { log, snapshots, pending, nodes } = document;
  return {
    raft_node: document.node,
    raft_role: document.role,
    raft_term: document.term,
    raft_leader: document.leader,
    raft_ready: document.isReady ? 1 : 0,
    raft_elections: document.elections,
    raft_read_lease: document.hasReadLease ? 1 : 0,
    raft_write_quorum: document.quorum.write,
    raft_election_quorum: document.quorum.election,
    // Positions in the log, counted in entries.
    raft_commit_index: document.commit,
    raft_applied_index: document.applied,
    raft_first_index: log.first,
    raft_last_index: log.last,
    raft_snapshot_index: snapshots.last,
    raft_snapshot_bytes: snapshots.bytes,
    raft_snapshot_in_progress: snapshots.isTaking ? 1 : 0,
    raft_snapshot_time: Math.floor(snapshots.takenMs / 1000),
    raft_snapshot_status: snapshots.error === '' ? 'ok' : snapshots.error,
    raft_disk_full: snapshots.isDiskFull ? 1 : 0,
    raft_loading: snapshots.isLoading ? 1 : 0,
    raft_received_bytes: snapshots.received,
    // Results of comparing data between nodes: the last index at which they agreed, and any mismatches.
    raft_agreed_index: snapshots.agreedIndex,
    raft_mismatches: snapshots.mismatches,
    raft_mismatch: snapshots.mismatch,
    raft_log_bytes: log.bytes,
    raft_log_segments: log.segments,
    raft_log_status: log.error === '' ? 'ok' : log.error,
    raft_syncs: log.syncs,
    raft_last_sync_ms: log.lastSyncMs.toFixed(3),
    // Entries from this node's clients that are not confirmed yet.
    raft_pending_entries: pending.entries,
    raft_pending_bytes: pending.bytes,
    ...Object.fromEntries(nodes.filter(({ isSelf }) => !isSelf).map((node, i) => [`raft_peer${i}`, lineOf(node)])),
  };
}

function lineOf({ name, role, clientAddress, peerAddress, isConnected, match, lag }: NodeDocument): string {
  return [
    `name=${name}`,
    `role=${role}`,
    `client=${clientAddress}`,
    `peer=${peerAddress}`,
    `connected=${isConnected ? 1 : 0}`,
    ...(match === null ? [] : [`match=${match}`]),
    ...(lag === null ? [] : [`lag=${lag}`]),
  ].join(',');
}

export const RAFT: Section<ClusterParts> = { names: ['raft'], title: 'Raft', isDefault: false, fields };
