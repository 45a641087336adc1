/** The map and the leaders' reports in one picture, from which all plans are made. It may be out of date. */

import { majorityOf } from '../../../base/majority.js';
import { hostAddressOf, isGuest } from '../../../rings/messages/guest-address.js';
import { DEFAULT_REPLICAS } from '../../../rings/messages/peer-address.js';
import {
  binsByOwner,
  type ClusterMap,
  type Group,
  type GroupId,
  type GroupNode,
  homeOf,
  isDraining,
  liveGroups,
  memoryShareOf,
  residentsOf,
  staysOneGroup,
} from '../protocol/map.js';
import type { GroupReport } from '../protocol/report.js';
import { hasEnoughZones, type Layout, layoutOf, type Zoned } from './zones.js';

/** A learner that is silent for this long has died while it joined, and loses its seat. */
const SILENT_LEARNER_MS = 30_000;

export interface NodeView extends GroupNode, Zoned {
  readonly isConnected: boolean;
  /** The group's leader has no connection to the node. While the group is down, this and `isConnected` are false. */
  readonly isSilent: boolean;
  /** The node is connected, and not stalled. */
  readonly isWorking: boolean;
  /** The node is being drained, has been silent for too long, or is stranded. */
  readonly isLeaving: boolean;
  /** A guest whose node has come back at another address, and so with an empty disk. */
  readonly isStranded: boolean;
  /** In log entries. */
  readonly lag: number;
}

export interface GroupView {
  readonly id: GroupId;
  readonly leader: string;
  readonly nodes: readonly NodeView[];
  readonly bins: readonly number[];
  /** The size of its data, and the memory that is meant for it. Both are 0 while it is down. */
  readonly bytes: number;
  readonly maxBytes: number;
  /** Undefined while the group is down. */
  readonly report: GroupReport | undefined;
}

export interface View extends Layout {
  readonly replicas: number;
  /** `replicas all`: every node is a voter of the one group, and `replicas` is only the size below which none may leave. */
  readonly isOneGroup: boolean;
  /** `cluster-balance`, unless the cluster stays one group. Without it, only nodes that leave make anything change. */
  readonly isAutomatic: boolean;
  /** A node is between two groups (transits.ts). */
  readonly awaitsNode: boolean;
  /** The live groups, by id. */
  readonly groups: readonly GroupView[];
}

export interface Policy extends Pick<View, 'isAutomatic' | 'awaitsNode'> {
  /** 0: never. */
  readonly replaceAfterMs: number;
}

/** `reportOf` returns undefined for a group that is down. */
export function viewOf(map: ClusterMap, reportOf: (group: GroupId) => GroupReport | undefined, policy: Policy): View {
  const isOneGroup = staysOneGroup(map);
  const replicas = isOneGroup ? DEFAULT_REPLICAS : map.replicas;
  const isAutomatic = policy.isAutomatic && !isOneGroup;
  const reports = liveGroups(map).map((group) => ({ group, report: reportOf(group.id) }));
  const nodesIf = (isAwaited: (zone: string) => boolean): NodeView[][] =>
    reports.map(({ group, report }) =>
      group.nodes.map((node) => {
        const zone = zoneOf(map, node);
        const limitMs = (isAwaited(zone) ? 0 : policy.replaceAfterMs) || Number.POSITIVE_INFINITY;
        return nodeViewOf(map, group, report, node, zone, limitMs);
      }),
    );
  let members = nodesIf(() => false);
  const awaited = zonesThatAreOut(replicas, residentsOf({ nodes: members.flat() }));
  if (awaited.size !== 0) members = nodesIf((zone) => awaited.has(zone));
  const layout = layoutOf(replicas, residentsOf({ nodes: members.flat().filter(({ isLeaving }) => !isLeaving) }));
  const bins = binsByOwner(map);
  const groups = reports.map(({ group, report }, i): GroupView => {
    const { id, leader } = group;
    const bytes = (report?.bins ?? []).reduce((sum, load) => sum + load.bytes, 0);
    const maxBytes = memoryShareOf(layout.seats, group, report?.maxBytes ?? 0);
    return { id, leader, nodes: members[i] as NodeView[], bins: bins.get(id) ?? [], bytes, maxBytes, report };
  });
  return { ...layout, replicas, isOneGroup, isAutomatic, awaitsNode: policy.awaitsNode, groups };
}

