/** Checks that each bin has one owner, as far as one node can tell. Only tests and torture runs stop at a violation. */
import { debugAssert } from '../../../base/assert.js';
import type { Change } from './changes.js';
import { type Claim, type ClusterMap, findGroup } from './map.js';
import type { GroupState } from './state.js';

/** The changes that may give a group bins. A map does so only when the log is an old copy (membership/log-check.ts). */
const GIVING: readonly Change['type'][] = ['accept', 'adopt', 'inherit', 'learn', 'finish'];

export function checkInvariants(before: GroupState | undefined, state: GroupState, { type }: Change): void {
  const { id, map, incoming, outgoing } = state;
  const owns = (bin: number): boolean => map.claims[bin]?.owner === id;
  debugAssert(outgoing?.bins.every(owns) !== false, 'a group gives away only its own bins');
  debugAssert(incoming?.bins.some(owns) !== true, 'a group receives none of its own bins');
  for (const [bin, old] of before?.map.claims.entries() ?? []) {
    debugAssert((map.claims[bin] as Claim).epoch >= old.epoch, 'the epoch of a claim never falls');
    debugAssert(!owns(bin) || old.owner === id || GIVING.includes(type), 'a group gets a bin only by a move or a loss');
  }
}

export function checkOwners(known: ClusterMap, heard: ClusterMap): void {
  for (const [bin, claim] of known.claims.entries()) {
    const other = heard.claims[bin] as Claim;
    if (other.epoch !== claim.epoch || other.owner === claim.owner) continue;
    // A group that was given up may have accepted a move that its source has since given to another.
    const hasEnded = ({ owner }: Claim): boolean => [known, heard].some((map) => findGroup(map, owner)?.isRetired);
    debugAssert(hasEnded(claim) || hasEnded(other), 'a bin has one owner in each epoch');
  }
}
