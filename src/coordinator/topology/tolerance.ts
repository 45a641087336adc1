/** How many further nodes may fail before the cluster stops serving some keys until they return. */
import type { Environment } from '../../acceptor/environment.js';
import { majorityOf } from '../../base/majority.js';
import type { PeerStatus } from '../../rings/messages/consensus.js';
import { workingVoters } from '../partition/plan/view.js';
import type { ClusterParts } from './parts.js';

const CHECK_MS = 2000;
/** The checks in a row that must find none: after there were some, and in a cluster that may still be starting. */
const CHECKS_AFTER_FALL = 2;
const CHECKS_AFTER_START = 30;

type Parts = Pick<ClusterParts, 'groups' | 'cluster'>;

/** A group with keys: its number of members, the names of its working voters, and how many of those it needs. */
interface Quorum {
  readonly members: number;
  readonly working: readonly string[];
  readonly needed: number;
  /** The members as this node sees them, if it is one. The map and the leaders' reports can be a second older. */
  readonly peers: readonly PeerStatus[];
}

function quorumsOf({ groups, cluster: { status } }: Parts): Quorum[] {
  if (status === undefined) return [];
  const { id, peers, quorum } = status;
  const own = Math.max(quorum.write, quorum.election);
  const view = groups.view();
  if (view === undefined) {
    const working = peers.flatMap((peer) => (peer.isVoter && (peer.isConnected || peer.id === id) ? peer.id : []));
    return [{ members: peers.length, working, needed: own, peers }];
  }
  const guests = groups.guests.list();
  return view.groups
    .filter(({ bins }) => bins.length !== 0)
    .map(({ id: group, nodes }) => ({
      members: nodes.length,
      working: workingVoters(nodes).map(({ name }) => name),
      needed: group === groups.state?.id ? own : majorityOf(nodes.filter(({ isVoter }) => isVoter).length),
      peers: group === groups.state?.id ? peers : (guests.find((guest) => guest.group === group)?.peers ?? []),
    }));
}

export function toleratedFailures(parts: Parts): number {
  const { keeper } = parts.groups.standing;
  // Without disks, a lost group is replaced, so only the roster counts.
  if (keeper !== undefined) return keeper.toleratedFailures;
  const spare = quorumsOf(parts).map(({ working, needed }) => working.length - needed);
  return spare.length === 0 ? 0 : Math.max(Math.min(...spare), 0);
}

/**
 * Whether some keys are served now, but would not be without this node, and a missing node could change that. Fewer than three
 * nodes never have one to spare. Of the nodes without disks that are told to stop, the first by name goes first.
 */
export function isIndispensable(parts: Parts): boolean {
  const { standing, membership, map } = parts.groups;
  const id = parts.cluster.status?.id;
  if (id === undefined || membership.hasLeft) return false;
  const { keeper } = standing;
  if (keeper === undefined) return quorumsOf(parts).some((quorum) => isLastOf(quorum, id));
  const { roster, hasLease } = keeper.incarnation;
  const { names, areAll } = keeper.waitingToStop;
  if (roster === undefined || !hasLease || roster.size < 3 || areAll) return false;
  const ahead = names.filter((name) => name < id);
  if (keeper.toleratedFailures <= ahead.length) return true;
  // A node without a disk is no member of its groups while it is away.
  const members = Math.min(map?.replicas ?? 0, roster.size);
  return quorumsOf(parts).some((quorum) =>
    isLastOf({ ...quorum, members, working: quorum.working.filter((name) => !ahead.includes(name)) }, id),
  );
}

/** Whether the group may lack a member, and lose its quorum without this one. Any doubt is a reason to stay. */
function isLastOf({ members, working, needed, peers }: Quorum, id: string): boolean {
  const confirmed = peers
    .filter((peer) => working.includes(peer.id) && peer.isVoter && peer.isConnected && !peer.mayBeBlank)
    .map((peer) => peer.id);
  const hasQuorum = working.length >= needed;
  return (
    members >= 3 && hasQuorum && confirmed.length < members && confirmed.length <= needed && confirmed.includes(id)
  );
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