/** `limitMs` is how long a voter may be silent. */
function nodeViewOf(
  map: ClusterMap,
  group: Group,
  report: GroupReport | undefined,
  node: GroupNode,
  zone: string,
  limitMs: number,
): NodeView {
  const { silentMs = 0, lag = 0, isStalled = false } = report?.nodes.find(({ name }) => name === node.name) ?? {};
  const isLost = silentMs > (node.isVoter ? limitMs : Math.min(limitMs, SILENT_LEARNER_MS));
  const isConnected = report !== undefined && silentMs === 0;
  const isSilent = silentMs !== 0;
  const isStranded = isSilent && hasMoved(map, node);
  const isLeaving = isLost || isStranded || isDraining(map, group, node);
  const { name, peerAddress, address, isVoter } = node;
  const isWorking = isConnected && !isStalled;
  return { name, peerAddress, address, isVoter, zone, isConnected, isSilent, isWorking, isLeaving, isStranded, lag };
}

/** A guest's zone is taken from its host, because a new guest has no address until its leader has met it. */
export function zoneOf(map: ClusterMap, node: GroupNode): string {
  return (hostOf(map, node) ?? node).address.zone ?? '';
}

/** For a guest, its node's entry in the group where that is a resident. */
function hostOf(map: ClusterMap, node: GroupNode): GroupNode | undefined {
  return isGuest(node) ? homeOf(map, node.name)?.nodes.find(({ name }) => name === node.name) : undefined;
}

/**
 * The silent zones without which groups can't be spread. Their nodes are not given up: a third copy would double up a
 * zone, and need half as much memory again.
 */
function zonesThatAreOut(replicas: number, residents: readonly NodeView[]): Set<string> {
  const running = residents.filter(({ isSilent }) => !isSilent);
  if (running.length === residents.length || hasEnoughZones(replicas, running) || !hasEnoughZones(replicas, residents))
    return new Set();
  const zones = new Set(residents.map(({ zone }) => zone));
  for (const { zone } of [...running, { zone: '' }]) zones.delete(zone);
  return zones;
}

function hasMoved(map: ClusterMap, node: GroupNode): boolean {
  const host = hostOf(map, node);
  return host !== undefined && host.peerAddress !== hostAddressOf(node.peerAddress);
}

/** The groups that have a leader and have described themselves. */
export function upGroups({ groups }: View): GroupView[] {
  return groups.filter(({ report, nodes }) => report !== undefined && nodes.length !== 0);
}

export function hasData({ bins, report }: GroupView): boolean {
  return bins.length !== 0 || report?.isImporting === true;
}

export function staying({ nodes }: GroupView): NodeView[] {
  return nodes.filter(({ isLeaving }) => !isLeaving);
}

export function stayingResidents(group: GroupView): NodeView[] {
  return residentsOf({ nodes: staying(group) });
}

/** Whether the group is no node's home any more. It gives its bins away and retires, unless a new node takes it over. */
export function isOrphan(group: GroupView): boolean {
  return stayingResidents(group).length === 0;
}

/** The number of nodes that are to stay in the cluster. */
export function nodeCount({ groups }: View): number {
  return groups.flatMap(stayingResidents).length;
}

/** Whether more nodes run than each key has copies. Only then are the keys spread over groups. */
export function hasSpareNodes({ groups, replicas }: View): boolean {
  const silent = new Set(groups.flatMap(({ nodes }) => nodes.flatMap(({ name, isSilent }) => (isSilent ? name : []))));
  return groups.flatMap(stayingResidents).filter(({ name }) => !silent.has(name)).length > replicas;
}

export function lists({ nodes }: GroupView, name: string): boolean {
  return nodes.some((node) => node.name === name);
}

export function workingVoters(nodes: readonly NodeView[]): NodeView[] {
  return nodes.filter(({ isVoter, isWorking }) => isVoter && isWorking);
}

/** The nodes that must work in a group before another may leave it. A large group must also keep its quorum. */
export function neededNodes(view: View): number {
  return view.isOneGroup ? Math.max(view.replicas, majorityOf(nodeCount(view))) : view.replicas;
}

/** Whether the group has all the copies that it needs. */
export function isComplete(view: View, group: GroupView): boolean {
  return workingVoters(staying(group)).length >= neededNodes(view);
}

/** The group whose leader balances and lets new groups begin. Nothing breaks if two believe it for a while. */
export function coordinatorOf(view: View): GroupView | undefined {
  const groups = upGroups(view);
  return groups.find(({ bins }) => bins.length !== 0) ?? groups[0];
}
