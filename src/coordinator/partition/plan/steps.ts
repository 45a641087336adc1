/** Chooses a group's next membership change. Each leader decides for its own group, from the same view. */
import { guestAddress, isGuest } from '../../../rings/messages/guest-address.js';
import { groupToJoin, isCrowded, isDownResident, seatingOf, sharesZone } from './seats.js';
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
  type View,
  workingVoters,
} from './view.js';
import { hasZones } from './zones.js';

/** A node that lags by more entries is still catching up. */
const CAUGHT_UP_LAG = 1000;

export type Step =
  | { readonly type: 'remove' | 'promote' | 'transfer'; readonly node: string }
  /** Adds a guest, as a learner. */
  | { readonly type: 'invite'; readonly node: string; readonly address: string }
  | { readonly type: 'retire' };

/** No step ends another group: a silent one may just be cut off, and could be accepting bins. */
export function nextStep(view: View, own: GroupView): Step | undefined {
  if (isOrphan(own))
    return hasData(own) || own.nodes.some((node) => isNeeded(view, node)) ? undefined : { type: 'retire' };
  if (isWantedElsewhere(view, own)) return { type: 'retire' };
  const useless = own.nodes.find(
    (node) => node.isStranded || (node.isLeaving && !node.isVoter && !isNeeded(view, node)),
  );
  if (useless !== undefined) return { type: 'remove', node: useless.name };
  return promotion(view, own) ?? departure(view, own) ?? surplus(view, own) ?? invitation(view, own);
}

/**
 * Whether a step must be due for a while first. A node that is taken away must have learned why, and the view must be
 * fresh. With zones, that also goes for the guests of a new group: others may have begun at the same time.
 */
export function mustSettle(view: View, own: GroupView, { type }: Step): boolean {
  return type === 'invite' ? hasZones(view) && !hasData(own) && own.nodes.length === 1 : type !== 'promote';
}

/** Whether the node of a new group is to join anew, in the place of one that was not yet known to be down. */
function isWantedElsewhere(view: View, own: GroupView): boolean {
  const others = view.groups.filter((group) => group !== own);
  const isUnused = !hasData(own) && own.nodes.length === 1 && !others.some((group) => lists(group, own.leader));
  if (!isUnused || view.awaitsNode || hasSpareNodes(view)) return false;
  const wanting = groupToJoin(view, own.leader);
  return wanting !== undefined && staying(wanting).some(isDownResident);
}

/** Whether a group that is down can have no keys: it owns no bins, and no group may have handed it some. */
export function mayAbandon({ groups }: View, group: GroupView): boolean {
  return (
    group.bins.length === 0 && groups.every(({ bins, report }) => bins.length === 0 || report?.isExporting === false)
  );
}

/** A resident is the last member of its node to go, because it has the ports and the map for the guests. */
function isNeeded({ groups }: View, node: NodeView): boolean {
  const isGuestOf = (group: GroupView): boolean =>
    lists({ ...group, nodes: group.nodes.filter(isGuest) }, node.name) && (hasData(group) || !isOrphan(group));
  return node.isConnected && !isGuest(node) && groups.some(isGuestOf);
}

/** Without data, learners wait until their group is full, so that the death of one does not cost it its quorum. */
function promotion({ replicas, isOneGroup }: View, group: GroupView): Step | undefined {
  const nodes = staying(group);
  const working = nodes.filter(({ isWorking }) => isWorking);
  const voters = nodes.filter(({ isVoter }) => isVoter).length;
  if (!hasData(group) && working.length < replicas && voters !== 0) return undefined;
  // A guest beyond `replicas` has come to replace another member.
  const learner = working.find((node) => !node.isVoter && (isOneGroup || voters < replicas || isGuest(node)));
  return learner && { type: 'promote', node: learner.name };
}

/** With data, a voter goes only when `replicas` others work. Silent ones go first, and the leader hands over. */
function departure(view: View, group: GroupView): Step | undefined {
  const leaving = group.nodes.filter((node) => node.isLeaving && !isNeeded(view, node));
  if (leaving.length === 0 || (hasData(group) && !isComplete(view, group))) return undefined;
  const follower = leaving.find(({ isWorking }) => !isWorking) ?? leaving.find(({ name }) => name !== group.leader);
  if (follower !== undefined) return { type: 'remove', node: follower.name };
  const [successor] = workingVoters(staying(group)).sort(
    (a, b) => Number(isGuest(a)) - Number(isGuest(b)) || a.lag - b.lag,
  );
  return successor && { type: 'transfer', node: successor.name };
}

function surplus(view: View, group: GroupView): Step | undefined {
  const { isAutomatic, isOneGroup, replicas } = view;
  if (isOneGroup) return undefined;
  const nodes = staying(group);
  const followers = nodes.filter(({ name }) => name !== group.leader);
  const hasEnough = ({ isVoter, isWorking }: NodeView): boolean =>
    workingVoters(nodes).length - Number(isVoter && isWorking) >= replicas;
  const hasHeir = workingVoters(stayingResidents(group)).length !== 0;
  const replaced = followers.find((node) => hasHeir && isDownResident(node) && hasEnough(node));
  if (replaced !== undefined) return { type: 'remove', node: replaced.name };
  // A resident must have caught up, because it learns from the log where to find the other groups.
  const mayGo = (node: NodeView): boolean =>
    node.isWorking && node.lag < CAUGHT_UP_LAG && (hasEnough(node) || (!hasData(group) && isCrowded(view, group)));
  const hasSeveral = isAutomatic && stayingResidents(group).length > 1;
  const residents = followers.filter((node) => hasSeveral && !isGuest(node) && mayGo(node));
  const resident = residents.findLast((node) => sharesZone(view, group, node)) ?? residents.at(-1);
  const guests = followers.filter((node) => isGuest(node) && node.isVoter && hasEnough(node));
  const sharing = guests.filter((node) => sharesZone(view, group, node));
  const misplacement = (node: NodeView): number => seatingOf(view).misplacement(node);
  const [spare] = (sharing.length === 0 ? guests : sharing).toSorted((a, b) => misplacement(b) - misplacement(a));
  const guest = guests.find(({ isWorking }) => !isWorking) ?? spare;
  const extra = isCrowded(view, group) ? resident : (guest ?? resident);
  return extra && { type: 'remove', node: extra.name };
}

function invitation(view: View, { id }: GroupView): Step | undefined {
  const host = seatingOf(view).invitations.get(id);
  return host && { type: 'invite', node: host.name, address: guestAddress(host.peerAddress, id) };
}
