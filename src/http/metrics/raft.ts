/** Metrics of the log and of the cluster; none without a log. */

import type { ClientParts } from '../../acceptor/clients/parts.js';
import { clusterDocument } from '../../coordinator/topology/document.js';
import type { ClusterParts } from '../../coordinator/topology/parts.js';
import { toleratedFailures } from '../../coordinator/topology/tolerance.js';
import type { Histogram, MetricsText } from './text.js';

const WRITE_DURATION: Histogram = {
  name: 'ringshard_raft_write_duration_seconds',
  help: "Time from the dispatch of a write of this node's clients to its reply",
  unit: 1e6,
  first: 2 ** 6,
  last: 2 ** 24,
};

export function addRaft(text: MetricsText, server: ClusterParts & ClientParts): void {
  if (server.cluster.isEnabled) {
    const help = 'Times that this node has seen a cluster without disks forget keys';
    text.add('counter', 'ringshard_cluster_forgotten_total', help, server.groups.standing.forgotten);
    text.add('gauge', 'ringshard_cluster_tolerated_failures', 'Further nodes that may fail', toleratedFailures(server));
    const { splitUnits, refusals } = server.routing.crossSlot;
    const count = (name: string, what: string, value: number): void =>
      text.add('counter', `ringshard_cluster_${name}_total`, what, value);
    count('down_misses', 'Keys reported missing because their group could not be reached', server.misses.count);
    count('cross_slot_splits', 'Commands, transactions and scripts that ran under slot locks', splitUnits);
    count('cross_slot_refusals', 'CROSSSLOT errors of plain clients', refusals);
  }
  const document = clusterDocument(server);
  if (document === undefined) return;
  const { log, snapshots, pending, nodes } = document;
  const add = (kind: 'gauge' | 'counter', name: string, help: string, value: number) =>
    text.add(kind, `ringshard_raft_${name}`, help, value);
  add('gauge', 'is_leader', 'Whether this node leads', document.role === 'leader' ? 1 : 0);
  add('gauge', 'has_leader', 'Whether this node knows who leads', document.leader === '' ? 0 : 1);
  add('gauge', 'ready', 'Whether this node has recovered and knows who leads', document.isReady ? 1 : 0);
  add('gauge', 'term', 'Term', document.term);
  add('counter', 'elections_total', 'Changes of the leader that this node has seen', document.elections);
  add(
    'gauge',
    'read_lease',
    '1 if this follower answers reads without asking the leader',
    Number(document.hasReadLease),
  );
  add('gauge', 'write_quorum', 'Voters that commit a write', document.quorum.write);
  add('gauge', 'election_quorum', 'Voters that elect a leader', document.quorum.election);
  add('gauge', 'commit_index', 'Entries of the log that are committed', document.commit);
  add('gauge', 'applied_index', 'Entries of the log that have been given to the shards', document.applied);
  add('gauge', 'last_index', 'Entries of the log', log.last);
  add('gauge', 'snapshot_index', 'Entries that a snapshot has', snapshots.last);
  add('gauge', 'snapshot_bytes', 'Size of the snapshots that are kept', snapshots.bytes);
  add('gauge', 'snapshot_in_progress', 'Whether one is being taken', snapshots.isTaking ? 1 : 0);
  add('gauge', 'snapshot_failed', 'Whether the last one could not be taken', snapshots.error === '' ? 0 : 1);
  add('gauge', 'snapshot_timestamp_seconds', 'When the last one was finished', snapshots.takenMs / 1000);
  add('counter', 'snapshot_sent_bytes_total', 'Bytes of snapshots sent to other nodes', snapshots.sentBytes);
  add('gauge', 'loading', 'Whether this node gets its data from a snapshot', snapshots.isLoading ? 1 : 0);
  add('gauge', 'agreed_index', 'Entry behind which another node had the same data', snapshots.agreedIndex);
  add('counter', 'mismatches_total', 'How often another node had other data', snapshots.mismatches);
  add('gauge', 'log_bytes', 'Size of the log', log.bytes);
  add('gauge', 'log_segments', 'Files of the log', log.segments);
  add('gauge', 'log_failed', 'Whether the log can not be written', log.error === '' ? 0 : 1);
  add(
    'gauge',
    'disk_full',
    'Whether commands that add data are refused for lack of disk',
    snapshots.isDiskFull ? 1 : 0,
  );
  add('counter', 'syncs_total', 'Syncs of the log', log.syncs);
  add('gauge', 'last_sync_seconds', 'How long the last one took', log.lastSyncMs / 1000);
  add('gauge', 'pending_entries', "Entries of this node's clients that are not confirmed", pending.entries);
  add('gauge', 'pending_bytes', 'Bytes of these', pending.bytes);
  const lane = server.replication()?.lane;
  if (lane !== undefined) text.addHistogram(WRITE_DURATION, lane.durations);
  const others = nodes.filter(({ isSelf }) => !isSelf);
  for (const { name, isConnected } of others) {
    text.add('gauge', 'ringshard_raft_peer_connected', 'Whether a node is connected', isConnected ? 1 : 0, {
      peer: name,
    });
  }
  for (const { name, lag } of others) {
    if (lag === null) continue;
    text.add('gauge', 'ringshard_raft_peer_lag_entries', 'Entries that a node lacks', lag, { peer: name });
  }
}
