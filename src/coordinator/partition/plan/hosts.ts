/** The nodes that could take a guest, and what each of them holds. */
import { isGuest } from '../../../rings/messages/guest-address.js';
import { type GroupView, isOrphan, lists, staying, stayingResidents, upGroups, type View } from './view.js';
import { neighboursOf, type Zoned } from './zones.js';

/** Sizes are estimates, and the groups of a full cache take all of a node's memory between them. */
const OVERFILL = 1.1;

export interface Host extends Zoned {
  readonly name: string;
  readonly peerAddress: string;
  /** The node's `maxmemory`. */
  readonly maxBytes: number;
  /** Its groups give up memory for a further one. */
  readonly evicts: boolean;
  /** The number of its groups, without orphans. The aim is the view's `seats`, at most. */
  seats: number;
  /** The data of all the node's groups together. */
  bytes: number;
  /** The members that its own group lacks. */
  readonly lacking: number;
}

/** Whether the cluster may have guests. The first is placed only with all groups' reports, since release 0.5.0 waits too. */
export function allowsGuests(view: View): boolean {
  const hasGuests = view.groups.some(({ nodes }) => nodes.some(isGuest));
  return hasGuests || view.groups.every(({ report }) => report !== undefined);
}

export function hostsOf(view: View): Host[] {
  const homes = allowsGuests(view) ? upGroups(view) : [];
  const groupsOf = new Map<string, GroupView[]>();
  for (const group of view.groups) for (const { name } of group.nodes) groupsOf.getOrInsert(name, []).push(group);
  return homes.flatMap((home) =>
    stayingResidents(home).flatMap(({ name, peerAddress, zone, isWorking }) => {
      const groups = groupsOf.get(name) ?? [];
      const seats = groups.filter((group) => !isOrphan(group)).length;
      const bytes = groups.reduce((sum, group) => sum + group.bytes, 0);
      const lacking = view.replicas - staying(home).length;
      return isWorking
        ? [
            {
              name,
              peerAddress,
              zone,
              maxBytes: home.report?.maxBytes ?? 0,
              evicts: home.report?.evicts === true,
              seats,
              bytes,
              lacking,
            },
          ]
        : [];
    }),
  );
}

export function hasRoom({ bytes, maxBytes, evicts }: Host, group: GroupView): boolean {
  if (evicts && group.report?.evicts === true) return true;
  return group.bins.length === 0 || bytes + group.bytes <= OVERFILL * (maxBytes || Number.POSITIVE_INFINITY);
}

/** Whether a host may join these members without giving its zone too many. */
export function fitsZones({ perZone }: View, host: Host, members: readonly Zoned[]): boolean {
  return neighboursOf(host, members) < perZone;
}

/**
 * The hosts that could join `members` of a group now, those with the fewest seats first. Among these come first the ones
 * whose own group has yet to choose: otherwise that group may be left with only its own node free.
 * None would get more than `most` seats.
 */
export function freeHosts(
  view: View,
  hosts: readonly Host[],
  group: GroupView,
  members: readonly Zoned[],
  most: number,
): Host[] {
  const isFull = (host: Host): number => Number(host.seats >= view.seats);
  return hosts
    .filter((host) => host.seats < most && !lists(group, host.name) && hasRoom(host, group))
    .filter((host) => fitsZones(view, host, members))
    .sort(
      (a, b) =>
        isFull(a) - isFull(b) ||
        neighboursOf(a, members) - neighboursOf(b, members) ||
        a.seats - b.seats ||
        b.lacking - a.lacking ||
        a.bytes - b.bytes,
    );
}
