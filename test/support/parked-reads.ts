import { ParkedReads, type ParkedReadsOptions } from '../../src/acceptor/replication/reads/parked-reads.js';
import { SafeTime } from '../../src/acceptor/replication/reads/safe-time.js';

/** The reads of a follower with fresh data, and no keys that expire. */
export function parkedReads(options: Partial<ParkedReadsOptions> = {}): ParkedReads {
  return new ParkedReads({
    ports: [],
    ask: () => {},
    publish: () => {},
    lane: {
      hasLease: () => false,
      isFresh: () => true,
      isCommitStalled: () => false,
      uncommittedMs: Number.POSITIVE_INFINITY,
    },
    safeTime: new SafeTime([]),
    now: () => 0,
    arrivalOf: (connection) => connection?.lastRead ?? 0,
    earlierWrites: () => 0,
    runCommitted: () => {},
    ...options,
  });
}
