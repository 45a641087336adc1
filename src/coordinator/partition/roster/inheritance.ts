/**
 * Gives the bins of lost groups to the roster's heir, without their keys. This runs on the heir's leader.
 *
 * A lost group may have been in the middle of a move. So first every other group logs a *fence*, which ends its moves
 * from and to the lost ones. Their maps then show for good which bins are still the lost groups'.
 */
import { binsOf, type ClusterMap, findGroup, type GroupId, liveGroups } from '../protocol/map.js';
import type { GroupLog } from '../protocol/ports.js';
import type { GroupState } from '../protocol/state.js';
import type { Roster } from './roster.js';

/** An inherited claim outranks all that the lost groups may have made among themselves, also as earlier heirs. */
const EPOCHS_PER_ROSTER = 1_000_000;

export interface InheritancePorts {
  readonly log: GroupLog;
  /** The newest map that this node has heard of. */
  readonly map: () => ClusterMap;
  /** Has another group log a fence, and hears its map from after that. */
  readonly fence: (group: GroupId, lost: readonly GroupId[]) => Promise<void>;
  readonly knowsAllGroups: (map: ClusterMap) => boolean;
  /** Deletes the keys that an earlier move has left in bins which this group does not own. */
  readonly purge: (bins: readonly number[]) => Promise<void>;
}

/** The lost groups that the map still has, or that own bins. */
export function unsettledGroups({ lost }: Roster, map: ClusterMap): GroupId[] {
  return lost.filter((id) => findGroup(map, id)?.isRetired === false || binsOf(map, id).length !== 0);
}

/** The lost groups must be known to serve nothing. Resolves to the number of bins. After a failure, call it again. */
export async function inherit(ports: InheritancePorts, roster: Roster): Promise<number> {
  const { log, map, fence, knowsAllGroups, purge } = ports;
  const own = (log.state as GroupState).id;
  const lost = unsettledGroups(roster, map());
  await log.propose({ type: 'fence', lost });
  const fenced = new Set([own, ...roster.lost]);
  for (;;) {
    const others = liveGroups(map()).flatMap(({ id }) => (fenced.has(id) ? [] : id));
    if (others.length === 0) break;
    await Promise.all(others.map((group) => fence(group, lost)));
    for (const group of others) fenced.add(group);
  }
  const known = map();
  if (!knowsAllGroups(known)) throw new Error('a node is in a group that has not been heard of');
  await log.propose({ type: 'learn', map: known });
  const bins = lost.flatMap((group) => binsOf((log.state as GroupState).map, group));
  await purge(bins);
  await log.propose({ type: 'inherit', lost, bins, epoch: roster.number * EPOCHS_PER_ROSTER });
  return bins.length;
}
