/** Deliberately injected bugs. Each loses data, serves stale reads or costs the group its leader, and some seed must detect it. */
import { majorityOf } from '../../src/base/majority.js';
import { RULES, type Rules } from '../../src/consensus/raft/rules.js';
import type { Plan } from './options.js';

export type CanaryName =
  | 'vote-twice'
  | 'vote-for-anybody'
  | 'half-is-a-majority'
  | 'quorums-do-not-meet'
  | 'quorum-changes-at-once'
  | 'count-old-terms'
  | 'own-disk-unsynced'
  | 'acknowledge-before-sync'
  | 'disk-that-lies'
  | 'read-without-lease'
  | 'lease-across-a-stall'
  | 'snapshot-lacks-an-entry'
  | 'snapshot-lacks-a-piece'
  | 'empty-disk-votes'
  | 'commit-without-a-holder'
  | 'successor-ignores-leases'
  | 'lease-outlasts-its-leader'
  | 'lease-from-arrival'
  | 'pending-key-missed'
  | 'hung-leader-stays'
  | 'steps-aside-for-nobody'
  | 'steps-aside-for-slow-disks'
  | 'campaigns-without-a-disk'
  | 'election-outruns-the-disks';

/** How a node deviates from correct behaviour. */
export interface Breach {
  readonly rules?: Partial<Rules>;
  /** Votes and acknowledgements are sent before the sync. */
  readonly acksBeforeSync?: boolean;
  /** A crash loses the latest entries even though they were synced. */
  readonly losesSynced?: boolean;
  /** A node that believes it is the leader serves reads without a lease. */
  readonly readsAnyway?: boolean;
  /** Missed ticks do not invalidate the lease. */
  readonly trustsClock?: boolean;
  /** A snapshot's data is older than its index. */
  readonly savesEarly?: boolean;
  /** A snapshot's third chunk is sent in place of its second. */
  readonly skipsChunk?: boolean;
  /** A node that has lost its disk rejoins without readmission. */
  readonly forgetsLoss?: boolean;
  /** Followers ask for read leases. */
  readonly needsLeases?: boolean;
  /** A read under such a lease overlooks the log's last entry. */
  readonly missesKey?: boolean;
}

export interface Canary extends Breach {
  /** The fault plan and group size that expose the bug soonest. */
  readonly plan: Plan;
  readonly voters: 3 | 5;
  readonly writeQuorum?: number;
}

const half = (voters: number): number => voters >> 1;
const LEASED = { plan: 'all', voters: 3, needsLeases: true } as const;

export const CANARIES: Readonly<Record<CanaryName, Canary>> = {
  'vote-twice': { plan: 'all', voters: 3, rules: { mayVote: () => true } },
  'vote-for-anybody': { plan: 'all', voters: 3, rules: { isUpToDate: () => true } },
  'half-is-a-majority': { plan: 'all', voters: 3, rules: { writeQuorum: half, electionQuorum: half } },
  'quorums-do-not-meet': { plan: 'all', voters: 5, writeQuorum: 2, rules: { electionQuorum: majorityOf } },
  'quorum-changes-at-once': { plan: 'all', voters: 3, writeQuorum: 0, rules: { mayChangeAtOnce: () => true } },
  'count-old-terms': { plan: 'all', voters: 3, rules: { mayCount: () => true } },
  'own-disk-unsynced': { plan: 'assaults', voters: 3, rules: { ownMatch: (_, last) => last } },
  'acknowledge-before-sync': { plan: 'assaults', voters: 3, acksBeforeSync: true },
  'disk-that-lies': { plan: 'all', voters: 3, losesSynced: true },
  'read-without-lease': { plan: 'all', voters: 3, readsAnyway: true },
  'lease-across-a-stall': { plan: 'naps', voters: 3, trustsClock: true },
  'snapshot-lacks-an-entry': { plan: 'all', voters: 3, savesEarly: true },
  'snapshot-lacks-a-piece': { plan: 'all', voters: 3, skipsChunk: true },
  'empty-disk-votes': { plan: 'losses', voters: 3, forgetsLoss: true },
  'commit-without-a-holder': { ...LEASED, rules: { commitWithHolders: (quorumIndex) => quorumIndex } },
  'successor-ignores-leases': { ...LEASED, plan: 'handovers', rules: { successorWaits: () => 0 } },
  'lease-outlasts-its-leader': { ...LEASED, voters: 5, rules: { readLeaseTicks: (_, election) => 2 * election } },
  'lease-from-arrival': { ...LEASED, rules: { readLeaseStart: (_, arrivalTick) => arrivalTick } },
  'pending-key-missed': { ...LEASED, missesKey: true },
  'hung-leader-stays': { plan: 'jams', voters: 3, rules: { diskPatience: () => Number.POSITIVE_INFINITY } },
  'steps-aside-for-nobody': { plan: 'jams', voters: 3, rules: { isAhead: () => true } },
  'steps-aside-for-slow-disks': {
    plan: 'jams',
    voters: 3,
    rules: { diskPatience: (_, election) => RULES.diskPatience(0, election) },
  },
  'campaigns-without-a-disk': { plan: 'jams', voters: 3, rules: { awaitsDisk: () => false } },
  'election-outruns-the-disks': { plan: 'jams', voters: 3, rules: { electionDelay: () => 0 } },
};

/** Nothing is broken. */
export const HEALTHY: Breach = {};

export function rulesOf({ rules }: Breach): Rules {
  return { ...RULES, ...rules };
}
