/** The map and the leaders' reports in one picture, from which all plans are made. It may be out of date. */
import { hostAddressOf, isGuest } from '../../../rings/messages/guest-address.js';
import {
  binsOf,
  type ClusterMap,
  type GroupId,
  type GroupNode,
  homeOf,
  isDraining,
  liveGroups,
  memoryShareOf,
  residentsOf,
} from '../protocol/map.js';
import type { GroupReport } from '../protocol/report.js';

/** A learner that is silent for this long has died while it joined, and loses its seat. */
const SILENT_LEARNER_MS = 30_000;

export interface NodeView extends GroupNode {
  readonly isConnected: boolean;
  /** Its group's leader has no connection to it. While the group is down, a node is neither this nor connected. */
  readonly isSilent: boolean;
  /** It is connected, and not stalled. */
  readonly isWorking: boolean;
  /** It is being drained, has been silent for too long, or is stranded. */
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

export interface View {
  readonly replicas: number;
  /** `cluster-balance`. Without it, only nodes that leave make anything change. */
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
  const limitMs = policy.replaceAfterMs || Number.POSITIVE_INFINITY;
  const groups = liveGroups(map).map((group): GroupView => {
    const { id, leader } = group;
    const report = reportOf(id);
    const nodes = group.nodes.map((node): NodeView => {
      const { silentMs = 0, lag = 0, isStalled = false } = report?.nodes.find(({ name }) => name === node.name) ?? {};
      const isLost = silentMs > (node.isVoter ? limitMs : Math.min(limitMs, SILENT_LEARNER_MS));
      const isConnected = report !== undefined && silentMs === 0;
      const isSilent = silentMs !== 0;
      const isStranded = isSilent && hasMoved(map, node);
      const isLeaving = isLost || isStranded || isDraining(map, group, node);
      return { ...node, isConnected, isSilent, isWorking: isConnected && !isStalled, isLeaving, isStranded, lag };
    });
    const bytes = (report?.bins ?? []).reduce((sum, load) => sum + load.bytes, 0);
    const maxBytes = memoryShareOf(map, group, report?.maxBytes ?? 0);
    return { id, leader, nodes, bins: binsOf(map, id), bytes, maxBytes, report };
  });
  return { replicas: map.replicas, isAutomatic: policy.isAutomatic, awaitsNode: policy.awaitsNode, groups };
}

function hasMoved(map: ClusterMap, node: GroupNode): boolean {
  const host = isGuest(node) ? homeOf(map, node.name)?.nodes.find(({ name }) => name === node.name) : undefined;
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

/** Whether the group has all its copies. */
export function isComplete({ replicas }: View, group: GroupView): boolean {
  return workingVoters(staying(group)).length >= replicas;
}

/** The group whose leader balances and lets new groups begin. Nothing breaks if two believe it for a while. */
export function coordinatorOf(view: View): GroupView | undefined {
  const groups = upGroups(view);
  return groups.find(({ bins }) => bins.length !== 0) ?? groups[0];
}
