/** Where bins go when the cluster shrinks, and whether it can do without a node. */
import { humanBytes } from '../../../base/human-bytes.js';
import { type GroupId, residentsOf } from '../protocol/map.js';
import { emptyingMove, FILL_LIMIT, type Move } from './choose.js';
import { allowsGuests, fitsZones, hasRoom, hostsOf } from './hosts.js';
import { combined, type Holder, holderOf, Scales } from './scales.js';
import {
  type GroupView,
  hasData,
  isComplete,
  isOrphan,
  lists,
  neededNodes,
  nodeCount,
  staying,
  stayingResidents,
  upGroups,
  type View,
} from './view.js';
import { hasEnoughZones, layoutOf, type Zoned } from './zones.js';

/** Keys are gathered only up to this part of `maxmemory`, because the nodes have the keys of a move twice. */
const GATHER_FILL = 0.75;

export interface Evacuation {
  readonly sources: readonly GroupView[];
  readonly targets: readonly GroupView[];
}

/** A target may still list a node that leaves: its replacement may need the memory that the orphan gives up. */
export function evacuationOf(view: View): Evacuation {
  const groups = nodeCount(view) < view.replicas ? [] : upGroups(view);
  const isFit = ({ nodes }: GroupView): boolean =>
    nodes.filter(({ isVoter, isWorking, isLeaving }) => isVoter && (isWorking || isLeaving)).length >= view.replicas;
  return {
    sources: groups.filter((group) => isOrphan(group) && hasData(group)),
    targets: groups.filter((group) => !isOrphan(group) && isFit(group)),
  };
}

/**
 * With no more nodes than copies, every node has all keys anyway. They then go to the group that has the most bins, so
 * that clients may mix them again. Undefined if there is nothing to gather, or no memory for it.
 */
export function gatheringOf(view: View): Evacuation | undefined {
  const [target, ...sources] = view.groups.filter(hasData).sort((a, b) => b.bins.length - a.bins.length);
  if (target === undefined || sources.length === 0 || !view.isAutomatic || nodeCount(view) > view.replicas)
    return undefined;
  const bytes = sources.reduce((sum, group) => sum + group.bytes, target.bytes);
  const fits = bytes <= GATHER_FILL * (target.report?.maxBytes || Number.POSITIVE_INFINITY);
  return fits && [target, ...sources].every((group) => isComplete(view, group))
    ? { sources, targets: [target] }
    : undefined;
}

/**
 * The next move of a group whose node stops. It waits for no measurement and no room, and prefers a target that is free.
 * Each target gets all its bins in one move, because the cold keys of a first would leave no room for the hot keys of a
 * second. So those that are `served` get more only if no other is left.
 */
export function partingMove(source: GroupView, candidates: readonly GroupView[], served: ReadonlySet<GroupId>): Move {
  const unserved = candidates.filter(({ id }) => !served.has(id));
  const targets = unserved.length === 0 ? candidates : unserved;
  const reported = [source, ...targets].flatMap(({ report }) => report?.bins ?? []);
  const loads = new Map(reported.map((load) => [load.bin, load]));
  const [from, takers] = [holderOf(source, true), targets.map((group) => holderOf(group, false))];
  const scales = new Scales([from, ...takers], (bin) => loads.get(bin) ?? { bin, keys: 0, bytes: 0, requests: 0 });
  const isBusy = ({ id }: Holder): number =>
    Number(targets.some((group) => group.id === id && group.report?.isImporting));
  const [to] = takers.sort(
    (a, b) => isBusy(a) - isBusy(b) || combined(scales.excessOf(a)) - combined(scales.excessOf(b)),
  );
  const unlimited = { targetBytes: Number.POSITIVE_INFINITY, moveBytes: Number.POSITIVE_INFINITY };
  return emptyingMove(scales, from, to as Holder, unlimited) as Move;
}

/** REPLACE: a new node will come, so others need no room. FORCE: a zone may be left with a majority. */
export type DrainMode = 'REPLACE' | 'FORCE' | undefined;

/** Returns why the node can't be drained now, if so. */
export function drainRefusal(view: View, name: string, mode?: DrainMode): string | undefined {
  const position = view.groups.findIndex((group) => residentsOf(group).some((node) => node.name === name));
  if (position < 0) return `there is no node ${name}`;
  const leaderless = view.groups.find((group) => lists(group, name) && group.report === undefined);
  if (leaderless !== undefined) return `group ${leaderless.id} of node ${name} has no leader`;
  if (mode === 'REPLACE') return undefined;
  const groups = view.groups.map((group) => ({
    ...group,
    nodes: group.nodes.map((node) => (node.name === name ? { ...node, isLeaving: true } : node)),
  }));
  const left = groups.flatMap(stayingResidents);
  const after = { ...view, ...layoutOf(view.replicas, left), groups };
  const needed = neededNodes(after);
  if (left.filter(({ isWorking }) => isWorking).length < needed)
    return `too few nodes would be left: each key needs ${needed === 1 ? 'a node' : `${needed} nodes`} in working order. To wait for a new node that takes its place, add --replace`;
  const survivesZone = (nodes: readonly Zoned[]): boolean =>
    hasEnoughZones(view.isOneGroup ? nodes.length : view.replicas, nodes);
  if (mode !== 'FORCE' && survivesZone(view.groups.flatMap(stayingResidents)) && !survivesZone(left))
    return 'too few zones would be left: the loss of one would stop keys. Start a new node in its zone first, or add --force';
  const isShort = (group: GroupView): boolean => hasData(group) && staying(group).length < view.replicas;
  const home = groups[position] as GroupView;
  if (!groups.some(isShort) && !(isOrphan(home) && hasData(home))) return undefined;
  if (view.replicas > 1 && !allowsGuests(view)) return 'no other node can take its place until all groups answer';
  return isOrphan(home) ? whyNoEvacuation(after) : whyNoGuest(after, home);
}

function whyNoEvacuation(view: View): string | undefined {
  const groups = upGroups(view);
  const bytes = groups.filter(isOrphan).reduce((sum, group) => sum + group.bytes, 0);
  const room = groups.filter((group) => !isOrphan(group)).reduce((sum, group) => sum + roomOf(group), 0);
  return bytes <= room
    ? undefined
    : `too little memory would be left: ${humanBytes(bytes)} must move, and the other groups have room for ${humanBytes(room)}`;
}

function whyNoGuest(view: View, home: GroupView): string | undefined {
  const isHelped = hostsOf(view).some(
    (host) => !lists(home, host.name) && hasRoom(host, home) && fitsZones(view, host, staying(home)),
  );
  return isHelped || staying(home).length >= view.replicas
    ? undefined
    : `too little memory would be left: no other node has room for the ${humanBytes(home.bytes)} of group ${home.id}`;
}

export function roomOf({ bytes, maxBytes, report }: GroupView): number {
  if (report?.evicts === true) return Number.POSITIVE_INFINITY;
  return Math.max(0, Math.floor(FILL_LIMIT * (maxBytes || Number.POSITIVE_INFINITY)) - bytes);
}
