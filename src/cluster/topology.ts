/**
 * The cluster as clients are shown it: one shard with all slots, whose master is the node that leads. Made from what the
 * consensus thread tells, without asking anybody.
 */
import { type ClientAddress, hostPortOf, NOWHERE } from '../message/client-address.js';
import type { ConsensusStatus, PeerStatus, SnapshotProgress } from '../message/consensus.js';

export interface ClusterNode {
  /** What operators call it (option `node-id`). */
  readonly name: string;
  /** 40 hexadecimal digits, which stand for the name. */
  readonly id: string;
  /** Where the client that asks reaches it; '' and 0 when it can't, or that is not known. */
  readonly host: string;
  readonly port: number;
  /** All ways to it. */
  readonly address: ClientAddress;
  /** Where its peers reach it. */
  readonly busPort: number;
  readonly isSelf: boolean;
  readonly isLeader: boolean;
  /** False for this node itself when it has been removed, or not been added yet: what it has gets old. */
  readonly isMember: boolean;
  readonly isVoter: boolean;
  readonly isConnected: boolean;
  /** How much of the log it has, as far as this node knows. */
  readonly offset: number;
  /** Entries that it lacks; only the leader knows. */
  readonly lag: number;
  readonly isNominee: boolean;
  /** It is being given a snapshot of the data; only the leader knows. */
  readonly image: SnapshotProgress | undefined;
}

export interface Topology {
  readonly nodes: readonly ClusterNode[];
  readonly self: ClusterNode;
  readonly leader: ClusterNode | undefined;
  /**
   * Whom clients are shown as the master of all slots: the leader, or this node while it knows none that clients can reach.
   * There is always one: clients that were once told of slots without a master don't ask again, and what they send here
   * meanwhile waits for the next leader. A node that was removed, or not added yet, hears of no leader: it names a voter.
   */
  readonly master: ClusterNode;
  readonly term: number;
  readonly commit: number;
}

export interface TopologyParts {
  readonly status: ConsensusStatus;
  /** Where this node takes clients, in case it has not been told what it is known by. */
  readonly own: ClientAddress;
  readonly idOf: (name: string) => string;
  /** The port of a node, for the client that asks. */
  readonly portOf: PortOf;
}

export type PortOf = (address: ClientAddress) => number;

/** Whoever has come over TLS needs a port with it, as others need one without. */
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
      isConnected: isSelf || peer.isConnected,
      offset: isSelf ? status.lastIndex : peer.matchIndex,
      lag: peer.lagEntries,
      isNominee: peer.isNominee,
      image: peer.image,
    };
  };
  const listed = status.peers.map(nodeOf);
  // One that has been removed, or not been added yet, still knows itself.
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
    matchIndex: 0,
    lagEntries: 0,
    isNominee: false,
    image: undefined,
  };
}

/** All but the master that can be asked for data. */
export function replicasOf({ nodes, master }: Topology): ClusterNode[] {
  return nodes.filter((node) => node !== master && node.isMember && node.isConnected && node.port !== 0);
}
