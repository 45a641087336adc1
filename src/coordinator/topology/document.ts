/** The status document for cluster, log and nodes. Used by RAFT STATUS, HTTP, the dashboard and `ringshard cluster`. */

import { LOADING } from '../../acceptor/scheduling/gate.js';
import { hostPortText } from '../../rings/messages/client-address.js';
import type { QuorumStatus, SnapshotProgress, SnapshotStatus } from '../../rings/messages/consensus.js';
import type { PaxosStatus } from '../../rings/messages/registers.js';
import { NOT_JOINED } from '../partition/membership/join-protocol.js';
import type { Asker } from './cluster.js';
import type { ClusterParts } from './parts.js';
import { toleratedFailures } from './tolerance.js';

export interface NodeDocument {
  readonly name: string;
  readonly id: string;
  /** host:port, or '' if unknown. Has the TLS port if the request came over TLS. */
  readonly clientAddress: string;
  readonly peerAddress: string;
  readonly role: 'leader' | 'follower' | 'learner';
  readonly isSelf: boolean;
  readonly isConnected: boolean;
  /** The highest feature level that the node supports; null unless it is connected. */
  readonly maxFeatureLevel: number | null;
  /** The node's match index. Only the leader knows it for other nodes; elsewhere it is null. */
  readonly match: number | null;
  readonly lag: number | null;
  /** A learner that is promoted to voter automatically once it has caught up. */
  readonly isNominee: boolean;
  /**
   * Progress in bytes of the snapshot being sent to a node that needs entries the log no longer has. Null if there is
   * no transfer or the reporting node is not the leader.
   */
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
  /** Why no leader can be elected. Empty if there is a leader or may be one soon. */
  readonly missing: string;
  readonly isReady: boolean;
  /** The node cannot hold its data, and serves none of it until it is restarted. */
  readonly isTooSmall: boolean;
  readonly featureLevel: number;
  readonly quorum: QuorumStatus;
  /** How many further nodes may fail. */
  readonly toleratedFailures: number;
  readonly commit: number;
  readonly applied: number;
  readonly log: {
    readonly first: number;
    readonly last: number;
    readonly bytes: number;
    readonly segments: number;
    readonly syncs: number;
    readonly lastSyncMs: number;
    /** Empty while the log is writable. */
    readonly error: string;
  };
  readonly snapshots: Omit<SnapshotStatus, 'index'> & {
    /** The last log index included in the newest snapshot; 0 if there is none. */
    readonly last: number;
  };
  readonly pending: { readonly entries: number; readonly bytes: number };
  readonly elections: number;
  readonly hasReadLease: boolean;
  readonly nodes: readonly NodeDocument[];
  /** Only with a leaderless database. All other fields are Raft's. */
  readonly paxos?: PaxosStatus | undefined;
}

/** Returns undefined without a log, or before the consensus thread's first report. */
export function clusterDocument(
  { cluster, replication, groups }: ClusterParts,
  asker?: Asker,
): ClusterDocument | undefined {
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
      maxFeatureLevel: peers.get(name)?.maxLevel ?? null,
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
    isReady:
      log.isRecovered &&
      status.leader !== '' &&
      cluster.trouble === '' &&
      !groups.membership.isBeginning &&
      groups.standing.incarnation?.mayServe(groups.state?.id) !== false &&
      groups.doubt === '',
    isTooSmall: log.isHalted,
    featureLevel: status.level,
    quorum: status.quorum,
    toleratedFailures: toleratedFailures({ cluster, groups }),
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
    hasReadLease: status.hasReadLease,
    nodes,
    paxos: status.paxos,
  };
}

/** The error to report when `clusterDocument` returns undefined. */
export function whyUnknown({ replication, cluster }: Pick<ClusterParts, 'replication' | 'cluster'>): string {
  if (replication() !== undefined) return 'LOADING this node is opening its log';
  return cluster.isEnabled ? NOT_JOINED : 'ERR this server keeps no log';
}

/** The error for other nodes while this one loads. It tells them whether there is any data to wait for. */
export function whyLoading({ replication }: Pick<ClusterParts, 'replication'>): string {
  return replication() === undefined ? NOT_JOINED : LOADING;
}

function snapshotsOf({ index: last, ...rest }: SnapshotStatus): ClusterDocument['snapshots'] {
  return { last, ...rest };
}
