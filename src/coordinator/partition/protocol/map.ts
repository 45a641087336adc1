/**
 * The map of a partitioned cluster: its groups, and which of them owns each bin. No node is its authority. Each group
 * decides its own part in its log, and maps merge in any order to the same result.
 */
import { BINS, SLOT_BINS } from '../../../engine/layout/bins.js';
import { BIN_SLOTS } from '../../../engine/layout/placement.js';
import type { ClientAddress } from '../../../rings/messages/client-address.js';
import { isGuest } from '../../../rings/messages/guest-address.js';

/** The copies of each key in a cluster that is founded without `replicas`. */
export const DEFAULT_REPLICAS = 3;

const ID_DIGITS = 8;

export type GroupId = string;

/** A member of a group. A node is a *resident* of its home group, and may be a guest in others. */
export interface GroupNode {
  /** The node's `node-id`. */
  readonly name: string;
  /** Shows whether it is a guest (messages/guest-address.ts). */
  readonly peerAddress: string;
  readonly address: ClientAddress;
  readonly isVoter: boolean;
}

/** A group as it describes itself. */
export interface Group {
  readonly id: GroupId;
  /** Rises with every change to this description. */
  readonly version: number;
  readonly nodes: readonly GroupNode[];
  /** The name of the latest leader that has described the group; '' before the first. */
  readonly leader: string;
  /** Names of the nodes that are to leave the cluster. */
  readonly draining: readonly string[];
  /** The group has ended for good: it owns no bins and accepts none. */
  readonly isRetired: boolean;
}

export interface Claim {
  readonly owner: GroupId;
  /** Rises with every change of owner. */
  readonly epoch: number;
}

export interface ClusterMap {
  /** The id of the whole cluster: that of its first group's log. */
  readonly cluster: string;
  /** The number of nodes in a complete group. */
  readonly replicas: number;
  /** By bin. */
  readonly claims: readonly Claim[];
  /** Sorted by id. */
  readonly groups: readonly Group[];
}

/** A group is named after its log's id (messages/genesis.ts). */
export function groupIdOf(logId: string): GroupId {
  return logId.slice(0, ID_DIGITS);
}

export function binOf(database: number, slot: number): number {
  return database === 0 ? Math.floor(slot / BIN_SLOTS) : SLOT_BINS - 1 + database;
}

export function databaseOfBin(bin: number): number {
  return Math.max(0, bin - SLOT_BINS + 1);
}

export function binsOfDatabase(database: number): number[] {
  return database === 0 ? Array.from({ length: SLOT_BINS }, (_, bin) => bin) : [binOf(database, 0)];
}

export function newGroup(id: GroupId): Group {
  return { id, version: 0, nodes: [], leader: '', draining: [], isRetired: false };
}

/** The map of a new cluster, whose one group owns everything. */
export function firstMap(cluster: string, replicas: number, owner: GroupId): ClusterMap {
  const claims = Array.from({ length: BINS }, () => ({ owner, epoch: 1 }));
  return { cluster, replicas, claims, groups: [newGroup(owner)] };
}

export function findGroup({ groups }: ClusterMap, id: GroupId): Group | undefined {
  return groups.find((group) => group.id === id);
}

export function liveGroups({ groups }: ClusterMap): Group[] {
  return groups.filter(({ isRetired }) => !isRetired);
}

export function residentsOf<Node extends GroupNode>({ nodes }: { readonly nodes: readonly Node[] }): Node[] {
  return nodes.filter((node) => !isGuest(node));
}

/** The live group in which a node is a resident. */
export function homeOf(map: ClusterMap, name: string): Group | undefined {
  return liveGroups(map).find((group) => residentsOf(group).some((node) => node.name === name));
}

/** Whether a member is to leave its group. A guest goes with its node, and so does one whose node has no home. */
export function isDraining(map: ClusterMap, group: Group, node: GroupNode): boolean {
  const home = isGuest(node) ? homeOf(map, node.name) : group;
  return home?.draining.includes(node.name) ?? true;
}

/** A group's fair part of its nodes' `maxmemory`. A node with guests is in `replicas` groups. */
export function memoryShareOf({ replicas }: ClusterMap, { nodes }: Group, maxmemory: number): number {
  return nodes.some(isGuest) ? Math.floor(maxmemory / replicas) : maxmemory;
}

export function binsOf({ claims }: ClusterMap, id: GroupId): number[] {
  const bins: number[] = [];
  for (let bin = 0; bin < claims.length; bin++) if ((claims[bin] as Claim).owner === id) bins.push(bin);
  return bins;
}

/** The group that has all bins, if one has. */
export function soleOwnerOf({ claims }: ClusterMap): GroupId | undefined {
  const first = claims[0]?.owner;
  return claims.every(({ owner }) => owner === first) ? first : undefined;
}

/** The slots of some bins, as inclusive ranges in rising order. Bins of other databases have none. */
export function slotRanges(bins: readonly number[]): [first: number, last: number][] {
  const ranges: [number, number][] = [];
  for (const bin of bins.filter((one) => one < SLOT_BINS).sort((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last?.[1] === bin * BIN_SLOTS - 1) last[1] += BIN_SLOTS;
    else ranges.push([bin * BIN_SLOTS, (bin + 1) * BIN_SLOTS - 1]);
  }
  return ranges;
}

/** Adds a group, or replaces its description. */
export function withGroup(map: ClusterMap, group: Group): ClusterMap {
  const groups = [...map.groups.filter(({ id }) => id !== group.id), group];
  return { ...map, groups: groups.sort((a, b) => (a.id < b.id ? -1 : 1)) };
}

/** The newest parts of two maps of one cluster. Returns `known` itself if `heard` adds nothing. */
export function mergeMaps(known: ClusterMap, heard: ClusterMap): ClusterMap {
  const claims = known.claims.map((claim, bin) => {
    const other = heard.claims[bin] as Claim;
    return other.epoch > claim.epoch || (other.epoch === claim.epoch && other.owner > claim.owner) ? other : claim;
  });
  let merged = claims.some((claim, bin) => claim !== known.claims[bin]) ? { ...known, claims } : known;
  for (const group of heard.groups) {
    if (supersedes(group, findGroup(known, group.id))) merged = withGroup(merged, group);
  }
  return merged;
}

function supersedes(heard: Group, known: Group | undefined): boolean {
  if (known === undefined) return true;
  return heard.isRetired === known.isRetired ? heard.version > known.version : heard.isRetired;
}
