/** The driver's interface to other nodes, implemented by peers/peers.ts. Any message may be lost; no call blocks. */

import { type ClientAddress, NOWHERE } from '../rings/messages/client-address.js';
import type { ControlValue } from './peers/control.js';
import type { NodeId } from './raft/entry.js';
import type { Message } from './raft/message.js';

export interface TransportEvents {
  /** A Raft message has arrived. */
  readonly message: (message: Message) => void;
  /** Follows the messages of each socket read. `hasMore`: another read is likely to follow at once. */
  readonly read?: (hasMore: boolean) => void;
  /** A follower has forwarded proposals. */
  readonly forwarded: (from: NodeId, data: readonly Uint8Array[]) => void;
  /** A control frame has arrived. */
  readonly control: (from: NodeId, value: ControlValue, payload: Uint8Array) => void;
  /** The outgoing connection to a node has opened or closed. */
  readonly connected: (id: NodeId, isConnected: boolean) => void;
  /** A node with another log was refused. */
  readonly foreign?: (id: NodeId) => void;
  /** A frame of this size, to or from that node, is slow but advances. Repeated about twice a second. */
  readonly carrying: (id: NodeId, bytes: number) => void;
  /** Data for that node was dropped. */
  readonly unreachable: (id: NodeId) => void;
}

export interface Transport {
  /** Sends each Raft message to its `to` node. Most overtake data (peers/message-types.ts). */
  send(messages: readonly Message[]): void;
  /** Forwards proposals to the leader. Returns false if the connection is down or its queue is full. */
  forward(to: NodeId, data: readonly Uint8Array[]): boolean;
  /** Returns false if nothing was sent. With `overtakes`, it keeps its order with heartbeats instead of data. */
  control(to: NodeId, value: ControlValue, payload?: Uint8Array, overtakes?: boolean): boolean;
  /** Sends to all connected members. Returns how many it was sent to. */
  broadcast(value: ControlValue, payload?: Uint8Array): number;
  /** Sets the nodes to stay connected to. */
  setPeers(peers: readonly { readonly id: NodeId; readonly address: string }[]): void;
  isConnected(id: NodeId): boolean;
  /** Whether a member has a shorter tick. Its promise not to vote would end before a lease that this node times. */
  readonly hasFasterPeer: boolean;
  /** The highest feature level that a node supports; undefined unless it is connected. */
  maxLevelOf(id: NodeId): number | undefined;
  /** Like maxLevelOf, but dials the node if necessary. `done` gets 0 for a release before 0.5.0. */
  askMaxLevel(id: NodeId, address: string, done: (maxLevel: number | undefined) => void): void;
  /** Sets the cluster's feature level. From now on, nodes that do not support it fail the handshake. */
  requireLevel(level: number): void;
  /** Refuses new connections of nodes that have another log. */
  requireGroup(group: string): void;
  /** Like `requireGroup`, and closes the present connections. */
  enterGroup(group: string): void;
  clientAddress(id: NodeId): ClientAddress;
  /** host:port; '' if unknown. */
  peerAddress(id: NodeId): string;
  close(): void;
}

/** The transport of a standalone node. */
export const ALONE: Transport = {
  send: () => {},
  forward: () => false,
  control: () => false,
  broadcast: () => 0,
  setPeers: () => {},
  isConnected: () => false,
  hasFasterPeer: false,
  maxLevelOf: () => undefined,
  askMaxLevel: (_id, _address, done) => done(undefined),
  requireLevel: () => {},
  requireGroup: () => {},
  enterGroup: () => {},
  clientAddress: () => NOWHERE,
  peerAddress: () => '',
  close: () => {},
};
