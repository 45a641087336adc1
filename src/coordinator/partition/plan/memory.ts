/** How a node's groups divide its `maxmemory` (docs/internals/partitioning.md). */
import type { GroupId } from '../protocol/map.js';
import { lists, type View } from './view.js';
import { hasZones } from './zones.js';

/**
 * The bytes that a group may use: its even share, or all that the other groups leave free on each of its nodes.
 * `othersHere` is what the other groups use on this node, which is known better than from their reports.
 */
export function memoryLimitOf(view: View, id: GroupId, maxmemory: number, othersHere: number): number {
  const others = view.groups.filter((group) => group.id !== id);
  const othersAt = ({ name }: { readonly name: string }): number =>
    others.reduce((sum, group) => sum + (lists(group, name) ? group.bytes : 0), 0);
  const nodes = view.groups.find((group) => group.id === id)?.nodes ?? [];
  // Zones may leave a node with more seats than are planned.
  const seatsAt = ({ name }: { readonly name: string }): number =>
    1 + others.filter((group) => lists(group, name)).length;
  const seats = Math.max(view.seats, ...(hasZones(view) ? nodes.map(seatsAt) : []));
  return Math.max(Math.floor(maxmemory / seats), maxmemory - Math.max(othersHere, ...nodes.map(othersAt)));
}
