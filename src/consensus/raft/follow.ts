/** A follower's handling of appends and heartbeats (section 3.5). All messages here are of the current term. */
import { violated } from '../../base/assert.js';
import type { Core } from './core.js';
import type { NodeId } from './entry.js';
import type { Append, AppendReply, Heartbeat } from './message.js';
import { restTicks } from './rest.js';
import { becomeFollower } from './role.js';

/** Accepts the sender of an append, heartbeat or snapshot as the leader of this term. */
export function followLeader(core: Core, leader: NodeId): void {
  if (core.role === 'leader') violated(`${leader} and ${core.id} both lead in term ${core.term}`);
  if (core.leader !== '' && core.leader !== leader)
    violated(`${leader} and ${core.leader} both lead in term ${core.term}`);
  if (core.role !== 'follower' || core.leader !== leader) becomeFollower(core, core.term, leader);
  core.electionElapsed = 0;
  core.leaderElapsed = 0 - restTicks(core);
}

export function handleAppend(core: Core, message: Append): void {
  const { log } = core;
  const { prevIndex, prevTerm, entries } = message;
  // Committed entries always match. The leader may not yet know how far this node has got.
  if (prevIndex < log.committed) {
    acceptAppend(core, message.from, log.committed);
    return;
  }
  if (!log.matches(prevIndex, prevTerm)) {
    refuseAppend(core, message);
    return;
  }
  const missing = log.firstMissing(entries);
  if (missing !== undefined) {
    if (missing <= log.lastIndex) core.history.truncate(missing);
    const fresh = missing === prevIndex + 1 ? entries : entries.slice(missing - prevIndex - 1);
    log.append(fresh);
    core.noteAppended(fresh);
  }
  const last = prevIndex + entries.length;
  log.commitTo(Math.min(message.commit, last));
  acceptAppend(core, message.from, last);
}

/** Acknowledges entries up to `index`. The reply is sent once they are durable. */
export function acceptAppend(core: Core, to: NodeId, index: number): void {
  const { id: from, term } = core;
  const reply: AppendReply = { type: 'append-reply', from, to, term, accepted: true, index, hintIndex: 0, hintTerm: 0 };
  core.durable.push(reply);
}

/**
 * Gives the leader a hint that skips whole terms: the leader's log has no term above prevTerm at or before prevIndex (a
 * refinement of the end of section 3.5).
 */
function refuseAppend({ id: from, term, log, messages }: Core, { from: to, prevIndex, prevTerm }: Append): void {
  const hintIndex = log.findByTerm(prevIndex, prevTerm);
  const hintTerm = log.term(hintIndex);
  messages.push({ type: 'append-reply', from, to, term, accepted: false, index: prevIndex, hintIndex, hintTerm });
}

export function handleHeartbeat(core: Core, { from: to, commit, tick, round }: Heartbeat): void {
  const { id: from, term } = core;
  core.log.commitTo(commit);
  core.messages.push({ type: 'heartbeat-reply', from, to, term, tick, round });
}
