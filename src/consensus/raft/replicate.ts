/** The leader's side of log replication (sections 3.5, 3.6.2, 10.2.1). The follower's side is follow.ts. */
import { assert } from '../../base/assert.js';
import type { Core, Leadership } from './core.js';
import type { Entry } from './entry.js';
import { heldBack } from './grant.js';
import { bytesOf } from './log.js';
import type { AppendReply, HeartbeatReply } from './message.js';
import type { Progress } from './progress.js';
import { maybeAnswerReads } from './read.js';
import { maybeRequestChunk } from './snapshot.js';

/** Limit on entry data in a message to a learner, so that reading and sending it does not prolong a driver round. */
const LEARNER_MESSAGE_BYTES = 256 * 1024;
/** A larger entry waits until probing is over. */
const PROBE_BYTES = 1024 * 1024;

/** Sends each peer as much as flow control allows. Called once per batch. */
export function sendAppends(core: Core, leadership: Leadership): void {
  leadership.isLearnerHeld = false;
  leadership.hasDeferred = false;
  for (const peer of leadership.peers.all.values()) {
    if (peer.id === core.id) continue;
    if (isDeferred(core, leadership, peer)) {
      leadership.hasDeferred = true;
      continue;
    }
    while (peer.state !== 'snapshot' && maybeSendAppend(core, leadership, peer));
    if (peer.state === 'snapshot') maybeRequestChunk(core, peer);
  }
}

/** Whether the peer lacks entries that no commit and none of its clients waits for. */
function isDeferred({ mayDefer, log }: Core, leadership: Leadership, peer: Progress): boolean {
  if (!mayDefer || !peer.isSpare || peer.state !== 'replicate' || peer.next > log.lastIndex) return false;
  // A node that is catching up must not be slowed down.
  if (peer.isLearner || !peer.isCaughtUp) return false;
  return peer.sentCommit >= peer.awaitsCommit && !leadership.grants.holders.has(peer.id);
}

/** Returns false when there is nothing (more) to send for now. */
function maybeSendAppend(core: Core, leadership: Leadership, peer: Progress): boolean {
  const { log, options, id: from, term } = core;
  const isProbe = peer.state === 'probe';
  if (isProbe && peer.isProbing) return false;
  const { inFlight } = peer;
  const sendWindowBytes = Math.min(peer.sendWindowBytes, options.maxInflightBytes);
  const isFull = inFlight.count >= options.maxInflightMessages || inFlight.bytes >= sendWindowBytes;
  const couldSend = peer.next <= log.lastIndex && !(isFull && !isProbe);
  // Bypass the rate limit for an up-to-date learner whose clients are waiting for these entries.
  const isHurried = peer.isCaughtUp && peer.awaitsCommit >= peer.next;
  const isHeld = peer.isLearner && core.learnerBytes <= 0 && !isHurried;
  if (couldSend && isHeld) leadership.isLearnerHeld = true;
  const hasEntries = couldSend && !isHeld;
  const isAwaited = peer.sentCommit < peer.awaitsCommit;
  const isCommitDue = !isProbe && isAwaited && peer.sentCommit < Math.min(log.committed, peer.next - 1);
  if (!hasEntries && !peer.isAppendDue && !isCommitDue) return false;
  const prevIndex = peer.next - 1;
  const prevTerm = log.term(prevIndex);
  if (prevTerm < 0 || peer.next < log.firstIndex) {
    peer.becomeSnapshot(log.view.snapshot);
    return false;
  }
  const entries = hasEntries ? nextEntries(core, peer) : [];
  if (peer.isLearner) core.learnerBytes -= bytesOf(entries);
  const { committed: commit } = log;
  core.messages.push({ type: 'append', from, to: peer.id, term, prevIndex, prevTerm, entries, commit });
  peer.isAppendDue = false;
  peer.sentCommit = Math.min(commit, prevIndex + entries.length);
  if (isProbe) {
    peer.isProbing = true;
    peer.probedNext = peer.next;
    return false;
  }
  if (entries.length > 0) {
    peer.next += entries.length;
    inFlight.add(peer.next - 1, bytesOf(entries));
  }
  return entries.length > 0;
}

