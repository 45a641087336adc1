/** How a node's groups divide its `maxmemory` (docs/internals/partitioning.md). */
import type { GroupId } from '../protocol/map.js';
import { lists, type View } from './view.js';

/**
 * The bytes that a group may use: its even share, or all that the other groups leave free on each of its nodes.
 * `othersHere` is what the other groups use on this node, which is known better than from their reports.
 */
export function memoryLimitOf(view: View, id: GroupId, maxmemory: number, othersHere: number): number {
  const others = view.groups.filter((group) => group.id !== id);
  const othersAt = ({ name }: { readonly name: string }): number =>
    others.reduce((sum, group) => sum + (lists(group, name) ? group.bytes : 0), 0);
  const nodes = view.groups.find((group) => group.id === id)?.nodes ?? [];
  return Math.max(Math.floor(maxmemory / view.replicas), maxmemory - Math.max(othersHere, ...nodes.map(othersAt)));
}
