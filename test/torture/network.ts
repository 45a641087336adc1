/** The conditions that a run's links have between its faults. */
import type { Cluster } from '../support/cluster/cluster.js';
import type { Link } from '../support/cluster/link.js';

export interface Network {
  readonly roundTripMs?: number;
  readonly megabits?: number;
  /** While clients run, the first node of each group cannot send to the second. Checks need all links. */
  readonly hasOneWayCut?: boolean;
}

/** Call after the links have been cleared. */
export function shape(links: Iterable<Link>, { roundTripMs, megabits }: Network): void {
  for (const link of links) link.distance(roundTripMs, megabits);
}

/** Like `Cluster.heal`. `goesOn`: more faults follow before the checks. */
export function healGroup(group: Cluster, network: Network, goesOn: boolean): Promise<void> {
  // It clears the links before it waits for the nodes.
  const healed = group.heal();
  shape(group.links, network);
  if (goesOn && network.hasOneWayCut) group.links[0]?.hold();
  return healed;
}
