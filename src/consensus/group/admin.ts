/**
 * Runs operators' requests (membership changes, leadership transfer) on the leader and answers them on completion.
 * Other nodes forward such requests to the leader (duties.ts).
 */

import { isDeepStrictEqual } from 'node:util';
import { isNodeId, NODE_ID_EXPECTED } from '../../base/node-id.js';
import type { AdminAction, AdminOutcome } from '../../rings/messages/consensus.js';
import { parseAddress } from '../../rings/messages/peer-address.js';
import { problemWithLevel } from '../peers/hello.js';
import { REFUSALS, REFUSED_BAD_CHANGE, REFUSED_CHANGE_PENDING, REFUSED_NOT_LEADER } from '../raft/codes.js';
import type { NodeId } from '../raft/entry.js';
import { isJoint, isMember, isVoter, type MembershipChange, votersOf } from '../raft/membership.js';
import type { RaftNode } from '../raft/node.js';
import type { RaftStatus } from '../raft/status.js';
import type { Transport } from '../transport.js';
import { problemWithQuorum, problemWithRemoval, problemWithTransfer } from './write-quorum.js';

const CHANGE_MS = 60_000;
const TRANSFER_MS = 15_000;
/** A request for a new voter is answered after this time even if the node is still catching up. */
const CATCH_UP_MS = 5000;
/** A removal is answered after this time even if the remaining nodes still lack the leaderless database. */
const HAND_OVER_MS = 30_000;
/** A removal waits this long for the remaining voters, of which a new leader may not have heard yet. */
const SILENCE_MS = 3000;

/** Errors are formatted as client error replies. */
export type AdminAnswer = (outcome: AdminOutcome) => void;

interface Job {
  readonly action: AdminAction;
  readonly since: number;
  readonly until: number;
  /** The leader's last index when the job began. */
  readonly lastIndex: number;
  answer: AdminAnswer;
  /** Index of the change's entry; 0 until it is proposed. */
  index: number;
  /** For `add`: the node's highest feature level. A node that is not running yet is checked when it connects. */
  maxLevel?: number | 'asked' | undefined;
}

const DONE: AdminOutcome = {};

/** Validates an action received from a peer. Returns undefined if it is unknown or malformed. */
export function readAction(value: Readonly<Record<string, unknown>>): AdminAction | undefined {
  const { action, id, target, address, asVoter, size, run } = value;
  if (action === 'quorum' && typeof size === 'number' && Number.isSafeInteger(size) && size >= 0)
    return { action, size };
  if (action === 'transfer' && typeof target === 'string') return { action, target };
  if (action === 'add' && typeof id === 'string' && typeof address === 'string' && typeof asVoter === 'boolean') {
    return { action, id, address, asVoter };
  }
  if (action === 'readmit' && typeof id === 'string') return { action, id, ...(typeof run === 'number' && { run }) };
  if ((action === 'promote' || action === 'remove') && typeof id === 'string') {
    return { action, id };
  }
  return undefined;
}

export class AdminJobs {
  readonly #raft: RaftNode;
  readonly #transport: Transport;
  readonly #neededLevel: () => number;
  readonly #areAcceptorsSettled: () => boolean;
  #jobs: Job[] = [];
  /** A readmission waits while it would leave fewer voters (founding.ts). */
  leastVoters = 0;

  constructor(raft: RaftNode, transport: Transport, neededLevel: () => number, areAcceptorsSettled = () => true) {
    this.#raft = raft;
    this.#transport = transport;
    this.#neededLevel = neededLevel;
    this.#areAcceptorsSettled = areAcceptorsSettled;
  }

