/** The cluster as Redis Cluster shards: one for an unpartitioned cluster, otherwise one for each node that leads. */

import { SLOTS } from '../../../base/slots.js';
import { hostPortOf } from '../../../rings/messages/client-address.js';
import { isGuest } from '../../../rings/messages/guest-address.js';
import { binsOf, type ClusterMap, type Group, type GroupId, slotRanges } from '../../partition/protocol/map.js';
import type { GroupReport } from '../../partition/protocol/report.js';
import type { ClusterNode, PortOf, Topology } from './topology.js';

export type ShardNode = Pick<
  ClusterNode,
  'name' | 'id' | 'host' | 'port' | 'address' | 'busPort' | 'isSelf' | 'isMember' | 'isGuest' | 'isConnected' | 'offset'
>;

export interface ClusterShard {
  readonly nodes: readonly ShardNode[];
  /** One of `nodes`. See Topology.master. */
  readonly master: ShardNode;
  /** Inclusive ranges. */
  readonly slots: readonly (readonly [first: number, last: number])[];
  /** Redis's config epoch. */
  readonly epoch: number;
  /** Whether it has a leader. */
  readonly isUp: boolean;
}

export interface Partitioning {
  readonly map: ClusterMap;
  /** This node's group. */
  readonly own: GroupId;
  /** What is known of another group's leader. */
  readonly healthOf: (group: GroupId) => { readonly isUp: boolean; readonly report: GroupReport | undefined };
  readonly idOf: (name: string) => string;
  readonly portOf: PortOf;
}

/** A server without a cluster, as the only node of one. */
export function loneShard({ host, port }: { readonly host: string; readonly port: number }, id: string): ClusterShard {
  const address = { host, port, tlsPort: 0, hostname: '' };
  const roles = { isSelf: true, isMember: true, isConnected: true, isGuest: false };
  const master: ShardNode = { name: host, id, host, port, address, busPort: 0, offset: 0, ...roles };
  return { nodes: [master], master, slots: [[0, SLOTS - 1]], epoch: 0, isUp: true };
}

export function soleShard({ nodes, master, leader, term }: Topology, canServe = true): ClusterShard {
  return { nodes, master, slots: [[0, SLOTS - 1]], epoch: term, isUp: canServe && leader !== undefined };
}

/**
 * This node's group is described by `topology`, which is newer than the map. Clients fail on a node that has two roles.
 * So a node that leads anything is only a master, and a guest that does not lead is left out.
 */
export function shardsOfGroups(topology: Topology, parts: Partitioning): ClusterShard[] {
  const { map, own } = parts;
  const newest = epochOfMap(map);
  const groups = map.groups.flatMap((group, position) => {
    const members = group.id === own ? soleShard(topology) : otherGroup(group, parts, topology.self.name);
    // Tools take equal epochs of two masters for a conflict.
    return members ? [{ ...members, bins: binsOf(map, group.id), epoch: newest - position }] : [];
  });
  const masters = new Set(groups.map(({ master }) => master.name));
  return [...masters].map((name) => {
    const led = groups.filter(({ master }) => master.name === name);
    const { master, epoch, isUp } = led.find((one) => !one.master.isGuest) ?? (led[0] as (typeof led)[number]);
    const isShown = (node: ShardNode): boolean => node === master || !(node.isGuest || masters.has(node.name));
    const nodes = led.flatMap((one) => one.nodes).filter(isShown);
    return { nodes, master, slots: slotRanges(led.flatMap(({ bins }) => bins)), epoch, isUp };
  });
}

/** Rises with every change of the map, and is at least the number of groups. */
function epochOfMap({ claims, groups }: ClusterMap): number {
  const moves = claims.reduce((sum, { epoch }) => sum + epoch - 1, 0);
  return groups.reduce((sum, { version }) => sum + version + 1, moves);
}

/** Undefined for a group that has retired, or has not described itself yet. */
function otherGroup(
  group: Group,
  parts: Partitioning,
  self: string,
): Pick<ClusterShard, 'nodes' | 'master' | 'isUp'> | undefined {
  const { isUp, report } = parts.healthOf(group.id);
  const nodes = group.nodes.map(
    ({ name, address, peerAddress }): ShardNode => ({
      name,
      id: parts.idOf(name),
      host: address.host,
      port: parts.portOf(address),
      address,
      busPort: hostPortOf(peerAddress).port,
      isSelf: name === self,
      isMember: true,
      isGuest: isGuest({ peerAddress }),
      isConnected: isUp && (report?.nodes.find((node) => node.name === name)?.silentMs ?? 0) === 0,
      offset: 0,
    }),
  );
  const reachable = nodes.filter(({ port }) => port !== 0);
  const master = reachable.find(({ name }) => name === group.leader) ?? reachable[0] ?? nodes[0];
  return group.isRetired || master === undefined ? undefined : { nodes, master, isUp };
}

/** The nodes other than the master that can serve reads. */
export function replicasOf({ nodes, master }: Pick<ClusterShard, 'nodes' | 'master'>): ShardNode[] {
  return nodes.filter(
    (node) => node !== master && !node.isGuest && node.isMember && node.isConnected && node.port !== 0,
  );
}
