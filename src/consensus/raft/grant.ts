/**
 * The leader's side of read leases. While a follower holds one, nothing is committed that it lacks.
 *
 * A read lease ends within the leader's own (lease.ts), so a leader that is elected after a timeout has none to wait for.
 * What could bring a new leader sooner waits here for all leases to end: a transfer, a change of membership, and this
 * node's own vote.
 */
import type { Core, Leadership } from './core.js';
import type { NodeId } from './entry.js';
import { leaseTicksLeft } from './lease.js';
import { isJoint } from './membership.js';
import type { LeaseRelease, LeaseRequest } from './message.js';
import type { Progress } from './progress.js';
import type { Grant } from './read-leases.js';

/** A holder that has fallen behind gets no lease for this many election timeouts. */
const BARRED = 10;

export function handleLeaseRequest(core: Core, leadership: Leadership, { from: to, request }: LeaseRequest): void {
  const { id: from, term, tick, options, rules, log } = core;
  const { grants, peers } = leadership;
  const peer = peers.all.get(to);
  if (peer === undefined || !mayGrant(core, leadership) || !keepsPace(core, leadership, peer)) return;
  const ticks = rules.readLeaseTicks(leaseTicksLeft(core), options.electionTicks);
  if (ticks <= 0) return;
  const serial = ++grants.serial;
  const endTick = Math.max(tick + ticks + options.leaseMarginTicks, grants.holders.get(to)?.endTick ?? 0);
  grants.holders.set(to, { serial, endTick, isRevoked: false });
  // A node that has restarted may lack entries that it has acknowledged without a sync.
  const index = Math.max(log.committed, peer.match);
  core.messages.push({ type: 'lease-grant', from, to, term, request, serial, ticks, index });
}

function mayGrant({ history, log, id }: Core, { transfer }: Leadership): boolean {
  const { latest, latestIndex } = history;
  return transfer === undefined && latestIndex <= log.committed && !isJoint(latest) && latest.voters.includes(id);
}

function keepsPace({ tick }: Core, { grants }: Leadership, peer: Progress): boolean {
  if (peer.isLearner || peer.isDoubtful || peer.state !== 'replicate') return false;
  return tick >= (grants.barredUntil.get(peer.id) ?? 0) && peer.lateTicks === 0;
}

export function handleLeaseRelease({ grants }: Leadership, { from, serial }: LeaseRelease): void {
  if (serial >= (grants.holders.get(from)?.serial ?? 0)) grants.holders.delete(from);
}

/** How far the log may be committed if a quorum has it up to `index`. */
export function heldBack({ history, log, rules }: Core, { grants, peers }: Leadership, index: number): number {
  if (grants.holders.size === 0) return index;
  let least = history.latestIndex > log.committed ? history.latestIndex - 1 : index;
  for (const id of grants.holders.keys()) least = Math.min(least, peers.all.get(id)?.match ?? 0);
  return rules.commitWithHolders(index, least);
}

/** Ends the leases that have run out, and revokes those of holders that have kept a commit waiting for two ticks. */
export function tickGrants(core: Core, { grants, peers }: Leadership, quorumIndex: number): void {
  for (const peer of peers.all.values()) peer.lateTicks = peer.match < grants.quorumIndex ? peer.lateTicks + 1 : 0;
  grants.quorumIndex = quorumIndex;
  for (const [id, grant] of grants.holders) {
    if ((peers.all.get(id)?.lateTicks ?? 0) >= 2) {
      grants.barredUntil.set(id, core.tick + BARRED * core.options.electionTicks);
      revoke(core, id, grant);
    }
    if (core.tick >= grant.endTick) grants.holders.delete(id);
  }
}

/** Asks all holders to release their leases, if a transfer or a change of membership waits for that. */
export function maybeRevoke(core: Core, leadership: Leadership): void {
  const { holders } = leadership.grants;
  if (holders.size !== 0 && !mayGrant(core, leadership)) for (const [id, grant] of holders) revoke(core, id, grant);
}

/** If the message or its answer is lost, the lease runs out. */
function revoke({ id: from, term, messages }: Core, to: NodeId, grant: Grant): void {
  if (!grant.isRevoked) messages.push({ type: 'lease-revoke', from, to, term, serial: grant.serial });
  grant.isRevoked = true;
}
