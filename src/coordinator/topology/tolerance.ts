/** How many further nodes may fail before the cluster stops serving some keys until they return. */
import type { Environment } from '../../acceptor/environment.js';
import { majorityOf } from '../../base/majority.js';
import { workingVoters } from '../partition/plan/view.js';
import type { ClusterParts } from './parts.js';

const CHECK_MS = 2000;
/** The checks in a row that must find none: after there were some, and in a cluster that may still be starting. */
const CHECKS_AFTER_FALL = 2;
const CHECKS_AFTER_START = 30;

type Parts = Pick<ClusterParts, 'groups' | 'cluster'>;

export function toleratedFailures({ groups, cluster: { status } }: Parts): number {
  // Without disks, a lost group is replaced, so only the roster counts.
  if (groups.standing.keeper !== undefined) return groups.standing.keeper.toleratedFailures;
  if (status === undefined) return 0;
  const { id, peers, quorum } = status;
  const needed = Math.max(quorum.write, quorum.election);
  const spare = groups.view()?.groups.flatMap(({ id: group, bins, nodes }) => {
    const least = group === groups.state?.id ? needed : majorityOf(nodes.filter(({ isVoter }) => isVoter).length);
    return bins.length === 0 ? [] : workingVoters(nodes).length - least;
  }) ?? [peers.filter((peer) => peer.isVoter && (peer.isConnected || peer.id === id)).length - needed];
  return spare.length === 0 ? 0 : Math.max(Math.min(...spare), 0);
}

/**
 * Whether some keys are served now, but would not be without this node, and a missing node could change that. Fewer than three
 * nodes never have one to spare. Of the nodes without disks that are told to stop, the first by name goes first.
 */
export function isIndispensable({ groups, cluster: { status } }: Parts): boolean {
  const { standing, membership, map } = groups;
  if (status === undefined || membership.hasLeft) return false;
  const { keeper } = standing;
  if (keeper === undefined) return isLastOfQuorum(groups, status, [], (members) => members);
  const { roster, hasLease } = keeper.incarnation;
  const { names, areAll } = keeper.waitingToStop;
  if (roster === undefined || !hasLease || roster.size < 3 || areAll) return false;
  const ahead = names.filter((name) => name < status.id);
  if (keeper.toleratedFailures <= ahead.length) return true;
  // A node without a disk is no member of its groups while it is away.
  return isLastOfQuorum(groups, status, ahead, () => Math.min(map?.replicas ?? 0, roster.size));
}

/** `sizeOf` gives the number of nodes that a group with so many members is meant to have. */
function isLastOfQuorum(
  groups: Parts['groups'],
  { id, peers, quorum }: NonNullable<Parts['cluster']['status']>,
  leaving: readonly string[],
  sizeOf: (members: number) => number,
): boolean {
  const needed = Math.max(quorum.write, quorum.election);
  const isLast = (voters: readonly string[], least: number, size: number): boolean => {
    const working = voters.filter((name) => !leaving.includes(name));
    return size >= 3 && working.length < size && working.length === least && working.includes(id);
  };
  const view = groups.view();
  if (view === undefined) {
    const connected = peers.flatMap((peer) => (peer.isVoter && peer.isConnected ? peer.id : []));
    return isLast(connected, needed, sizeOf(peers.length));
  }
  return view.groups.some(({ id: group, bins, nodes }) => {
    const least = group === groups.state?.id ? needed : majorityOf(nodes.filter(({ isVoter }) => isVoter).length);
    const working = workingVoters(nodes).map(({ name }) => name);
    return bins.length !== 0 && isLast(working, least, sizeOf(nodes.length));
  });
}

/** Returns a check to call periodically. It is silent for a cluster that is not meant to survive a failure. */
export function watchTolerance(parts: Parts & Environment): () => void {
  const { groups, cluster, log, elapsed } = parts;
  let dueAt = 0;
  let checksLeft = CHECKS_AFTER_START;
  return () => {
    if (!cluster.isEnabled || elapsed() < dueAt || groups.membership.hasLeft || groups.membership.isStopping) return;
    dueAt = elapsed() + CHECK_MS;
    const size = groups.standing.incarnation?.roster?.size ?? groups.map?.replicas ?? cluster.status?.peers.length ?? 0;
    if (toleratedFailures(parts) !== 0) {
      if (checksLeft <= 0) log.notice('The cluster survives the failure of a node again');
      checksLeft = CHECKS_AFTER_FALL;
    } else if (size > 1 && --checksLeft === 0) {
      log.warning('The cluster survives no further failure of a node', {
        action: "stop no other node. Start the missing ones, or remove those that are gone for good, also from 'join'",
      });
    }
  };
}
