/** The cluster, the log and the nodes in one document: what RAFT STATUS, HTTP, the dashboard and `ringshard cluster` tell. */

import { hostPortText } from '../../message/client-address.js';
import type { SnapshotProgress, SnapshotStatus } from '../../message/consensus.js';
import type { Asker } from './cluster.js';
import type { ClusterParts } from './parts.js';

export interface NodeDocument {
  readonly name: string;
  readonly id: string;
  /** host:port; '' when it is not known. Of its ports the one with TLS, if who asks has come over TLS. */
  readonly clientAddress: string;
  readonly peerAddress: string;
  readonly role: 'leader' | 'follower' | 'learner';
  readonly isSelf: boolean;
  readonly isConnected: boolean;
  /** How much of the log it has; null on nodes that do not lead, which don't know. */
  readonly match: number | null;
  readonly lag: number | null;
  /** A learner that becomes a voter by itself, when it has caught up. */
  readonly isNominee: boolean;
  /** Bytes of a snapshot that the leader gives it, since it lacks more than the log has; null if it does not, or elsewhere. */
  readonly image: SnapshotProgress | null;
}

export interface ClusterDocument {
  readonly isCluster: boolean;
  readonly clusterId: string;
  readonly node: string;
  readonly role: string;
  readonly term: number;
  /** '' when there is none. */
  readonly leader: string;
  /** What is missing for there to be one; '' while there is, or might soon be. */
  readonly missing: string;
  readonly isReady: boolean;
  readonly commit: number;
  readonly applied: number;
  readonly log: {
    readonly first: number;
    readonly last: number;
    readonly bytes: number;
    readonly segments: number;
    readonly syncs: number;
    readonly lastSyncMs: number;
    /** '' while it can be written. */
    readonly error: string;
  };
  readonly snapshots: Omit<SnapshotStatus, 'index'> & {
    /** Entries up to this one are in the newest; 0: there is none. */
    readonly last: number;
  };
  readonly pending: { readonly entries: number; readonly bytes: number };
  readonly elections: number;
  readonly nodes: readonly NodeDocument[];
}

/** Undefined without a log, and before the consensus thread has said anything. */
export function clusterDocument({ cluster, replication }: ClusterParts, asker?: Asker): ClusterDocument | undefined {
  const log = replication();
  const status = log?.status;
  const topology = cluster.topology(asker);
  if (log === undefined || status === undefined || topology === undefined) return undefined;
  const knows = status.role === 'leader';
  const peers = new Map(status.peers.map((peer) => [peer.id, peer]));
  const nodes = topology.nodes.map((node): NodeDocument => {
    const { name, id, host, port, isLeader, isVoter, isSelf, isConnected, offset, lag, isNominee, image } = node;
    return {
      name,
      id,
      clientAddress: port === 0 ? '' : hostPortText({ host, port }),
      peerAddress: peers.get(name)?.peerAddress ?? '',
      role: isLeader ? 'leader' : isVoter ? 'follower' : 'learner',
      isSelf,
      isConnected,
      match: knows || isSelf ? offset : null,
      lag: knows ? (isSelf ? 0 : lag) : null,
      isNominee,
      image: image ?? null,
    };
  });
  return {
    isCluster: cluster.isEnabled,
    clusterId: log.clusterId,
    node: status.id,
    role: status.role,
    term: status.term,
    leader: status.leader,
    missing: status.missing,
    isReady: log.isRecovered && status.leader !== '',
    commit: status.commitIndex,
    applied: status.appliedIndex,
    log: {
      first: status.firstIndex,
      last: status.lastIndex,
      bytes: status.logBytes,
      segments: status.logSegments,
      syncs: status.syncs,
      lastSyncMs: status.lastSyncMs,
      error: status.logError,
    },
    snapshots: snapshotsOf(status.snapshots),
    pending: { entries: status.pendingEntries, bytes: status.pendingBytes },
    elections: status.elections,
    nodes,
  };
}

/** Why there is no document. */
export function whyUnknown({ replication }: Pick<ClusterParts, 'replication'>): string {
  return replication() === undefined ? 'ERR this server keeps no log' : 'LOADING this node is opening its log';
}

function snapshotsOf({ index: last, ...rest }: SnapshotStatus): ClusterDocument['snapshots'] {
  return { last, ...rest };
}
