/** The leader's side of membership changes (chapter 4). */

import { isNodeId } from '../../base/node-id.js';
import {
  REFUSED_BAD_CHANGE,
  REFUSED_CHANGE_PENDING,
  REFUSED_NOT_CAUGHT_UP,
  REFUSED_NOT_LEADER,
  REFUSED_TRANSFERRING,
} from './codes.js';
import type { Core, Leadership } from './core.js';
import { campaign } from './election.js';
import { ENTRY_MEMBERSHIP, type Membership, type NodeId } from './entry.js';
import {
  changeMembership,
  changeWriteQuorum,
  isJoint,
  isVoter,
  leaveJoint,
  type MembershipChange,
} from './membership.js';
import { encodeMembership } from './membership-codec.js';
import type { Progress } from './progress.js';
import { appendOwn } from './propose.js';
import { becomeFollower } from './role.js';
import { handOver } from './transfer.js';

/** Returns the index of the entry, or a refusal. */
export function proposeChange(core: Core, changes: readonly MembershipChange[], autoLeave: boolean): number {
  const { leadership, history } = core;
  if (leadership === undefined || !mayChange(core, leadership)) return whyNoChange(core);
  if (changes.some(({ node }) => !isNodeId(node))) return REFUSED_BAD_CHANGE;
  const next = changeMembership(history.latest, changes, autoLeave);
  if (next === undefined) return REFUSED_BAD_CHANGE;
  if (changes.some(({ type, node }) => type === 'promote' && !keepsUp(core, leadership, node))) {
    return REFUSED_NOT_CAUGHT_UP;
  }
  return appendMembership(core, next);
}

/** `size` is the new Membership.writeQuorum. Returns the index of the entry, or a refusal. */
export function proposeWriteQuorum(core: Core, size: number, autoLeave: boolean): number {
  const { leadership, history, rules } = core;
  if (leadership === undefined || !mayChange(core, leadership)) return whyNoChange(core);
  if (!Number.isSafeInteger(size) || size < 0) return REFUSED_BAD_CHANGE;
  const { voters, writeQuorum } = history.latest;
  const joint = changeWriteQuorum(history.latest, size, autoLeave);
  const sizeOf = (chosen: number | undefined) => rules.writeQuorum(voters.length, chosen);
  return appendMembership(core, rules.mayChangeAtOnce(sizeOf(writeQuorum), sizeOf(size)) ? leaveJoint(joint) : joint);
}

function mayChange(core: Core, { transfer }: Leadership): boolean {
  return transfer === undefined && !isJoint(core.history.latest) && isSettled(core);
}

function whyNoChange({ leadership }: Core): number {
  if (leadership === undefined) return REFUSED_NOT_LEADER;
  return leadership.transfer === undefined ? REFUSED_CHANGE_PENDING : REFUSED_TRANSFERRING;
}

/** Leaves a joint configuration that has no autoLeave. Returns the index of the entry, or a refusal. */
export function proposeLeave(core: Core): number {
  const { leadership, history } = core;
  if (leadership === undefined) return REFUSED_NOT_LEADER;
  if (leadership.transfer !== undefined) return REFUSED_TRANSFERRING;
  if (!isJoint(history.latest)) return REFUSED_BAD_CHANGE;
  return isSettled(core) ? appendMembership(core, leaveJoint(history.latest)) : REFUSED_CHANGE_PENDING;
}

/** The membership and an entry of this term are committed, so no earlier leader's change can still surface. */
function isSettled(core: Core): boolean {
  return core.history.latestIndex <= core.log.committed && core.hasCommittedInTerm;
}

function appendMembership(core: Core, membership: Membership): number {
  return appendOwn(core, ENTRY_MEMBERSHIP, [encodeMembership(membership)]);
}

/** Once the joint configuration is committed, the new one can follow. */
export function maybeLeaveJoint(core: Core, { transfer }: Leadership): void {
  const { latest } = core.history;
  if (latest.autoLeave && isJoint(latest) && transfer === undefined && isSettled(core)) {
    appendMembership(core, leaveJoint(latest));
  }
}

/** Nominees that have caught up become voters. */
export function maybePromote(core: Core, leadership: Leadership): void {
  const { latest } = core.history;
  if (latest.nominees === undefined || !mayChange(core, leadership)) return;
  const ready = latest.nominees.filter((node) => keepsUp(core, leadership, node));
  const changes = ready.map((node) => ({ type: 'promote', node }) as const);
  const next = changeMembership(latest, changes, true);
  if (next === undefined) return;
  for (const node of ready) (leadership.peers.all.get(node) as Progress).promotedTick = core.tick;
  appendMembership(core, next);
}

function keepsUp({ tick, options }: Core, { peers }: Leadership, node: NodeId): boolean {
  return peers.all.get(node)?.keepsUp(tick, options.electionTicks) === true;
}

/** Terms that takeOver() skips, because the lost voters may have reached terms that this node never saw. */
const TERMS_SKIPPED = 1000;

/**
 * Disaster recovery, outside Raft: an operator has declared the quorum lost for good. Appends a membership with this
 * node as the only voter, in a term that no other node has reached. The node can then win the following term.
 */
export function takeOver(core: Core): boolean {
  const { id, history, leader, log } = core;
  const { outgoingQuorum: _, ...latest } = history.latest;
  const { voters, outgoing, learners, learnersNext, nominees = [] } = latest;
  if (leader !== '' || !isVoter(latest, id) || log.unstable.snapshot !== undefined) return false;
  const others = (ids: readonly NodeId[]) => [...new Set(ids)].filter((other) => other !== id).sort();
  becomeFollower(core, core.term + TERMS_SKIPPED, '');
  core.votedFor = id;
  appendMembership(core, {
    ...latest,
    ...{ voters: [id], outgoing: [], learnersNext: [], autoLeave: false },
    learners: others([...voters, ...outgoing, ...learners, ...learnersNext]),
    nominees: others([...voters, ...outgoing, ...nominees]),
  });
  campaign(core);
  return true;
}

/**
 * A leader that is no longer a voter keeps leading until that change is committed (section 4.2.2). It then hands over
 * to the most up-to-date voter, which saves an election timeout.
 */
export function maybeStepDown(core: Core, leadership: Leadership): void {
  if (isVoter(core.history.latest, core.id) || !isSettled(core)) return;
  const heir = bestVoter(core, leadership);
  if (heir !== undefined) handOver(core, leadership, heir);
  becomeFollower(core, core.term, '');
}

export function bestVoter({ history }: Core, { peers }: Leadership): Progress | undefined {
  let best: Progress | undefined;
  for (const id of history.latest.voters) {
    const peer = peers.all.get(id);
    if (peer !== undefined && peer.match > (best?.match ?? -1)) best = peer;
  }
  return best;
}
