/** Linearizable reads without writing to the log (section 6.4). */
import type { Core, Leadership } from './core.js';
import type { NodeId } from './entry.js';
import { leaseTicksLeft } from './lease.js';
import type { ReadIndex, ReadIndexReply } from './message.js';
import type { Progress } from './progress.js';

/** Election timeouts for which a follower waits for an answer. One outside the quorum may be far away. */
const PATIENCE = 4;

/** The result arrives in a later Ready.reads. */
export function readIndex(core: Core, request: number): void {
  const { leadership, asked, options, leader, id: from, term } = core;
  if (leadership !== undefined) {
    leadRead(core, leadership, request, from);
    return;
  }
  if (leader === '' || asked.count >= options.maxPendingReads) {
    refuseRead(core, { request, from });
    return;
  }
  asked.add(request, core.tick + PATIENCE * options.electionTicks);
  core.messages.push({ type: 'read-index', from, to: leader, term, request });
}

function leadRead(core: Core, leadership: Leadership, request: number, from: NodeId): void {
  const { reads } = leadership;
  const index = core.log.committed;
  if (leaseTicksLeft(core) > 0) {
    answerRead(core, request, from, index);
    return;
  }
  if (reads.count >= core.options.maxPendingReads) {
    refuseRead(core, { request, from });
    return;
  }
  if (!core.hasCommittedInTerm) {
    reads.addEarly(request, from);
    return;
  }
  reads.add(request, from, index);
}

function answerRead(core: Core, request: number, to: NodeId, index: number): void {
  const { id: from, term } = core;
  const peer = core.leadership?.peers.all.get(to);
  // The follower cannot serve the read until it learns that this index is committed.
  if (peer !== undefined) peer.awaitsCommit = Math.max(peer.awaitsCommit, index);
  if (to === from) core.reads.push({ request, index });
  else core.messages.push({ type: 'read-index-reply', from, to, term, request, index });
}

export function refuseRead(core: Core, { request, from }: { readonly request: number; readonly from: NodeId }): void {
  answerRead(core, request, from, -1);
}

/** A quorum of replies to a heartbeat round proves that there was no other leader when its reads were requested. */
export function maybeAnswerReads(core: Core, { peers, own, reads }: Leadership): void {
  if (reads.count === 0) return;
  if (own !== undefined) own.heardRound = reads.round;
  for (const { request, from, index } of reads.confirm(peers.reached(heardRoundOf))) {
    answerRead(core, request, from, index);
  }
}

const heardRoundOf = (peer: Progress): number => peer.heardRound;

export function handleReadIndex(core: Core, { from, request }: ReadIndex): void {
  if (core.leadership === undefined) refuseRead(core, { request, from });
  else leadRead(core, core.leadership, request, from);
}

export function handleReadIndexReply(core: Core, { request, index }: ReadIndexReply): void {
  if (core.asked.answer(request)) core.reads.push({ request, index });
}

export function expireReads(core: Core): void {
  for (const request of core.asked.expire(core.tick)) core.reads.push({ request, index: -1 });
}
