/** A follower's side of read leases (grant.ts). While it holds one, its log has every committed entry. */
import type { Core } from './core.js';
import type { LeaseGrant } from './message.js';
import type { ReadLease } from './read-leases.js';

/** The leader may ignore the request. */
export function requestLease(
  { id: from, leader: to, term, role, tick, holding, options, messages }: Core,
  request: number,
): void {
  if (role !== 'follower' || to === '') return;
  for (const [old, at] of holding.asked) if (tick - at > options.electionTicks) holding.asked.delete(old);
  holding.asked.set(request, tick);
  messages.push({ type: 'lease-request', from, to, term, request });
}

export function handleLeaseGrant(core: Core, { request, serial, ticks, index }: LeaseGrant): void {
  const { holding, rules, tick } = core;
  // The grant has crossed a release.
  if (holding.lease === undefined && holding.asked.size === 0) releaseLease(core, serial);
  const askedTick = holding.asked.get(request);
  if (askedTick === undefined || serial < holding.serial) return;
  holding.asked.delete(request);
  holding.serial = serial;
  holding.lease = { since: rules.readLeaseStart(askedTick, tick), ticks, index };
}

/** Gives up the grants up to `serial`, which the leader has sent, so that it need not wait for their end. */
export function releaseLease({ id: from, leader: to, term, holding, messages }: Core, serial: number): void {
  holding.drop();
  if (to !== '' && serial !== 0) messages.push({ type: 'lease-release', from, to, term, serial });
}

export function readLeaseOf({ holding: { lease }, log, term, tick }: Core): ReadLease | undefined {
  if (lease === undefined || tick >= lease.since + lease.ticks) return undefined;
  return log.unstable.snapshot === undefined && log.matches(lease.index, term) ? lease : undefined;
}
