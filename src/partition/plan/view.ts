/** The map and the leaders' reports in one picture, from which all plans are made. It may be out of date. */
import { binsOf, type ClusterMap, type GroupId, type GroupNode, liveGroups } from '../map.js';
import type { GroupReport } from '../report.js';

/** A learner that is silent for this long has died while it joined, and loses its seat. */
const SILENT_LEARNER_MS = 30_000;

export interface NodeView extends GroupNode {
  readonly isConnected: boolean;
  /** It is being drained, or has been silent for too long. */
  readonly isLeaving: boolean;
  /** In log entries. */
  readonly lag: number;
}

export interface GroupView {
  readonly id: GroupId;
  readonly leader: string;
  readonly nodes: readonly NodeView[];
  readonly bins: readonly number[];
  /** Undefined while the group is down. */
  readonly report: GroupReport | undefined;
}

export interface View {
  readonly replicas: number;
  /** `cluster-balance`. Without it, only nodes that leave make anything change. */
  readonly isAutomatic: boolean;
  /** The live groups, by id. */
  readonly groups: readonly GroupView[];
}

export interface Policy {
  readonly isAutomatic: boolean;
  /** 0: never. */
  readonly replaceAfterMs: number;
}

/** `reportOf` returns undefined for a group that is down. */
export function viewOf(map: ClusterMap, reportOf: (group: GroupId) => GroupReport | undefined, policy: Policy): View {
  const limitMs = policy.replaceAfterMs || Number.POSITIVE_INFINITY;
  const groups = liveGroups(map).map(({ id, leader, nodes, draining }): GroupView => {
    const report = reportOf(id);
    const nodeView = (node: GroupNode): NodeView => {
      const { silentMs = 0, lag = 0 } = report?.nodes.find(({ name }) => name === node.name) ?? {};
      const isLost = silentMs > (node.isVoter ? limitMs : Math.min(limitMs, SILENT_LEARNER_MS));
      const isConnected = report !== undefined && silentMs === 0;
      return { ...node, isConnected, isLeaving: isLost || draining.includes(node.name), lag };
    };
    return { id, leader, nodes: nodes.map(nodeView), bins: binsOf(map, id), report };
  });
  return { replicas: map.replicas, isAutomatic: policy.isAutomatic, groups };
}

/** The groups that have a leader and have described themselves. */
export function upGroups({ groups }: View): GroupView[] {
  return groups.filter(({ report, nodes }) => report !== undefined && nodes.length !== 0);
}

/** The nodes of any other group are spares. */
export function hasData({ bins, report }: GroupView): boolean {
  return bins.length !== 0 || report?.isImporting === true;
}

export function staying({ nodes }: GroupView): NodeView[] {
  return nodes.filter(({ isLeaving }) => !isLeaving);
}

export function workingVoters(nodes: readonly NodeView[]): NodeView[] {
  return nodes.filter(({ isVoter, isConnected }) => isVoter && isConnected);
}

/** Whether the group may be given bins. */
export function isComplete({ replicas }: View, group: GroupView): boolean {
  return workingVoters(staying(group)).length >= replicas;
}

/** The group whose leader balances and lets new groups begin. Nothing breaks if two believe it for a while. */
export function coordinatorOf(view: View): GroupView | undefined {
  const groups = upGroups(view);
  return groups.find(({ bins }) => bins.length !== 0) ?? groups[0];
}
