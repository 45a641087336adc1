/**
 * How groups are spread over zones (docs/internals/partitioning.md): the loss of one zone must leave every group a
 * majority. A node without a zone is a zone of its own.
 */
import { majorityOf } from '../../../base/majority.js';

export interface Zoned {
  /** '' without one. */
  readonly zone: string;
}

export interface Layout {
  /** The most members that a group may have in one zone. Infinity if zones restrict nothing, or are too few. */
  readonly perZone: number;
  /** The most groups that a node is to be in. It is more than `replicas` if a zone is short of nodes. */
  readonly seats: number;
}

export function hasZones({ perZone }: Layout): boolean {
  return Number.isFinite(perZone);
}

/** With one or two copies no loss leaves a majority, but a copy is still worth keeping. */
function perZoneOf(replicas: number): number {
  return Math.max(1, replicas - majorityOf(replicas));
}

function sizesOf(nodes: readonly Zoned[]): number[] {
  const sizes = new Map<unknown, number>();
  for (const [i, { zone }] of nodes.entries()) sizes.set(zone || i, (sizes.get(zone || i) ?? 0) + 1);
  return [...sizes.values()];
}

/** Whether these nodes have enough zones for a group. */
export function hasEnoughZones(replicas: number, nodes: readonly Zoned[]): boolean {
  return sizesOf(nodes).reduce((sum, size) => sum + Math.min(size, perZoneOf(replicas)), 0) >= replicas;
}

/** `nodes` are those that stay. Each has a group of its own. */
export function layoutOf(replicas: number, nodes: readonly Zoned[]): Layout {
  const sizes = sizesOf(nodes);
  const perZone = perZoneOf(replicas);
  if (replicas === 1 || sizes.every((size) => size <= perZone) || !hasEnoughZones(replicas, nodes))
    return { perZone: Number.POSITIVE_INFINITY, seats: replicas };
  const groups = nodes.length;
  const membersWith = (seats: number): number =>
    sizes.reduce((sum, size) => sum + Math.min(groups * Math.min(size, perZone), size * seats), 0);
  let seats = replicas;
  while (membersWith(seats) < groups * replicas) seats++;
  return { perZone, seats };
}

/** How many of `members` are in this node's zone. 0 for a node without one. */
export function neighboursOf({ zone }: Zoned, members: readonly Zoned[]): number {
  return zone === '' ? 0 : members.filter((member) => member.zone === zone).length;
}
