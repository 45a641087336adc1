/** What a group's leader does next about its members. Each leader decides for its own group, from the same view. */
import { donorOf } from './seats.js';
import { type GroupView, hasData, isComplete, type NodeView, staying, type View, workingVoters } from './view.js';

/** A node that lags by more entries is still catching up. */
const CAUGHT_UP_LAG = 1000;

export type Step =
  /** `release` removes a spare so that it joins another group. */
  { readonly type: 'remove' | 'release' | 'promote' | 'transfer'; readonly node: string } | { readonly type: 'retire' };

/** No step ends another group: a silent one may just be cut off, and could be accepting bins. */
export function nextStep(view: View, own: GroupView): Step | undefined {
  return hasData(own) ? stepWithData(view, own) : stepOfSpares(view, own);
}

/** Whether a group that is down can have no keys: it owns no bins, and no group may have handed it some. */
export function mayAbandon({ groups }: View, group: GroupView): boolean {
  return (
    group.bins.length === 0 && groups.every(({ bins, report }) => bins.length === 0 || report?.isExporting === false)
  );
}

/** A voter goes only when `replicas` others work, so no key has fewer copies meanwhile. */
function stepWithData(view: View, group: GroupView): Step | undefined {
  const learner = group.nodes.find(({ isVoter, isLeaving }) => !isVoter && isLeaving);
  if (learner !== undefined) return { type: 'remove', node: learner.name };
  if (!isComplete(view, group)) return promotion(view, group);
  const leaving = group.nodes.filter(({ isLeaving }) => isLeaving);
  return leaving.length === 0 ? surplus(view, group) : removal(group, leaving);
}

/** Spares stay learners until their group is full, so that the death of one does not cost the group its quorum. */
function stepOfSpares(view: View, group: GroupView): Step | undefined {
  const { nodes, leader } = group;
  const leaving = nodes.filter(({ isLeaving }) => isLeaving);
  const isDonor = donorOf(view) === group;
  if (leaving.length === 0 && !isDonor) {
    if (isComplete(view, group)) return surplus(view, group);
    return nodes.filter(({ isConnected }) => isConnected).length >= view.replicas ? promotion(view, group) : undefined;
  }
  if (!staying(group).some(({ isConnected }) => isConnected)) return { type: 'retire' };
  // Without a working node, the silent ones might be the majority.
  const silent = nodes.find(({ isConnected }) => !isConnected);
  if (silent !== undefined) return { type: 'remove', node: silent.name };
  if (leaving.length !== 0) return removal(group, leaving) ?? promotion(view, group);
  const follower = nodes.findLast(({ name }) => name !== leader);
  return follower === undefined ? { type: 'retire' } : { type: 'release', node: follower.name };
}

function promotion({ replicas }: View, group: GroupView): Step | undefined {
  const nodes = staying(group);
  const learner = nodes.find(({ isVoter, isConnected }) => !isVoter && isConnected);
  const voters = nodes.filter(({ isVoter }) => isVoter).length;
  return learner === undefined || voters >= replicas ? undefined : { type: 'promote', node: learner.name };
}

/** Removes one of `leaving`: silent ones first, and the leader after it has handed over. */
function removal(group: GroupView, leaving: readonly NodeView[]): Step | undefined {
  const follower = leaving.find(({ isConnected }) => !isConnected) ?? leaving.find(({ name }) => name !== group.leader);
  if (follower !== undefined) return { type: 'remove', node: follower.name };
  const [successor] = workingVoters(staying(group)).sort((a, b) => a.lag - b.lag);
  return successor && { type: 'transfer', node: successor.name };
}

/** The node must have caught up, because it learns from the log where to find the other groups. */
function surplus({ replicas, isAutomatic }: View, { nodes, leader }: GroupView): Step | undefined {
  const extra = nodes.findLast(
    ({ name, isVoter, isConnected, lag }) =>
      name !== leader && isConnected && lag < CAUGHT_UP_LAG && (!isVoter || workingVoters(nodes).length > replicas),
  );
  return isAutomatic && extra !== undefined ? { type: 'remove', node: extra.name } : undefined;
}
