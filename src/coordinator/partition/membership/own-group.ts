/** What the membership's parts need of this node (partition/groups.ts). */

import type { Environment } from '../../../acceptor/environment.js';
import type { Lifecycle } from '../../../acceptor/lifecycle.js';
import type { Gossip } from '../gossip.js';
import type { Links } from '../links/links.js';
import type { Moves } from '../moves.js';
import type { Transits } from '../plan/transits.js';
import { type View, viewOf } from '../plan/view.js';
import type { CopyLimits } from '../protocol/copy.js';
import type { GroupId } from '../protocol/map.js';
import type { GroupReplica, ReplicaParts } from '../replica.js';
import type { Incarnation } from '../roster/incarnation.js';

export interface OwnGroup extends GroupReplica {
  readonly links: Links;
  readonly gossip: Gossip;
  readonly moves: Moves;
  readonly transits: Transits;
  readonly seniority: { readonly foundedAt: number };
  readonly standing: { readonly incarnation: Incarnation | undefined };
  readonly leads: boolean;
  move(to: GroupId, bins: readonly number[], limits?: CopyLimits): Promise<number>;
}

export type MembershipParts = Environment & ReplicaParts & Pick<Lifecycle, 'isStopping'>;

/** Throws unless the cluster is partitioned. */
export function currentView({ config, elapsed }: Environment, { map, gossip, transits }: OwnGroup): View {
  if (map === undefined) throw new Error('this cluster is not partitioned');
  const { clusterBalance, replaceAfter } = config.current;
  const reportOf = (group: GroupId) => gossip.reportOf(group);
  const awaitsNode = clusterBalance && transits.note(map, elapsed(), (group) => reportOf(group) !== undefined);
  return viewOf(map, reportOf, { isAutomatic: clusterBalance, awaitsNode, replaceAfterMs: replaceAfter * 1000 });
}

/** Whether the map shows the group's members as they are. A leader changes them only then. */
export function isDescribed({ replication }: ReplicaParts, { state }: OwnGroup): boolean {
  const { peers = [], id } = replication()?.status ?? {};
  const group = state?.map.groups.find((one) => one.id === state.id);
  if (group === undefined || group.leader !== id || group.nodes.length !== peers.length) return false;
  return group.nodes.every(({ name, isVoter }, i) => peers[i]?.id === name && peers[i].isVoter === isVoter);
}
