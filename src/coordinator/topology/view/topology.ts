/**
 * This node's group as shown to clients: a Redis Cluster shard with the Raft leader as its master.
 * Derived from the consensus thread's latest status, without any network request.
 */
import { type ClientAddress, hostPortOf, NOWHERE } from '../../../rings/messages/client-address.js';
import type { ConsensusStatus, PeerStatus, SnapshotProgress } from '../../../rings/messages/consensus.js';
import { isGuest } from '../../../rings/messages/guest-address.js';

export interface ClusterNode {
  /** The node's `node-id` option. */
  readonly name: string;
  /** The Redis Cluster node id: 40 hexadecimal digits derived from the name. */
  readonly id: string;
  /** The address for the requesting client; '' and 0 if there is none or it is unknown. */
  readonly host: string;
  readonly port: number;
  /** All of its client endpoints. */
  readonly address: ClientAddress;
  /** The port for peer connections. */
  readonly busPort: number;
  readonly isSelf: boolean;
  readonly isLeader: boolean;
  /** False only for this node, if it was removed or is not added yet. Its data is then going stale. */
  readonly isMember: boolean;
  readonly isVoter: boolean;
  /** The node is at home in another group. Its clients do not read from this copy. */
  readonly isGuest: boolean;
  readonly isConnected: boolean;
  /** The described node's last log index, as far as this node knows. */
  readonly offset: number;
  /** How many entries it is behind. Known only on the leader. */
  readonly lag: number;
  readonly isNominee: boolean;
  /** Progress of a snapshot being sent to it. Known only on the leader. */
  readonly image: SnapshotProgress | undefined;
}

export interface Topology {
  readonly nodes: readonly ClusterNode[];
  readonly self: ClusterNode;
  readonly leader: ClusterNode | undefined;
  /**
   * The advertised master: the leader, or this node if it knows no leader that clients can reach. There is
   * always one, because clients that see slots without a master never ask again. Requests sent here meanwhile wait for
   * the next leader. A non-member hears from no leader, so it names a connected voter.
   */
  readonly master: ClusterNode;
  readonly term: number;
  readonly commit: number;
}

export interface TopologyParts {
  readonly status: ConsensusStatus;
  /** This node's listening address: the fallback if it has no advertised one. */
  readonly own: ClientAddress;
  readonly idOf: (name: string) => string;
  /** Selects the port that suits the requesting client. */
  readonly portOf: PortOf;
}

export type PortOf = (address: ClientAddress) => number;

/** TLS clients are given TLS ports, and other clients plaintext ports. */
export const PORT_OF: Readonly<Record<'plain' | 'secure', PortOf>> = {
  plain: ({ port }) => port,
  secure: ({ tlsPort }) => tlsPort,
};

export function topologyOf({ status, own, idOf, portOf }: TopologyParts): Topology {
  const nodeOf = (peer: PeerStatus): ClusterNode => {
    const isSelf = peer.id === status.id;
    const address = isSelf ? withDefaults(peer.clientAddress, own) : peer.clientAddress;
    const isLeader = peer.id === status.leader;
    return {
      name: peer.id,
      id: idOf(peer.id),
      host: address.host,
      port: portOf(address),
      address,
      busPort: hostPortOf(peer.peerAddress).port,
      isSelf,
      isLeader,
      isMember: status.peers.includes(peer),
      isVoter: peer.isVoter,
      isGuest: isGuest(peer),
      isConnected: isSelf || peer.isConnected,
      offset: isSelf ? status.lastIndex : peer.matchIndex,
      lag: peer.lagEntries,
      isNominee: peer.isNominee,
      image: peer.image,
    };
  };
  const listed = status.peers.map(nodeOf);
  // A node that was removed or is not added yet still lists itself.
  const self = listed.find(({ isSelf }) => isSelf) ?? nodeOf(absent(status.id));
  const nodes = self.isMember ? listed : [self, ...listed];
  const leader = nodes.find(({ isLeader }) => isLeader);
  const known =
    self.isMember || leader !== undefined ? leader : listed.find((node) => node.isVoter && node.isConnected);
  return {
    nodes,
    self,
    leader,
    master: known === undefined || known.port === 0 ? self : known,
    term: status.term,
    commit: status.commitIndex,
  };
}

function withDefaults(known: ClientAddress, own: ClientAddress): ClientAddress {
  const { host, port, tlsPort, hostname } = known;
  return { host: host || own.host, port: port || own.port, tlsPort: tlsPort || own.tlsPort, hostname };
}

function absent(id: string): PeerStatus {
  return {
    id,
    peerAddress: '',
    clientAddress: NOWHERE,
    isVoter: false,
    isConnected: true,
    mayBeBlank: false,
    maxLevel: undefined,
    matchIndex: 0,
    lagEntries: 0,
    isNominee: false,
    image: undefined,
  };
}