function nextEntries({ log, options, rules }: Core, peer: Progress): readonly Entry[] {
  const isProbe = peer.state === 'probe';
  if (isProbe && !rules.mayProbeWithEntries(peer.probedNext === peer.next)) return [];
  const maxBytes = peer.isLearner ? Math.min(options.maxMessageBytes, LEARNER_MESSAGE_BYTES) : options.maxMessageBytes;
  const entries = log.entries(peer.next, log.lastIndex, maxBytes);
  // A refusal, or a late reply to an earlier append, has a probe's entries sent again.
  return isProbe && bytesOf(entries) > PROBE_BYTES ? [] : entries;
}

export function handleAppendReply(core: Core, leadership: Leadership, message: AppendReply): void {
  const peer = leadership.peers.all.get(message.from);
  if (peer === undefined) return;
  if (!message.accepted) {
    retryAppend(core, peer, message);
    return;
  }
  const hasAdvanced = peer.accept(message.index);
  if (peer.state === 'probe') peer.becomeReplicate();
  else if (peer.state === 'snapshot' && peer.match >= (peer.snapshot?.index ?? 0)) peer.becomeProbe();
  if (!hasAdvanced) return;
  peer.noteRound(core.tick, core.log.lastIndex, core.options.electionTicks);
  maybeCommit(core, leadership);
}

function retryAppend({ log }: Core, peer: Progress, { index, hintIndex, hintTerm }: AppendReply): void {
  const hint = hintTerm > 0 ? log.findByTerm(hintIndex, hintTerm) : hintIndex;
  peer.refuse(index, hint);
}

/** Updates the leader's own match index. Its disk write runs in parallel with replication. */
export function noteOwnMatch(core: Core, leadership: Leadership): void {
  const { log, rules } = core;
  if (leadership.own?.accept(rules.ownMatch(log.stable, log.lastIndex))) maybeCommit(core, leadership);
}

/** Commits the index that a quorum has reached, but only if that entry is of the current term (section 3.6.2). */
export function maybeCommit(core: Core, leadership: Leadership): void {
  const { peers, reads } = leadership;
  const { log, rules, term } = core;
  const index = heldBack(core, leadership, peers.reached(matchOf));
  if (index <= log.committed || !rules.mayCount(log.term(index), term)) return;
  log.commitTo(index);
  peers.noteCommit(index);
  reads.releaseEarly(index);
}

export const matchOf = (peer: Progress): number => peer.match;

export function sendHeartbeats(core: Core, leadership: Leadership): void {
  const { log, id: from, term, tick } = core;
  const { peers, reads } = leadership;
  if (reads.isRoundDue) reads.round++;
  else if (!leadership.isHeartbeatDue) return;
  leadership.isHeartbeatDue = false;
  const { round } = reads;
  for (const { id: to, match, isDoubtful } of peers.all.values()) {
    if (to === from) continue;
    const commit = isDoubtful ? 0 : Math.min(match, log.committed);
    core.messages.push({ type: 'heartbeat', from, to, term, commit, tick, round });
  }
}

/** Unanswered appends may be lost or still on their way. An empty one behind them finds out. */
export function handleHeartbeatReply(core: Core, leadership: Leadership, message: HeartbeatReply): void {
  const peer = leadership.peers.all.get(message.from);
  if (peer === undefined) return;
  peer.heardTick = Math.max(peer.heardTick, message.tick);
  peer.heardRound = Math.max(peer.heardRound, message.round);
  peer.isProbing = false;
  if (peer.match < core.log.lastIndex || peer.isDoubtful) peer.isAppendDue = true;
  else peer.noteRound(core.tick, core.log.lastIndex, core.options.electionTicks);
  maybeAnswerReads(core, leadership);
}

/** See `RaftNode.adopt`. */
export function adopt(core: Core, index: number): void {
  const { log, leadership, term } = core;
  assert(leadership !== undefined && log.applying === log.lastIndex, 'entries are adopted only by an idle leader');
  log.unstable.skipTo(index);
  noteOwnMatch(core, leadership as Leadership);
  assert(log.committed === index && log.term(index) === term, `entry ${index} needs the answer of another node`);
  log.skipTo(index);
}
