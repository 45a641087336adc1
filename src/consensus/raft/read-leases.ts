/** The state of read leases: on the leader (grant.ts) and on a follower (hold.ts). */
import type { NodeId } from './entry.js';

export interface Grant {
  /** The serial number of the latest grant to the holder. A release with a lower number is ignored. */
  readonly serial: number;
  /** The leader's tick at which the lease has certainly ended. */
  readonly endTick: number;
  isRevoked: boolean;
}

export class Grants {
  /** The followers that may still hold a lease. Commits wait for them. */
  readonly holders: Map<NodeId, Grant> = new Map();
  /** The tick before which a node that has fallen behind gets no lease. */
  readonly barredUntil: Map<NodeId, number> = new Map();
  serial = 0;
  /** What the quorum had stored at the last tick. */
  quorumIndex = 0;

  /** For how many ticks after this one some lease may still hold. */
  ticksLeft(tick: number): number {
    let left = 0;
    for (const { endTick } of this.holders.values()) left = Math.max(left, endTick - tick);
    return left;
  }
}

export interface ReadLease {
  /** The lease lasts for `ticks` from the start of the follower's tick `since`. */
  readonly since: number;
  readonly ticks: number;
  /** The lease is valid only while the log has this entry of the leader's term. */
  readonly index: number;
}

/** A follower's lease. It ends with the term, or when the leader is given up. */
export class Holding {
  /** The tick of each unanswered request, oldest first. */
  readonly asked: Map<number, number> = new Map();
  lease: ReadLease | undefined = undefined;
  /** The serial number of the latest grant that has arrived. */
  serial = 0;

  /** Grants that are on their way are then ignored too. */
  drop(): void {
    this.asked.clear();
    this.lease = undefined;
    this.serial = 0;
  }
}
