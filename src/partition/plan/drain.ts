/** Whether the cluster can do without a node. */
import { humanBytes } from '../../base/human-bytes.js';
import { FILL_LIMIT } from './choose.js';
import { evacuationOf, openSeats, spareCount } from './seats.js';
import { type GroupView, hasData, staying, type View } from './view.js';

/** Returns why the node can't be drained now, if so. */
export function drainRefusal(view: View, name: string): string | undefined {
  const group = view.groups.find(({ nodes }) => nodes.some((node) => node.name === name));
  if (group === undefined) return `there is no node ${name}`;
  if (group.report === undefined) return `group ${group.id} of node ${name} has no leader`;
  const nodes = group.nodes.map((node) => (node.name === name ? { ...node, isLeaving: true } : node));
  const left = { ...group, nodes };
  const after = { ...view, groups: view.groups.map((one) => (one === group ? left : one)) };
  if (!hasData(left) || staying(left).length >= view.replicas || spareCount(after) >= openSeats(after))
    return undefined;
  const { sources, targets } = evacuationOf(after);
  if (targets.length === 0) {
    const needed = view.replicas === 1 ? 'a node' : `${view.replicas} nodes`;
    return `too few nodes would be left: each key needs ${needed}, and there is no spare or other complete group`;
  }
  const bytes = sources.reduce((sum, source) => sum + bytesOf(source), 0);
  const room = targets.reduce((sum, target) => sum + roomOf(target), 0);
  return bytes <= room
    ? undefined
    : `too little memory would be left: ${humanBytes(bytes)} must move, and the other groups have room for ${humanBytes(room)}`;
}

function bytesOf({ report }: GroupView): number {
  return (report?.bins ?? []).reduce((sum, { bytes }) => sum + bytes, 0);
}

function roomOf(group: GroupView): number {
  return Math.max(0, Math.floor(FILL_LIMIT * (group.report?.maxBytes || Number.POSITIVE_INFINITY)) - bytesOf(group));
}
