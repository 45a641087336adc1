/** Role transitions (figure 3.3). */
import { assert } from '../../base/assert.js';
import { type Core, newLeadership } from './core.js';
import { ENTRY_EMPTY, type NodeId } from './entry.js';
import { appendOwn } from './propose.js';
import { refuseRead } from './read.js';

/** `leader` is '' when it is not known. */
export function becomeFollower(core: Core, term: number, leader: NodeId | ''): void {
  assert(term >= core.term, `term ${term} is not before ${core.term}`);
  const wasLeader = core.role === 'leader';
  core.holding.drop();
  if (term > core.term) {
    core.term = term;
    core.clearVote();
  }
  if (wasLeader) leaveLeadership(core);
  if (leader !== core.leader) for (const request of core.asked.clear()) core.reads.push({ request, index: -1 });
  core.role = 'follower';
  core.leader = leader;
  core.selfVote = 'none';
}

function leaveLeadership(core: Core): void {
  const pending = core.leadership?.reads.clear() ?? [];
  const leased = core.rules.successorWaits(core.leadership?.grants.ticksLeft(core.tick) ?? 0);
  core.leadership = undefined;
  for (const read of pending) refuseRead(core, read);
  core.electionElapsed = 0;
  core.drawTimeout();
  // A former leader is bound only by the read leases that it has granted.
  core.leaderElapsed = core.options.electionTicks - leased;
}

/** Starts a pre-vote, which changes no persistent state (section 9.6). */
export function becomePreCandidate(core: Core): void {
  beginCampaign(core);
  core.role = 'pre-candidate';
}

export function becomeCandidate(core: Core): void {
  beginCampaign(core);
  core.role = 'candidate';
  core.term++;
  core.votedFor = core.id;
  core.selfVote = 'due';
}

function beginCampaign(core: Core): void {
  assert(core.role !== 'leader', 'a leader does not campaign');
  for (const request of core.asked.clear()) core.reads.push({ request, index: -1 });
  core.holding.drop();
  core.leader = '';
  core.votes = new Map();
  core.electionElapsed = 0;
  core.drawTimeout();
}

/** Appends a no-op first: committing it also commits all entries of earlier terms (section 3.6.2). */
export function becomeLeader(core: Core): void {
  assert(core.role === 'candidate', 'only a candidate becomes leader');
  core.role = 'leader';
  core.leader = core.id;
  core.leadership = newLeadership(core);
  appendOwn(core, ENTRY_EMPTY, [new Uint8Array(0)]);
}
