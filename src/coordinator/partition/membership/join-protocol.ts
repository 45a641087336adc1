/** GROUP JOIN: a node without a place (lifecycle/place/search.ts) asks any other for one. Both sides are JSON. */

import { isNodeId } from '../../../base/node-id.js';
import { prove, provenKey, secretsOf } from '../../../config/cluster-secret.js';
import type { Config } from '../../../config/index.js';
import { type HostPort, hostPortOf } from '../../../rings/messages/client-address.js';
import type { LinkAddress } from '../links/dial.js';
import type { Dated, Group } from '../protocol/map.js';

/** What RAFT STATUS answers on a node without a place. */
export const NOT_JOINED = 'LOADING this node has not joined its cluster yet';

export interface JoinRequest {
  readonly name: string;
  readonly peerAddress: string;
  /** Where other nodes reach its client port. */
  readonly address: HostPort;
  /** The settings that all nodes must share. */
  readonly clusterName: string;
  readonly databases: number;
  /** 0.5.0 leaves this out, and has none when it joins. */
  readonly leaderlessDatabase?: number;
  /** The joining node's `cluster-storage`. */
  readonly storage: string;
  /** The joining node's `availability-zone`. */
  readonly zone: string;
  /** The joining node's `join`. */
  readonly join: string;
  /** The cluster that it has been in, or ''. */
  readonly cluster: string;
  /** Set if it has a `cluster-secret`. This only catches a mistake early: each peer connection checks for itself. */
  readonly secret?: { readonly proofs: string; readonly isRequired: boolean } | undefined;
}

export function describeSecrets(config: Config, name: string): JoinRequest['secret'] {
  const { keys, isRequired } = secretsOf(config);
  return keys.length === 0 ? undefined : { proofs: prove(keys, ['join', name]).toString('hex'), isRequired };
}

/** Whether the asking node and this one would accept each other's peer connections. */
export function sharesSecret(config: Config, { name, secret }: JoinRequest): boolean {
  const { keys, isRequired } = secretsOf(config);
  if (secret === undefined) return !isRequired;
  if (keys.length === 0) return !secret.isRequired;
  return provenKey(keys, ['join', name], Buffer.from(secret.proofs, 'hex')) !== undefined;
}

/** A group's description that lists a node. A later one without it proves that the node was removed. */
export interface Seat extends Dated {
  readonly group: string;
  readonly version: number;
}

export function seatOf({ id: group, version, generation }: Group): Seat {
  return { group, version, ...(generation !== undefined && { generation }) };
}

interface Peer {
  readonly id: string;
  readonly address: string;
}

interface Founded {
  readonly cluster: string;
  /** See seniority.ts. */
  readonly foundedAt?: number;
}

export type JoinReply =
  /** The asked node has no place itself. `run` tells it from the asker. `knowsCluster`: it has been in one. */
  | { readonly type: 'unplaced'; readonly run: string; readonly name: string; readonly knowsCluster: boolean }
  | { readonly type: 'wait' | 'refused'; readonly reason: string }
  | { readonly type: 'ask'; readonly address: LinkAddress }
  /** Start a new group, and meet the asked node. */
  | ({ readonly type: 'begin' } & Founded)
  /** The node is a member with these peers. If the cluster is not partitioned, `cluster` is '' and there is no seat. */
  | ({ readonly type: 'member'; readonly peers: readonly Peer[]; readonly seat?: Seat } & Founded);

export function parseJoinRequest(json: string): JoinRequest {
  const request: Partial<JoinRequest> | null = JSON.parse(json);
  const { name, peerAddress, address, clusterName, databases, cluster, secret } = request ?? {};
  const isValid =
    [name, peerAddress, address?.host, clusterName, cluster].every((text) => typeof text === 'string') &&
    [address?.port, databases].every(Number.isInteger) &&
    (secret === undefined || typeof secret?.proofs === 'string') &&
    isNodeId(name as string) &&
    hostPortOf(peerAddress as string).port > 0;
  if (!isValid) throw new Error('this is no request to join');
  return request as JoinRequest;
}
