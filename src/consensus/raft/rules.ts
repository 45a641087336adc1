/**
 * Raft's safety rules, and those for slow disks (slow-disk.ts). They are gathered here so that tests can break each one
 * and check that the simulation notices.
 */
import type { NodeId } from './entry.js';
import { electionQuorum, type QuorumSize, writeQuorum } from './quorum.js';

export interface Rules {
  /** One vote per term (section 3.4). */
  mayVote(votedFor: NodeId | '', candidate: NodeId): boolean;
  /** A candidate's log must be as up to date as the voter's, so a leader has all committed entries (section 3.6.1). */
  isUpToDate(lastTerm: number, lastIndex: number, ownTerm: number, ownIndex: number): boolean;
  /** Only entries of the leader's own term are committed by counting; those before them follow (section 3.6.2). */
  mayCount(entryTerm: number, term: number): boolean;
  /** The leader's own match index, given that its log is durable up to `stable` and in memory up to `last`. */
  ownMatch(stable: number, last: number): number;
  /**
   * A repeated probe carries no entries. Heartbeats overtake data and each reply repeats the probe,
   * so copies of a large entry would fill the link.
   */
  mayProbeWithEntries(isRepeated: boolean): boolean;
  /** The voters that commit an entry, confirm a read or renew a lease. */
  readonly writeQuorum: QuorumSize;
  /** The votes that elect a leader. */
  readonly electionQuorum: QuorumSize;
  /** Whether the write quorum may go from one size to another without a joint configuration. */
  mayChangeAtOnce(size: number, nextSize: number): boolean;
  /** The tick at which the lease ends if a quorum acknowledged the heartbeat of tick `heard` (section 6.4.1). */
  leaseEnd(heard: number, electionTicks: number, marginTicks: number): number;
  /** A read lease ends within the leader's, of whose `left` ticks one has begun. Writes may have to wait for its end. */
  readLeaseTicks(left: number, electionTicks: number): number;
  /** A read lease starts at the request, because the grant may have been delayed for any time. */
  readLeaseStart(askedTick: number, arrivalTick: number): number;
  /** An entry is committed once a quorum and all holders have it. */
  commitWithHolders(quorumIndex: number, holdersIndex: number): number;
  /** For how many ticks a leader lets no other be elected, if the read leases that it has granted may last for `ticks`. */
  successorWaits(ticks: number): number;
  /** Whether a voter has stored the entry that the leader's disk still has to. */
  isAhead(match: number, index: number): boolean;
  /** The ticks for which a leader waits for its disk once the others have stored an entry, which took them `ticks`. */
  diskPatience(ticks: number, electionTicks: number): number;
  /** Whether a node may not campaign, because it has waited so long for its disk. */
  awaitsDisk(ticks: number, electionTicks: number): boolean;
  /** Extra ticks for an election, since a voter may have to store first the term and then its vote. 0 <= random < 1. */
  electionDelay(voteTicks: number, random: number): number;
}

export const RULES: Rules = {
  mayVote: (votedFor, candidate) => votedFor === '' || votedFor === candidate,
  isUpToDate: (lastTerm, lastIndex, ownTerm, ownIndex) =>
    lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= ownIndex),
  mayCount: (entryTerm, term) => entryTerm === term,
  ownMatch: (stable) => stable,
  mayProbeWithEntries: (isRepeated) => !isRepeated,
  writeQuorum,
  electionQuorum,
  mayChangeAtOnce: (size, nextSize) => size === nextSize,
  leaseEnd: (heard, electionTicks, marginTicks) => heard + electionTicks - marginTicks,
  readLeaseTicks: (left, electionTicks) => Math.min(left - 1, electionTicks >> 1),
  readLeaseStart: (askedTick) => askedTick,
  commitWithHolders: Math.min,
  successorWaits: (ticks) => ticks,
  isAhead: (match, index) => match >= index,
  diskPatience: (ticks, electionTicks) => 4 * electionTicks + Math.min(3 * ticks, 20 * electionTicks),
  awaitsDisk: (ticks, electionTicks) => ticks >= electionTicks,
  electionDelay: (voteTicks, random) => Math.floor(voteTicks * (2 + 2 * random)),
};