  /** Starts an action. Answers with an error unless this node is the leader. */
  begin(action: AdminAction, now: number, answer: AdminAnswer): void {
    const { status } = this.#raft;
    const error = problemWith(action, status, (node) => this.#transport.peerAddress(node));
    if (error !== undefined) {
      answer({ error });
      return;
    }
    if (action.action === 'transfer') this.#raft.transferLeadership(action.target);
    if (action.action === 'readmit') {
      this.#raft.forget(action.id);
      // A retry from a node that got no answer joins the running job. A later run may have forgotten that job's entry.
      const under = this.#jobs.find((job) => isDeepStrictEqual(job.action, action));
      if (under !== undefined) {
        under.answer = answer;
        return;
      }
    }
    const until = now + (action.action === 'transfer' ? TRANSFER_MS : CHANGE_MS);
    // An existing nominee needs no new entry. Readmission always does: only an entry newer than the loss is safe.
    const index = action.action !== 'readmit' && isInEffect(action, status) ? status.membershipIndex : 0;
    const job: Job = { action, since: now, until, lastIndex: status.lastIndex, answer, index };
    this.#jobs.push(job);
    if (action.action === 'add') {
      job.maxLevel = 'asked';
      this.#transport.askMaxLevel(action.id, action.address, (maxLevel) => {
        job.maxLevel = maxLevel;
      });
    }
    this.work(now);
  }

  /** Advances the running jobs. */
  work(now: number): void {
    if (this.#jobs.length === 0) return;
    const all = this.#jobs;
    this.#jobs = [];
    for (const job of all) {
      const { action } = job;
      const outcome = action.action === 'transfer' ? this.#transfer(action.target) : this.#change(job, now);
      if (outcome !== undefined) job.answer(outcome);
      else if (now >= job.until) job.answer({ error: lateError(job) });
      else this.#jobs.push(job);
    }
  }

  /** Returns undefined while the transfer is in progress. */
  #transfer(target: string): AdminOutcome | undefined {
    const { leader, role, transferTarget } = this.#raft.status;
    if (leader === target) return DONE;
    return role === 'leader' && transferTarget !== target ? { error: notTakenOver(target) } : undefined;
  }

  #change(job: Job, now: number): AdminOutcome | undefined {
    const { status } = this.#raft;
    const { action, index } = job;
    if (index !== 0) {
      const isSettled = status.commit >= index && status.isMembershipCommitted && !isJoint(status.membership);
      if (isSettled && isInEffect(action, status)) return this.#outcomeOf(job, status, now);
    }
    if (status.role !== 'leader') return { error: 'ERR leadership has changed meanwhile: see what has become of it' };
    return index === 0 ? this.#propose(job, status, now) : undefined;
  }

  /** The change is committed. Returns undefined while the answer waits for what follows from it. */
  #outcomeOf(job: Job, status: RaftStatus, now: number): AdminOutcome | undefined {
    const { action, since } = job;
    // The node needs this much of the log before it may vote again (raft/readmission.ts).
    if (action.action === 'readmit' && status.role === 'leader') return { term: status.term, lastIndex: job.lastIndex };
    if (action.action === 'remove' && !this.#areAcceptorsSettled())
      return now - since < HAND_OVER_MS ? undefined : { later: stillAccepts(action.id) };
    const waiting = nomineeOf(action, status);
    if (waiting === undefined) return DONE;
    const isLeft = status.role !== 'leader' || now - since >= CATCH_UP_MS;
    return isLeft ? { later: `node ${waiting} votes as soon as it has caught up` } : undefined;
  }

  /** Proposes the change if that is possible now. Returns an outcome only if it has failed for good. */
  #propose(job: Job, status: RaftStatus, now: number): AdminOutcome | undefined {
    const { action } = job;
    if (job.maxLevel === 'asked') return undefined;
    const { voters } = status.membership;
    if (action.action === 'readmit' && voters.includes(action.id) && voters.length <= this.leastVoters)
      return undefined;
    // The initial membership has no entry to wait for.
    if (action.action === 'quorum' && status.membershipIndex === 0 && isInEffect(action, status)) return DONE;
    const error = this.#problemWithProposing(action, job.maxLevel);
    if (error !== undefined) return action.action === 'remove' && now - job.since < SILENCE_MS ? undefined : { error };
    const proposed =
      action.action === 'quorum'
        ? this.#raft.changeWriteQuorum(action.size)
        : this.#raft.changeMembership(changesOf(action, status));
    if (proposed > 0) job.index = proposed;
    if (proposed !== REFUSED_BAD_CHANGE) return undefined;
    return { error: `ERR ${REFUSALS[proposed]}: the last voter can't be removed` };
  }

  /** Checked right before the proposal, because level and membership may have changed while the job waited. */
  #problemWithProposing(action: AdminAction, maxLevel = Number.POSITIVE_INFINITY): string | undefined {
    if (action.action === 'quorum') return problemWithQuorum(action.size, this.#raft.status);
    if (action.action === 'remove')
      return problemWithRemoval(action.id, this.#raft.status, (node) => this.#transport.isConnected(node));
    if (action.action !== 'add') return undefined;
    const tooOld = problemWithLevel(action.id, maxLevel, this.#neededLevel());
    if (tooOld !== undefined) return `ERR ${tooOld}`;
    return problemWith(action, this.#raft.status, (node) => this.#transport.peerAddress(node));
  }
}

/** New voters start as nominees, so that they cannot delay commits while they catch up (raft/change.ts). */
function changesOf(action: AdminAction, { membership }: RaftStatus): MembershipChange[] {
  switch (action.action) {
    case 'add': {
      const { id: node, address, asVoter } = action;
      return [{ type: 'add', node, address }, ...(asVoter ? [{ type: 'nominate', node } as const] : [])];
    }
    case 'promote':
      return [{ type: 'nominate', node: action.id }];
    case 'remove':
      return [{ type: 'remove', node: action.id }];
    case 'readmit': {
      const { id: node } = action;
      const isToVote = isVoter(membership, node) || membership.nominees?.includes(node) === true;
      const changes = [{ type: 'remove', node } as const, { type: 'add', node } as const];
      return isToVote ? [...changes, { type: 'nominate', node }] : changes;
    }
    case 'transfer':
    case 'recover':
    case 'quorum':
      throw new Error('it changes no members');
  }
}

/** Whether the membership reflects the action. Another leader may have overwritten its entry. */
function isInEffect(action: AdminAction, { membership }: RaftStatus): boolean {
  switch (action.action) {
    case 'add':
      return isMember(membership, action.id);
    case 'promote':
      return membership.voters.includes(action.id) || membership.nominees?.includes(action.id) === true;
    case 'remove':
      return !isMember(membership, action.id);
    case 'readmit':
      return membership.learners.includes(action.id);
    case 'quorum':
      return (membership.writeQuorum ?? 0) === action.size;
    case 'transfer':
    case 'recover':
      return false;
  }
}

/** The node that the action is to make a voter, if it is still a nominee. */
function nomineeOf(action: AdminAction, { membership }: RaftStatus): string | undefined {
  const isWanted = action.action === 'promote' || (action.action === 'add' && action.asVoter);
  return isWanted && membership.nominees?.includes(action.id) === true ? action.id : undefined;
}

function stillAccepts(id: string): string {
  return `keep node ${id} running until the status no longer lists it as an acceptor of the leaderless database`;
}

function notTakenOver(target: string): string {
  return `ERR node ${target} did not take over in time`;
}

function lateError({ action, index }: Job): string {
  if (action.action === 'transfer') return notTakenOver(action.target);
  if (index !== 0) return 'ERR it was not confirmed in time: it may be done, or still be done later';
  return `ERR ${REFUSALS[REFUSED_CHANGE_PENDING]}`;
}

function problemWith(action: AdminAction, status: RaftStatus, addressOf: (node: NodeId) => string): string | undefined {
  const { id: own, role, membership } = status;
  if (role !== 'leader') return `ERR ${REFUSALS[REFUSED_NOT_LEADER]}`;
  switch (action.action) {
    case 'transfer':
      if (!membership.voters.includes(action.target)) return `ERR there is no voter ${action.target}`;
      return action.target === own ? undefined : problemWithTransfer(status);
    case 'quorum':
      return undefined;
    case 'add': {
      if (!isNodeId(action.id)) return `ERR '${action.id}' is no node id: ${NODE_ID_EXPECTED}`;
      if (parseAddress(action.address) === undefined) return `ERR '${action.address}' is no address: host:port`;
      if (isMember(membership, action.id)) return `ERR node ${action.id} is there already`;
      const there = [...votersOf(membership), ...membership.learners].find((id) => addressOf(id) === action.address);
      return there === undefined ? undefined : `ERR '${action.address}' is the address of node ${there}`;
    }
    case 'promote':
      if (membership.voters.includes(action.id)) return `ERR node ${action.id} is a voter already`;
      return isMember(membership, action.id) ? undefined : `ERR there is no node ${action.id}`;
    case 'remove':
    case 'readmit':
      return isMember(membership, action.id) ? undefined : `ERR there is no node ${action.id}`;
    case 'recover':
      return `ERR nothing is to be recovered: this node leads`;
  }
}
