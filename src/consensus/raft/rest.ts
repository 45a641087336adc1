/**
 * An idle group rests: the leader leaves out every other heartbeat, and its followers sleep until the next. Each node
 * decides that by its own log, so no message says it. The leader's lease and the election timeout stay as they are.
 */
import type { Core, Leadership } from './core.js';
import { leaseTicksLeft } from './lease.js';

/** Election timeouts without a new entry, after which a node rests. */
const IDLE = 4;

export function tickIdle(core: Core): void {
  const { lastIndex, committed } = core.log;
  core.idleTicks = lastIndex === core.idleIndex && committed === lastIndex ? core.idleTicks + 1 : 0;
  core.idleIndex = lastIndex;
}

function isIdle({ idleTicks, idleIndex, log, options }: Core): boolean {
  return idleTicks >= IDLE * options.electionTicks && idleIndex === log.lastIndex;
}

/** The ticks from the last heartbeats to the next. Read leases need them all, and so does a quorum that answers late. */
export function heartbeatPause(core: Core, { grants, heartbeatElapsed }: Leadership): number {
  const { heartbeatTicks, electionTicks, leaseMarginTicks } = core.options;
  const whole = electionTicks - leaseMarginTicks;
  if (!isIdle(core) || grants.holders.size !== 0 || 3 * heartbeatTicks > whole) return heartbeatTicks;
  return leaseTicksLeft(core) + heartbeatElapsed >= whole ? 2 * heartbeatTicks : heartbeatTicks;
}

/**
 * The further ticks that a follower may sleep after it has heard from its leader. They could hide a forward jump of its
 * clock, so its promise not to vote is that much longer.
 */
export function restTicks(core: Core): number {
  return isIdle(core) && core.holding.lease === undefined ? core.options.heartbeatTicks : 0;
}
