/** The cluster as Redis Cluster shards: one for an unpartitioned cluster, otherwise one for each group. */
import { hostPortOf } from '../message/client-address.js';
import { binsOf, type ClusterMap, type Group, type GroupId, slotRanges } from '../partition/map.js';
import type { GroupReport } from '../partition/report.js';
import { SLOTS } from './slots.js';
import type { ClusterNode, PortOf, Topology } from './topology.js';

export type ShardNode = Pick<
  ClusterNode,
  'name' | 'id' | 'host' | 'port' | 'address' | 'busPort' | 'isSelf' | 'isMember' | 'isConnected' | 'offset'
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

export function soleShard({ nodes, master, leader, term }: Topology): ClusterShard {
  return { nodes, master, slots: [[0, SLOTS - 1]], epoch: term, isUp: leader !== undefined };
}

/** This node's group is described by `topology`, which is newer than the map. */
export function shardsOfGroups(topology: Topology, parts: Partitioning): ClusterShard[] {
  const { map, own } = parts;
  const newest = epochOfMap(map);
  return map.groups.flatMap((group, position) => {
    const members = group.id === own ? soleShard(topology) : otherGroup(group, parts);
    // Tools take equal epochs of two masters for a conflict.
    return members ? [{ ...members, slots: slotRanges(binsOf(map, group.id)), epoch: newest - position }] : [];
  });
}

/** Rises with every change of the map, and is at least the number of groups. */
function epochOfMap({ claims, groups }: ClusterMap): number {
  const moves = claims.reduce((sum, { epoch }) => sum + epoch - 1, 0);
  return groups.reduce((sum, { version }) => sum + version + 1, moves);
}

/** Undefined for a group that has retired, or has not described itself yet. */
function otherGroup(group: Group, parts: Partitioning): Pick<ClusterShard, 'nodes' | 'master' | 'isUp'> | undefined {
  const { isUp, report } = parts.healthOf(group.id);
  const nodes = group.nodes.map(
    ({ name, address, peerAddress }): ShardNode => ({
      name,
      id: parts.idOf(name),
      host: address.host,
      port: parts.portOf(address),
      address,
      busPort: hostPortOf(peerAddress).port,
      isSelf: false,
      isMember: true,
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
  return nodes.filter((node) => node !== master && node.isMember && node.isConnected && node.port !== 0);
}
