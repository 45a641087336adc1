/** Counts since startup. The field names are public JSON. */
export interface PaxosCounters {
  /** Changes that needed one round trip, and two. */
  fastChanges: number;
  slowChanges: number;
  /** Reads that were answered under a lease, and by a majority. */
  leaseReads: number;
  quorumReads: number;
  /** Rounds that lost against another proposer. */
  conflicts: number;
  /** Tombstones that this node has removed. */
  forgotten: number;
}
