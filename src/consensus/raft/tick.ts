/** Timers: election timeouts, heartbeats and check-quorum (sections 3.4, 6.2). */
import type { Core, Leadership } from './core.js';
import { campaign } from './election.js';
import { tickGrants } from './grant.js';
import { hasQuorumContact } from './lease.js';
import { expireReads } from './read.js';
import { matchOf, maybeCommit } from './replicate.js';
import { heartbeatPause, tickIdle } from './rest.js';
import { becomeFollower } from './role.js';
import { awaitsDisk, maybeStepAside, tickDisk } from './slow-disk.js';
import { standIn } from './stand-in.js';
import { maybeAbortTransfer, maybeHandOver } from './transfer.js';

export function tick(core: Core): void {
  core.tick++;
  expireReads(core);
  tickDisk(core);
  tickIdle(core);
  if (core.leadership !== undefined) {
    tickLeader(core, core.leadership);
    return;
  }
  core.electionElapsed++;
  core.leaderElapsed++;
  const { electionTicks } = core.options;
  if (core.leaderElapsed < electionTicks) core.heir = '';
  const isDue = core.electionElapsed >= core.electionTimeout && core.leaderElapsed >= electionTicks;
  if (isDue && !awaitsDisk(core)) campaign(core);
}

/** The number of coming ticks that may be delivered late, because they send no message. */
export function quietTicks(core: Core): number {
  const { leadership, options } = core;
  if (leadership === undefined) {
    // One, except at rest. A longer sleep would hide a forward clock jump, which shortens the promise not to vote.
    const isFollowing = core.leader !== '' && core.electionElapsed <= options.heartbeatTicks;
    return isFollowing && core.electionElapsed + 1 < core.electionTimeout ? 1 - Math.min(0, core.leaderElapsed) : 0;
  }
  if (leadership.grants.holders.size !== 0) return 0;
  const isAlone = leadership.own !== undefined && leadership.peers.all.size === 1;
  return isAlone
    ? Number.POSITIVE_INFINITY
    : Math.max(0, heartbeatPause(core, leadership) - leadership.heartbeatElapsed - 1);
}

function tickLeader(core: Core, leadership: Leadership): void {
  leadership.heartbeatElapsed++;
  if (leadership.heartbeatElapsed >= heartbeatPause(core, leadership)) {
    leadership.heartbeatElapsed = 0;
    leadership.isHeartbeatDue = true;
  }
  const holders = leadership.grants.holders.size;
  tickGrants(core, leadership, leadership.peers.reached(matchOf));
  if (leadership.grants.holders.size < holders) {
    maybeCommit(core, leadership);
    maybeHandOver(core, leadership);
  }
  maybeAbortTransfer(core, leadership);
  if (!hasQuorumContact(core, leadership)) becomeFollower(core, core.term, '');
  else if (core.isHalted && leadership.transfer === undefined) standIn(core, leadership);
  else maybeStepAside(core, leadership);
}

/**
 * Handles a clock jump or a stalled thread. A leader's lease starts over with the next tick's heartbeats. Any other
 * node renews its promise to the leader for a full election timeout, and drops its read lease.
 */
export function distrustClock(core: Core): void {
  core.leaderElapsed = 0;
  core.holding.drop();
  if (core.leadership !== undefined) core.leadership.leaseFloor = core.tick + 1;
}
