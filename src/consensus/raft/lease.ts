/** A leader's contact with a write quorum: the lease (section 6.4.1) and check-quorum (section 6.2). */
import type { Core, Leadership } from './core.js';
import type { Progress } from './progress.js';

/** The tick at which the latest heartbeat acknowledged by a quorum was sent. The leader counts itself. */
function heardByQuorum(core: Core, { peers, own }: Leadership): number {
  if (own !== undefined) own.heardTick = core.tick;
  return peers.reached(heardTickOf);
}

const heardTickOf = (peer: Progress): number => peer.heardTick;

/**
 * The number of ticks, including this one, during which no other node can be elected; 0 without a lease. The leader
 * counts from when it sent the heartbeats, and followers count their promise from when they received them.
 */
export function leaseTicksLeft(core: Core): number {
  const { leadership, rules, options } = core;
  if (leadership === undefined || leadership.hasHandedOver || !core.hasCommittedInTerm) return 0;
  const heard = heardByQuorum(core, leadership);
  if (heard < Math.max(leadership.sinceTick, leadership.leaseFloor)) return 0;
  return Math.max(0, rules.leaseEnd(heard, options.electionTicks, options.leaseMarginTicks) - core.tick);
}

const contactTickOf = (peer: Progress): number => Math.max(peer.heardTick, peer.promotedTick);

/**
 * Whether a quorum has replied within an election timeout, or this leadership is younger than that. A new voter gets
 * that long for its first reply. The lease counts only replies.
 */
export function hasQuorumContact(core: Core, leadership: Leadership): boolean {
  const replied = heardByQuorum(core, leadership);
  const heard = Math.max(replied, leadership.peers.reached(contactTickOf), leadership.sinceTick);
  return core.tick - heard < core.options.electionTicks;
}
