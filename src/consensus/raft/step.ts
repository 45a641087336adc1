/** Handles an incoming message: compares terms (section 3.3), then dispatches by type. */
import type { Core } from './core.js';
import {
  handlePreVote,
  handlePreVoteReply,
  handleVote,
  handleVoteReply,
  isLeaderProtected,
  startElection,
} from './election.js';
import { followLeader, handleAppend, handleHeartbeat } from './follow.js';
import { handleLeaseRelease, handleLeaseRequest } from './grant.js';
import { handleLeaseGrant, releaseLease } from './hold.js';
import type { Message } from './message.js';
import { handleReadIndex, handleReadIndexReply } from './read.js';
import { handleAppendReply, handleHeartbeatReply, maybeCommit } from './replicate.js';
import { becomeFollower } from './role.js';
import { awaitsDisk } from './slow-disk.js';
import { handleSnapshotChunk, handleSnapshotReply } from './snapshot.js';
import { beginTransfer, maybeHandOver } from './transfer.js';

export function step(core: Core, message: Message): void {
  if (message.term < core.term) {
    answerStale(core, message);
    return;
  }
  if (message.term > core.term && !admitLaterTerm(core, message)) return;
  switch (message.type) {
    case 'pre-vote':
      handlePreVote(core, message);
      break;
    case 'pre-vote-reply':
      handlePreVoteReply(core, message);
      break;
    case 'vote':
      handleVote(core, message);
      break;
    case 'vote-reply':
      handleVoteReply(core, message);
      break;
    case 'append':
      followLeader(core, message.from);
      handleAppend(core, message);
      break;
    case 'heartbeat':
      followLeader(core, message.from);
      handleHeartbeat(core, message);
      break;
    case 'snapshot':
      followLeader(core, message.from);
      handleSnapshotChunk(core, message);
      break;
    case 'timeout-now':
      if (core.role !== 'leader' && core.isPromotable && !awaitsDisk(core)) startElection(core, true);
      break;
    case 'transfer':
      beginTransfer(core, message.target);
      break;
    case 'read-index':
      handleReadIndex(core, message);
      break;
    case 'read-index-reply':
      handleReadIndexReply(core, message);
      break;
    case 'lease-grant':
      handleLeaseGrant(core, message);
      break;
    case 'lease-revoke':
      releaseLease(core, message.serial);
      break;
    default:
      stepLeader(core, message);
      break;
  }
}

type ToLeader = Extract<
  Message,
  { readonly type: 'append-reply' | 'heartbeat-reply' | 'snapshot-reply' | 'lease-request' | 'lease-release' }
>;

function stepLeader(core: Core, message: ToLeader): void {
  const { leadership } = core;
  if (leadership === undefined) return;
  switch (message.type) {
    case 'append-reply':
      handleAppendReply(core, leadership, message);
      maybeHandOver(core, leadership);
      break;
    case 'heartbeat-reply':
      handleHeartbeatReply(core, leadership, message);
      break;
    case 'lease-request':
      handleLeaseRequest(core, leadership, message);
      break;
    case 'lease-release':
      handleLeaseRelease(leadership, message);
      maybeCommit(core, leadership);
      maybeHandOver(core, leadership);
      break;
    case 'snapshot-reply':
      handleSnapshotReply(leadership, message);
      break;
  }
}

/** Returns false if the message must be ignored. */
function admitLaterTerm(core: Core, message: Message): boolean {
  const { type, term, from } = message;
  const isRequest = type === 'pre-vote' || type === 'vote';
  if (isRequest && isLeaderProtected(core) && !(type === 'vote' && message.isTransfer)) return false;
  // Pre-votes and their grants name a term that may never start, so they do not advance this node's term.
  if (type === 'pre-vote' || (type === 'pre-vote-reply' && message.granted)) return true;
  const isFromLeader = type === 'append' || type === 'heartbeat' || type === 'snapshot';
  becomeFollower(core, term, isFromLeader ? from : '');
  return true;
}

/**
 * Reports the current term to a stale leader or candidate. Otherwise a node whose term is ahead of its leader's would
 * be stuck: it rejects that leader's entries, and wins no votes while the others follow that leader.
 */
function answerStale(core: Core, { type, from: to }: Message): void {
  const { id: from, term } = core;
  if (type === 'append' || type === 'heartbeat' || type === 'snapshot') {
    core.messages.push({ type: 'heartbeat-reply', from, to, term, tick: 0, round: 0 });
  } else if (type === 'pre-vote') {
    core.messages.push({ type: 'pre-vote-reply', from, to, term, granted: false });
  } else if (type === 'vote') {
    core.messages.push({ type: 'vote-reply', from, to, term, granted: false });
  }
}
