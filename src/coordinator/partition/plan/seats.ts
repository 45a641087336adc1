/**
 * Which node sits in which group (docs/internals/partitioning.md). Up to `replicas` nodes are residents of one group.
 * With more, each node is the only resident of its own group, and a guest in `replicas - 1` others.
 */
import { isGuest } from '../../../rings/messages/guest-address.js';
import type { GroupId } from '../protocol/map.js';
import { fitsZones, freeHosts, type Host, hasRoom, hostsOf } from './hosts.js';
import {
  type GroupView,
  hasData,
  hasSpareNodes,
  isComplete,
  isOrphan,
  lists,
  type NodeView,
  staying,
  stayingResidents,
  upGroups,
  type View,
} from './view.js';
import { hasZones, neighboursOf, type Zoned } from './zones.js';

function lacking({ replicas }: View, group: GroupView): number {
  return replicas - staying(group).length;
}

/** A resident that is down, so that a new node takes its place. A silent learner may only be starting. */
export function isDownResident(node: NodeView): boolean {
  return node.isSilent && node.isVoter && !isGuest(node);
}

/** The group that a new node joins as a resident. Undefined: it begins another. */
export function groupToJoin(view: View, name: string, zone = ''): GroupView | undefined {
  if (view.isOneGroup) return view.groups.find(hasData);
  const down = (group: GroupView): number => staying(group).filter(isDownResident).length;
  const vacancies = (group: GroupView): number => lacking(view, group) + down(group);
  const wantsResident = (group: GroupView): boolean =>
    (hasData(group) || down(group) !== 0) &&
    (stayingResidents(group).length === down(group) || !group.nodes.some(isGuest));
  const neighbours = (group: GroupView): number =>
    neighboursOf(
      { zone },
      staying(group).filter((node) => !isDownResident(node)),
    );
  return upGroups(view)
    .filter((group) => view.replicas > 1 && vacancies(group) > 0 && wantsResident(group) && !lists(group, name))
    .sort((a, b) => neighbours(a) - neighbours(b) || vacancies(b) - vacancies(a))[0];
}

/** Whether the group is to release residents, so that they get groups of their own. */
export function isCrowded(view: View, group: GroupView): boolean {
  return view.isAutomatic && stayingResidents(group).length > 1 && hasSpareNodes(view);
}

/** The groups that want guests, the most urgent first. */
function wantingGroups(view: View): GroupView[] {
  const groups = upGroups(view).filter((group) => !isOrphan(group));
  const [full, empty] = [groups.filter(hasData), groups.filter((group) => !hasData(group))];
  const isShort = (group: GroupView): boolean => lacking(view, group) > 0;
  const short = full.filter((one) => isShort(one) && (view.isAutomatic || one.nodes.some((node) => node.isLeaving)));
  const crowded = full.filter((one) => isCrowded(view, one) && isComplete(view, one) && !hasSurplus(view, one));
  const isNeeded = view.isAutomatic || view.groups.some((group) => isOrphan(group) && hasData(group));
  // With zones, old nodes have seats left. New groups that have not heard of each other would all take the same.
  const isUnheard = hasZones(view) && view.groups.some(({ bins, report }) => bins.length === 0 && report === undefined);
  return [
    ...short.sort((a, b) => lacking(view, b) - lacking(view, a)),
    ...crowded,
    ...(isNeeded && isSpread(view) && !isUnheard ? empty.filter(isShort) : []),
  ];
}

/** Until all residents are released, the number of groups is not final. */
function isSpread({ awaitsNode, groups }: View): boolean {
  return !awaitsNode && groups.every((group) => stayingResidents(group).length <= 1);
}

function hasSurplus(view: View, group: GroupView): boolean {
  return lacking(view, group) < 0;
}

/** Whether a guest is about to vote, or to go. */
function isChanging(view: View, group: GroupView): boolean {
  const guests = isOrphan(group) || lacking(view, group) > 0 ? [] : staying(group).filter(isGuest);
  return guests.some(({ isVoter }) => !isVoter || hasSurplus(view, group));
}

interface Seating {
  /** The next guest of each group that is to get one. */
  readonly invitations: Map<GroupId, Host>;
  /**
   * Above 0 if a guest is better replaced: by the seats that its node has too many, or because another group can only be
   * completed there.
   */
  readonly misplacement: (guest: NodeView) => number;
}

/** A status asks for the next step of every group. */
const seatings = new WeakMap<View, Seating>();

export function seatingOf(view: View): Seating {
  const seating = seatings.get(view) ?? planSeating(view);
  seatings.set(view, seating);
  return seating;
}

