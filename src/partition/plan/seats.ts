/** Which groups lack nodes, and where those come from. */
import { type GroupView, hasData, isComplete, staying, upGroups, type View, workingVoters } from './view.js';

/** The groups with data that have too few nodes, the emptiest first. */
function shortGroups(view: View): GroupView[] {
  const isShort = (group: GroupView): boolean => hasData(group) && staying(group).length < view.replicas;
  return upGroups(view)
    .filter(isShort)
    .sort((a, b) => staying(a).length - staying(b).length);
}

/** Those that the cluster repairs by itself. */
function groupsToRepair(view: View): GroupView[] {
  return shortGroups(view).filter(({ nodes }) => view.isAutomatic || nodes.some(({ isLeaving }) => isLeaving));
}

/** The groups without data, the fullest first. */
function spareGroups(view: View): GroupView[] {
  return upGroups(view)
    .filter((group) => !hasData(group) && staying(group).some(({ isConnected }) => isConnected))
    .sort((a, b) => staying(b).length - staying(a).length);
}

/** The spares that could take a seat in a group with data. With one replica, each node is a group and stays one. */
export function spareCount(view: View): number {
  if (view.replicas === 1) return 0;
  return spareGroups(view).flatMap((group) => staying(group).filter(({ isConnected }) => isConnected)).length;
}

/** The seats that spares are to take. */
export function openSeats(view: View): number {
  return groupsToRepair(view).reduce((sum, group) => sum + view.replicas - staying(group).length, 0);
}

/** The group that a new node joins. Undefined: it begins another. */
export function groupToJoin(view: View): GroupView | undefined {
  if (view.replicas === 1) return undefined;
  return shortGroups(view)[0] ?? spareGroups(view).find((group) => staying(group).length < view.replicas);
}

/** The group of spares that is to give up a node, which then joins `groupToJoin`. */
export function donorOf(view: View): GroupView | undefined {
  if (view.replicas === 1) return undefined;
  const spares = spareGroups(view);
  if (openSeats(view) !== 0) return spares.at(-1);
  const incomplete = spares.filter((group) => staying(group).length < view.replicas);
  return view.isAutomatic && incomplete.length > 1 ? incomplete.at(-1) : undefined;
}

export interface Evacuation {
  /** The groups that give away all their bins unless spares complete them. */
  readonly sources: readonly GroupView[];
  readonly targets: readonly GroupView[];
}

export function evacuationOf(view: View): Evacuation {
  const sources = groupsToRepair(view);
  const targets = upGroups(view).filter((group) => isComplete(view, group));
  if (targets.length !== 0 || view.replicas === 1) return { sources, targets };
  // Every group loses a node. One takes the others' bins, and then their remaining nodes.
  const keeper = sources.findLast(({ nodes }) => workingVoters(nodes).length >= view.replicas);
  return keeper === undefined || sources.flatMap(staying).length < view.replicas
    ? { sources, targets }
    : { sources: sources.filter((group) => group !== keeper), targets: [keeper] };
}
