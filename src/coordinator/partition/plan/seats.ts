/**
 * Which node sits in which group (docs/internals/partitioning.md). Up to `replicas` nodes are residents of one group.
 * With more, each node is the only resident of its own group, and a guest in `replicas - 1` others.
 */
import { isGuest } from '../../../rings/messages/guest-address.js';
import type { GroupId } from '../protocol/map.js';
import { freeHosts, type Host, hasRoom, hostsOf } from './hosts.js';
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

function lacking({ replicas }: View, group: GroupView): number {
  return replicas - staying(group).length;
}

/** A resident that is down, so that a new node takes its place. A silent learner may only be starting. */
export function isDownResident(node: NodeView): boolean {
  return node.isSilent && node.isVoter && !isGuest(node);
}

/** The group that a new node joins as a resident. Undefined: it begins another. */
export function groupToJoin(view: View, name: string): GroupView | undefined {
  const down = (group: GroupView): number => staying(group).filter(isDownResident).length;
  const vacancies = (group: GroupView): number => lacking(view, group) + down(group);
  const wantsResident = (group: GroupView): boolean =>
    (hasData(group) || down(group) !== 0) &&
    (stayingResidents(group).length === down(group) || !group.nodes.some(isGuest));
  return upGroups(view)
    .filter((group) => view.replicas > 1 && vacancies(group) > 0 && wantsResident(group) && !lists(group, name))
    .sort((a, b) => vacancies(b) - vacancies(a))[0];
}

/** Whether the group is to release residents, so that they get groups of their own. */
export function isCrowded(view: View, group: GroupView): boolean {
  return view.isAutomatic && stayingResidents(group).length > 1 && hasSpareNodes(view);
}

/** The groups that want guests, the most urgent first. */
function wantingGroups(view: View): GroupView[] {
  const groups = upGroups(view).filter((group) => !isOrphan(group) && group.report?.knowsGuests === true);
  const [full, empty] = [groups.filter(hasData), groups.filter((group) => !hasData(group))];
  const isShort = (group: GroupView): boolean => lacking(view, group) > 0;
  const short = full.filter((one) => isShort(one) && (view.isAutomatic || one.nodes.some((node) => node.isLeaving)));
  const crowded = full.filter((one) => isCrowded(view, one) && isComplete(view, one) && !hasSurplus(view, one));
  const isNeeded = view.isAutomatic || view.groups.some((group) => isOrphan(group) && hasData(group));
  // Until all residents are released, the number of groups is not final.
  const isReady = !view.awaitsNode && view.groups.every((group) => stayingResidents(group).length <= 1);
  return [
    ...short.sort((a, b) => lacking(view, b) - lacking(view, a)),
    ...crowded,
    ...(isNeeded && isReady ? empty.filter(isShort) : []),
  ];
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
  /** Whether a guest is better replaced: its node has too many seats, or another group can only be completed there. */
  readonly isMisplaced: (guest: NodeView) => boolean;
}

export function seatingOf(view: View): Seating {
  const hosts = hostsOf(view);
  const crammed = hosts.filter(({ seats }) => view.isAutomatic && seats > view.replicas);
  const invitations = new Map<GroupId, Host>();
  let blocked: GroupView | undefined;
  for (const group of wantingGroups(view)) {
    const chosen = freeHosts(view, hosts, group).slice(0, Math.max(1, lacking(view, group)));
    if (chosen[0] === undefined && lacking(view, group) > 0) blocked ??= group;
    if (chosen[0] === undefined) continue;
    invitations.set(group.id, chosen[0]);
    // Without data it takes no time. So one group chooses after the other, and they do not take the same seats.
    if (!hasData(group)) break;
    for (const host of chosen) Object.assign(host, { seats: host.seats + 1, bytes: host.bytes + group.bytes });
  }
  const isMisplaced = (guest: NodeView): boolean => {
    const host = hosts.find(({ name }) => name === guest.name);
    if (host === undefined || !isGuest(guest)) return false;
    if (crammed.length !== 0) return crammed.includes(host);
    return blocked !== undefined && !lists(blocked, host.name) && host.seats === view.replicas;
  };
  const isBusy = invitations.size !== 0 || upGroups(view).some((group) => isChanging(view, group));
  const exchange = isBusy ? undefined : exchangeOf(view, hosts, isMisplaced, blocked);
  return { invitations: exchange === undefined ? invitations : new Map([exchange]), isMisplaced };
}

/** A group that takes a further guest, and then drops a misplaced one. The smallest is the cheapest to copy. */
function exchangeOf(
  view: View,
  hosts: readonly Host[],
  isMisplaced: Seating['isMisplaced'],
  blocked: GroupView | undefined,
): [GroupId, Host] | undefined {
  for (const group of upGroups(view).sort((a, b) => a.bytes - b.bytes)) {
    if (isOrphan(group) || !isComplete(view, group)) continue;
    const helps = (guest: NodeView): boolean => {
      const host = hosts.find(({ name }) => name === guest.name) as Host;
      return blocked === undefined || hasRoom({ ...host, bytes: host.bytes - group.bytes }, blocked);
    };
    const [host] = freeHosts(view, hosts, group);
    if (host !== undefined && staying(group).filter(isMisplaced).some(helps)) return [group.id, host];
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
