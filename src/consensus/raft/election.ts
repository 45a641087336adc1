/** Elections: campaigning and voting (sections 3.4, 3.6.1, 4.2.3, 9.6). */
import type { Core } from './core.js';
import type { NodeId } from './entry.js';
import { votersOf } from './membership.js';
import type { Message, PreVote, PreVoteReply, Vote, VoteReply } from './message.js';
import { type Outcome, tallyJoint } from './quorum.js';
import { lacksLostEntries } from './readmission.js';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './role.js';
import { standIn } from './stand-in.js';

/** Starts with a pre-vote, so that a node that cannot win does not disrupt the group. */
export function campaign(core: Core): void {
  if (!core.isPromotable || core.role === 'leader') return;
  becomePreCandidate(core);
  const { lastIndex, lastTerm } = core.log;
  sendToVoters(core, core.messages, { type: 'pre-vote', term: core.term + 1, lastIndex, lastTerm });
  countVote(core, core.id, true);
}

/**
 * Vote requests are sent only once the node's own vote is durable. Otherwise it could lose that state in a crash,
 * campaign again in the same term with a shorter log, and be elected by replies to its earlier requests.
 */
export function startElection(core: Core, isTransfer: boolean): void {
  becomeCandidate(core);
  const { lastIndex, lastTerm } = core.log;
  sendToVoters(core, core.durable, { type: 'vote', term: core.term, lastIndex, lastTerm, isTransfer });
}

type Request = Omit<PreVote, 'from' | 'to'> | Omit<Vote, 'from' | 'to'>;

function sendToVoters(core: Core, outbox: Message[], request: Request): void {
  const from = core.id;
  for (const to of votersOf(core.history.latest)) if (to !== from) outbox.push({ ...request, from, to });
}

/** The node's own vote counts once it is durable. */
export function maybeCountSelfVote(core: Core, sequence: number): void {
  if (typeof core.selfVote !== 'number' || sequence < core.selfVote) return;
  core.selfVote = 'none';
  if (core.role === 'candidate') countVote(core, core.id, true);
}

function countVote(core: Core, voter: NodeId, granted: boolean): void {
  if (!core.votes.has(voter)) core.votes.set(voter, granted);
  const outcome: Outcome = tallyJoint(core.history.latest, core.votes, core.rules.electionQuorum);
  if (outcome === 'lost') becomeFollower(core, core.term, '');
  if (outcome !== 'won') return;
  if (core.role === 'pre-candidate') startElection(core, false);
  else becomeLeader(core);
  if (core.isHalted && core.leadership !== undefined) standIn(core, core.leadership);
}

/** Whether this node is still bound by its promise to support no other candidate (sections 4.2.3, 6.4.1). */
export function isLeaderProtected(core: Core): boolean {
  return core.role === 'leader' || core.leaderElapsed < core.options.electionTicks;
}

/** Requires message.term >= core.term. */
export function handlePreVote(core: Core, message: PreVote): void {
  const granted = message.term > core.term && isUpToDate(core, message);
  if (core.isHalted && !isUpToDate(core, message) && core.history.latest.voters.includes(message.from))
    core.heir = message.from;
  const term = granted ? message.term : core.term;
  core.messages.push({ type: 'pre-vote-reply', from: core.id, to: message.from, term, granted });
  if (!granted && message.term > core.term && core.leader !== '') hastenCampaign(core);
}

/**
 * The leader is silent, and the first node to notice lacks entries, as a spare follower does. Of three voters only this
 * one can win, so it campaigns at its next tick. More voters keep some of their random distance.
 */
function hastenCampaign(core: Core): void {
  const left = Math.max(0, core.electionTimeout - core.electionElapsed);
  core.electionElapsed += Math.ceil(left * Math.min(1, 3 / core.history.latest.voters.length));
}

/** Requires message.term === core.term. */
export function handleVote(core: Core, message: Vote): void {
  const { id: from, term } = core;
  // A reply may have raised the term while the promise to the last leader still holds.
  const isBound = isLeaderProtected(core) && !message.isTransfer;
  const isFree = (core.leader === '' && !isBound) || core.votedFor === message.from;
  const granted = isFree && core.rules.mayVote(core.votedFor, message.from) && isUpToDate(core, message);
  if (granted) {
    core.electionElapsed = 0;
    core.votedFor = message.from;
  }
  const reply: VoteReply = { type: 'vote-reply', from, to: message.from, term, granted };
  (granted ? core.durable : core.messages).push(reply);
}

function isUpToDate(core: Core, { lastTerm, lastIndex }: PreVote | Vote): boolean {
  return !lacksLostEntries(core) && core.rules.isUpToDate(lastTerm, lastIndex, core.log.lastTerm, core.log.lastIndex);
}

/** A grant carries the term that the campaign would start. A refusal carries this node's term. */
export function handlePreVoteReply(core: Core, { from, term, granted }: PreVoteReply): void {
  if (core.role !== 'pre-candidate' || term !== (granted ? core.term + 1 : core.term)) return;
  countVote(core, from, granted);
}

/** The reply must be of the current term. */
export function handleVoteReply(core: Core, { from, granted }: VoteReply): void {
  if (core.role === 'candidate') countVote(core, from, granted);
}
