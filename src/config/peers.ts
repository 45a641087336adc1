/** Parses and validates the options `peers` (`a=host:port,b=host:port`) and `join` (`host:port,host:port`). */

import { isNodeId, NODE_ID_EXPECTED } from '../base/node-id.js';
import { type HostPort, hostPortOf } from '../rings/messages/client-address.js';
import type { Peer } from '../rings/messages/peer-address.js';
import { parseAddress } from '../rings/messages/peer-address.js';

export function parsePeers(list: string): Peer[] {
  if (list === '') return [];
  return list.split(',').map((peer) => {
    const at = peer.indexOf('=');
    return { id: peer.slice(0, at), address: peer.slice(at + 1) };
  });
}

/** '' if the list does not have the node. */
export function peerAddressOf(list: string, node: string): string {
  return parsePeers(list).find(({ id }) => id === node)?.address ?? '';
}

/** Leaves out the nodes whose address is not known. */
export function formatPeers(peers: readonly Peer[]): string {
  return peers.flatMap(({ id, address }) => (address === '' ? [] : `${id}=${address}`)).join(',');
}

export function parseJoin(list: string): HostPort[] {
  return list === '' ? [] : list.split(',').map(hostPortOf);
}

/** Describes the first problem, or returns undefined if there is none. `own` is this node's id, '' if unset. */
export function problemWithPeers(peers: readonly Peer[], own: string): string | undefined {
  const places = new Map<string, string>();
  const ids = new Set<string>();
  for (const { id, address } of peers) {
    if (!isNodeId(id)) return `'${id}' is no node id: ${NODE_ID_EXPECTED}`;
    if (ids.has(id)) return `node ${id} is there twice`;
    if (parseAddress(address) === undefined) return `'${address}' is no address of node ${id}: host:port`;
    const other = places.get(address);
    if (other !== undefined) return `nodes ${other} and ${id} have the same address`;
    ids.add(id);
    places.set(address, id);
  }
  if (own === '') return 'node-id must say which of them this node is';
  return ids.has(own) ? undefined : `this node, ${own}, is not among them`;
}
