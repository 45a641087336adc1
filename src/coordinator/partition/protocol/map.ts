/**
 * The map of a partitioned cluster: its groups, and which of them owns each bin. No node is its authority. Each group
 * decides its own part in its log, and maps merge in any order to the same result.
 */
import { BINS, SLOT_BINS } from '../../../engine/layout/bins.js';
import { BIN_SLOTS } from '../../../engine/layout/placement.js';
import type { ClientAddress } from '../../../rings/messages/client-address.js';
import { isGuest } from '../../../rings/messages/guest-address.js';
import { ALL_REPLICAS } from '../../../rings/messages/peer-address.js';

const ID_DIGITS = 8;
const GROUPS_PER_GENERATION = 16;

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

/**
 * A retired group is listed so that a node with an old map learns of its end. Later it is dropped, and its *generation*
 * says the same: a group has ended if a map that is two generations younger lacks it. A generation lasts for so many new
 * groups that every live one is known long before that. Undefined is 0.
 */
export interface Dated {
  readonly generation?: number | undefined;
}

/** A group as it describes itself. */
export interface Group extends Dated {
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

export interface ClusterMap extends Dated {
  /** The id of the whole cluster: that of its first group's log. */
  readonly cluster: string;
  /** The number of nodes in a complete group, or ALL_REPLICAS. */
  readonly replicas: number;
  /** By bin. */
  readonly claims: readonly Claim[];
  /** Sorted by id. */
  readonly groups: readonly Group[];
}

/** Whether a map or a configuration has `replicas all`. */
export function staysOneGroup({ replicas }: Pick<ClusterMap, 'replicas'>): boolean {
  return replicas === ALL_REPLICAS;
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

const BINS_OF_SLOTS: readonly number[] = Array.from({ length: SLOT_BINS }, (_, bin) => bin);

export function binsOfDatabase(database: number): readonly number[] {
  return database === 0 ? BINS_OF_SLOTS : [binOf(database, 0)];
}

export function newGroup(id: GroupId): Group {
  return { id, version: 0, nodes: [], leader: '', draining: [], isRetired: false };
}

/** The map of a new cluster, whose one group owns everything. */
export function firstMap(cluster: string, replicas: number, owner: GroupId): ClusterMap {
  const claims = Array.from({ length: BINS }, () => ({ owner, epoch: 1 }));
  return { cluster, replicas, claims, groups: [newGroup(owner)] };
}

interface Index {
  readonly groups: Map<GroupId, Group>;
  /** By the names of their residents. */
  readonly homes: Map<string, Group>;
}

/** Without these, each plan would take quadratic time. */
const indexes = new WeakMap<readonly Group[], Index>();

function indexOf(map: ClusterMap): Index {
  let index = indexes.get(map.groups);
  if (index === undefined) {
    const homes = liveGroups(map).flatMap((group) => residentsOf(group).map(({ name }) => [name, group] as const));
    index = { groups: new Map(map.groups.map((group) => [group.id, group])), homes: new Map(homes.reverse()) };
    indexes.set(map.groups, index);
  }
  return index;
}

export function findGroup(map: ClusterMap, id: GroupId): Group | undefined {
  return indexOf(map).groups.get(id);
}

export function liveGroups({ groups }: ClusterMap): Group[] {
  return groups.filter(({ isRetired }) => !isRetired);
}

export function residentsOf<Node extends GroupNode>({ nodes }: { readonly nodes: readonly Node[] }): Node[] {
  return nodes.filter((node) => !isGuest(node));
}

/** The live group in which a node is a resident. */
export function homeOf(map: ClusterMap, name: string): Group | undefined {
  return indexOf(map).homes.get(name);
}

/** Whether a member is to leave its group. A guest goes with its node, and so does one whose node has no home. */
export function isDraining(map: ClusterMap, group: Group, node: GroupNode): boolean {
  const home = isGuest(node) ? homeOf(map, node.name) : group;
  return home?.draining.includes(node.name) ?? true;
}

/** A group's fair part of its nodes' `maxmemory`. A node with guests is in `seats` groups. */
export function memoryShareOf(seats: number, { nodes }: Group, maxmemory: number): number {
  return nodes.some(isGuest) ? Math.floor(maxmemory / seats) : maxmemory;
}

export function binsOf({ claims }: ClusterMap, id: GroupId): number[] {
  const bins: number[] = [];
  for (let bin = 0; bin < claims.length; bin++) if ((claims[bin] as Claim).owner === id) bins.push(bin);
  return bins;
}

const ownersBins = new WeakMap<readonly Claim[], ReadonlyMap<GroupId, readonly number[]>>();

/** `binsOf` for all owners, in one pass for each map. */
export function binsByOwner({ claims }: ClusterMap): ReadonlyMap<GroupId, readonly number[]> {
  const known = ownersBins.get(claims);
  if (known !== undefined) return known;
  const all = new Map<GroupId, number[]>();
  ownersBins.set(claims, all);
  for (const [bin, { owner }] of claims.entries()) all.get(owner)?.push(bin) ?? all.set(owner, [bin]);
  return all;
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
  return { ...map, groups: groups.sort(byId) };
}

/**
 * The newest parts of two maps of one cluster. Returns `known` itself if `heard` adds nothing. A group that one of them has
 * dropped is left out, but `own` stays as a retired one.
 */
export function mergeMaps(known: ClusterMap, heard: ClusterMap, own?: GroupId): ClusterMap {
  const claims = known.claims.map((claim, bin) => {
    const other = heard.claims[bin] as Claim;
    return other.epoch > claim.epoch || (other.epoch === claim.epoch && other.owner > claim.owner) ? other : claim;
  });
  const isDropped = (group: Group, by: ClusterMap): boolean =>
    isOldFor(by, group) && findGroup(by, group.id) === undefined && claims.every(({ owner }) => owner !== group.id);
  const groups = known.groups.flatMap((group) => {
    if (isDropped(group, heard)) return group.id !== own ? [] : group.isRetired ? group : { ...group, isRetired: true };
    const other = findGroup(heard, group.id);
    return other !== undefined && supersedes(other, group) ? other : group;
  });
  groups.push(...heard.groups.filter((group) => findGroup(known, group.id) === undefined && !isDropped(group, known)));
  const isNewer = (heard.generation ?? 0) > (known.generation ?? 0);
  if (!isNewer && isSame(claims, known.claims) && isSame(groups, known.groups)) return known;
  return { ...known, claims, groups: groups.sort(byId), ...(isNewer && { generation: heard.generation }) };
}

function isSame<Item>(one: readonly Item[], other: readonly Item[]): boolean {
  return one.length === other.length && one.every((item, i) => item === other[i]);
}

function byId(a: Group, b: Group): number {
  return a.id < b.id ? -1 : 1;
}

/** A map with only some groups. It has no generation, so a merge takes none of the others for dropped. */
export function partOf(
  { cluster, replicas, claims, groups }: ClusterMap,
  wanted: (group: Group) => boolean,
): ClusterMap {
  return { cluster, replicas, claims, groups: groups.filter(wanted) };
}

/** As much of `map` as it takes to bring `known` up to it. */
export function newsOf(map: ClusterMap, known: ClusterMap): ClusterMap {
  if (map.generation !== known.generation || known.groups.some(({ id }) => findGroup(map, id) === undefined))
    return map;
  return partOf(map, (group) => supersedes(group, findGroup(known, group.id)));
}

function supersedes(heard: Group, known: Group | undefined): boolean {
  if (known === undefined) return true;
  return heard.isRetired === known.isRetired ? heard.version > known.version : heard.isRetired;
}

/** Whether the group is so much older than the map that its absence from it means that it has ended (see `Dated`). */
export function isOldFor({ generation = 0 }: Dated, group: Dated): boolean {
  return (group.generation ?? 0) + 2 <= generation;
}

/** The map of the next generation, if that is due. All groups must be up, and none may be moving bins. */
export function nextGeneration(map: ClusterMap, kept: GroupId | undefined): ClusterMap | undefined {
  const { generation = 0, groups, claims } = map;
  const young = groups.filter((group) => (group.generation ?? 0) === generation);
  if (young.length < GROUPS_PER_GENERATION || !groups.some(({ isRetired }) => isRetired)) return undefined;
  const next = { ...map, generation: generation + 1 };
  const isNeeded = (id: GroupId): boolean => id === kept || claims.some(({ owner }) => owner === id);
  return { ...next, groups: groups.filter((one) => !one.isRetired || !isOldFor(next, one) || isNeeded(one.id)) };
}