function planSeating(view: View): Seating {
  const hosts = hostsOf(view);
  const byName = new Map(hosts.map((host) => [host.name, host]));
  const crammed = new Set(hosts.filter(({ seats }) => view.isAutomatic && seats > view.seats));
  const invitations = new Map<GroupId, Host>();
  let blocked: GroupView | undefined;
  for (const group of wantingGroups(view)) {
    const chosen = chooseGuests(view, hosts, group);
    if (chosen[0] === undefined && lacking(view, group) > 0) blocked ??= group;
    if (chosen[0] === undefined) continue;
    invitations.set(group.id, chosen[0]);
    // Without data it takes no time. So one group chooses after the other, and they do not take the same seats.
    if (!hasData(group)) break;
    for (const host of chosen) Object.assign(host, { seats: host.seats + 1, bytes: host.bytes + group.bytes });
  }
  const misplacement = (guest: NodeView): number => {
    const host = byName.get(guest.name);
    if (host === undefined || !isGuest(guest)) return 0;
    if (crammed.size !== 0) return crammed.has(host) ? host.seats - view.seats : 0;
    if (blocked === undefined || lists(blocked, host.name) || !fitsZones(view, host, staying(blocked))) return 0;
    return Number(host.seats === view.seats);
  };
  const relieving = (guest: NodeView, { bytes }: GroupView): number => {
    const host = byName.get(guest.name) as Host;
    if (misplacement(guest) === 0) return 0;
    if (blocked !== undefined && !hasRoom({ ...host, bytes: host.bytes - bytes }, blocked)) return 0;
    // Zones may leave only full nodes to choose from.
    return hasZones(view) ? Math.max(view.seats, host.seats - 1) : view.seats;
  };
  if (invitations.size !== 0 || upGroups(view).some((group) => isChanging(view, group)))
    return { invitations, misplacement };
  const mayRepair = view.isAutomatic && isSpread(view);
  const repairing = (guest: NodeView, group: GroupView): number =>
    mayRepair && sharesZone(view, group, guest) ? Number.POSITIVE_INFINITY : 0;
  const exchange = exchangeOf(view, hosts, repairing) ?? exchangeOf(view, hosts, relieving);
  return { invitations: new Map(exchange && [exchange]), misplacement };
}

/** As many as the group lacks, or one for a resident that it is to release. */
function chooseGuests(view: View, hosts: readonly Host[], group: GroupView): Host[] {
  const members: Zoned[] = staying(group);
  const chosen: Host[] = [];
  // Only the residents can leave such a group, so it may have to double up a zone until they have.
  const rules = lacking(view, group) > 0 ? view : { ...view, perZone: Number.MAX_SAFE_INTEGER };
  // Zones come before equal seats. Later exchanges even those out.
  const most = hasZones(view) ? Number.POSITIVE_INFINITY : view.seats;
  while (chosen.length < Math.max(1, lacking(view, group))) {
    const others = hosts.filter((host) => !chosen.includes(host));
    const [host] = freeHosts(rules, others, group, [...members, ...chosen], most);
    if (host === undefined) break;
    chosen.push(host);
  }
  return chosen;
}

/** Whether the group has more members in the zone of one than it may. */
export function sharesZone(view: View, group: GroupView, node: NodeView): boolean {
  return hasZones(view) && neighboursOf(node, staying(group)) > view.perZone;
}

/**
 * A group that takes a further guest, and then drops another. The smallest is the cheapest to copy. `seatsFor` gives the
 * most seats that the successor of a guest may then have, or 0 if the guest is to stay.
 */
function exchangeOf(
  view: View,
  hosts: readonly Host[],
  seatsFor: (guest: NodeView, group: GroupView) => number,
): [GroupId, Host] | undefined {
  for (const group of upGroups(view).sort((a, b) => a.bytes - b.bytes)) {
    const members = staying(group);
    for (const guest of members.filter((node) => isGuest(node) && seatsFor(node, group) !== 0)) {
      if (isOrphan(group) || !isComplete(view, group)) break;
      const others = members.filter((node) => node !== guest);
      const [host] = freeHosts(view, hosts, group, others, seatsFor(guest, group));
      if (host !== undefined) return [group.id, host];
    }
  }
  return undefined;
}

/** Whether groups are still getting the nodes that they will keep. Bins would otherwise move twice. */
export function isSeating(view: View): boolean {
  const isReleasing = (group: GroupView): boolean => isCrowded(view, group) && !hasData(group);
  const groups = upGroups(view).filter((group) => !isOrphan(group));
  if (view.awaitsNode || groups.some((group) => isChanging(view, group) || isReleasing(group))) return true;
  return seatingOf(view).invitations.size !== 0;
}
