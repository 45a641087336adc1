/** A node's status, for INFO and for membership decisions. */
import type { Core, Role } from './core.js';
import type { Membership, NodeId } from './entry.js';
import { leaseTicksLeft } from './lease.js';
import type { ProgressState } from './progress.js';

interface PeerStatus {
  readonly id: NodeId;
  readonly state: ProgressState;
  /** The highest index known to be durable on the peer. */
  readonly match: number;
  readonly next: number;
  /** The leader's last index minus `match`. */
  readonly lag: number;
  readonly inflightMessages: number;
  readonly inflightBytes: number;
  /** The peer would not delay commits as a voter (section 4.2.1). */
  readonly isCaughtUp: boolean;
  /** Ticks since the latest acknowledged heartbeat was sent; undefined if there is none in this term. */
  readonly silentTicks: number | undefined;
}

export interface RaftStatus {
  readonly id: NodeId;
  readonly term: number;
  readonly role: Role;
  /** '' if unknown. */
  readonly leader: NodeId | '';
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The highest index that is durable on this node. */
  readonly stable: number;
  readonly commit: number;
  readonly applied: number;
  readonly membership: Membership;
  /** Index of the membership's entry; 0 for the initial membership. */
  readonly membershipIndex: number;
  readonly isMembershipCommitted: boolean;
  readonly leaseTicksLeft: number;
  readonly uncommittedBytes: number;
  readonly transferTarget: NodeId | '';
  /** Empty on any node but the leader; the leader itself is among them. */
  readonly peers: readonly PeerStatus[];
}

export function statusOf(core: Core): RaftStatus {
  const { log, history, leadership } = core;
  return {
    id: core.id,
    term: core.term,
    role: core.role,
    leader: core.leader,
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    lastTerm: log.lastTerm,
    stable: log.stable,
    commit: log.committed,
    applied: log.applied,
    membership: history.latest,
    membershipIndex: history.latestIndex,
    isMembershipCommitted: history.latestIndex <= log.committed,
    leaseTicksLeft: leaseTicksLeft(core),
    uncommittedBytes: leadership?.unapplied.bytes ?? 0,
    transferTarget: leadership?.transfer?.target ?? '',
    peers: peersOf(core),
  };
}

function peersOf({ leadership, log, tick, id, options }: Core): PeerStatus[] {
  if (leadership === undefined) return [];
  return [...leadership.peers.all.values()].map((peer) => ({
    id: peer.id,
    state: peer.state,
    match: peer.match,
    next: peer.next,
    lag: log.lastIndex - peer.match,
    inflightMessages: peer.inFlight.count,
    inflightBytes: peer.inFlight.bytes,
    isCaughtUp: peer.keepsUp(tick, options.electionTicks),
    silentTicks: peer.id === id ? 0 : Number.isFinite(peer.heardTick) ? tick - peer.heardTick : undefined,
  }));
}
