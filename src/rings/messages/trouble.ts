/** The reasons for which a node cannot serve, and all times after which a silence counts as a failure. */

/** By the status that /readyz shows. The texts follow `CLUSTERDOWN`. */
export const TROUBLES = {
  'no leader': 'there is no leader',
  'cut off': "the leader can't be reached",
  'disk hangs': "this node can't write its log: its disk does not answer",
  'log failed': "this node can't write its log",
  'log stalled': 'the log does not advance on this node',
  removed: 'this node was removed from the cluster',
} as const;

export type Trouble = keyof typeof TROUBLES;

/** Three of the longest election timeouts, which allows for two split votes. */
const ELECTIONS_TICKS = 60;

/** A node is down once its trouble has lasted this many ticks. A long timeout says that clients would rather wait. */
export function overdueTicks(tickMs: number, writeTimeoutMs: number): number {
  return Math.max(ELECTIONS_TICKS, Math.ceil(writeTimeoutMs / 2 / tickMs));
}

/** A node waits this multiple of a time that another node's clock measures. */
export const CLOCK_DRIFT = 1.15;
/** About as long as a group takes to replace its leader. */
export const PROBE_TICKS = 16;
/** The roster's lease lasts as long as it takes to find a member silent. */
export const LEASE_ROUNDS = 6;
const ROUND_TICKS = 5;
/** How often groups exchange their reports. */
export const GOSSIP_MS = 1000;

/** With the drift, it ends before a follower that is cut off goes down. */
export function forwardLeaseMs(tickMs: number): number {
  return Math.max(2500, 50 * tickMs);
}

/** A cache's lookups wait until a trouble has lasted this long. It outlasts a pause or an election. */
export const MISS_WAIT_MS = 5000;

/** Nodes without a disk wait this long for silent ones that have their data. Then they begin anew, if they are a majority. */
export const PATIENCE_MS = 10_000;

/** The times between the groups of a partitioned cluster. The least values allow for stalls, which no tick shortens. */
export interface FailureTimes {
  /** A round of the roster. */
  readonly roundMs: number;
  /** The limit on a login, and on a question that needs no work. */
  readonly answerMs: number;
  /** Requests stop waiting for a silent node: if it leads no group, and if it does. */
  readonly replacedMs: number;
  readonly unreachableMs: number;
  /** A group whose leader has not reported for this long is down, and a node that has failed is tried last. */
  readonly downMs: number;
  /** A node that answers probes may wait once for a bin and once for its log before it answers a request. */
  readonly requestMs: number;
  readonly patienceMs: number;
}

export function failureTimes(options: {
  readonly clusterTick: number;
  readonly clusterWriteTimeout: number;
}): FailureTimes {
  const { clusterTick: tickMs, clusterWriteTimeout: writeTimeoutMs } = options;
  const answerMs = Math.max(2000, LEASE_ROUNDS * ROUND_TICKS * tickMs);
  return {
    roundMs: ROUND_TICKS * tickMs,
    answerMs,
    replacedMs: PROBE_TICKS * tickMs,
    // The rest of the time is for finding out about the writes in flight.
    unreachableMs: Math.max(answerMs, 0.7 * overdueTicks(tickMs, writeTimeoutMs) * tickMs),
    downMs: answerMs + 2 * GOSSIP_MS,
    requestMs: 2 * writeTimeoutMs + 500,
    patienceMs: Math.max(PATIENCE_MS, ELECTIONS_TICKS * tickMs),
  };
}

export const REPLACED = 'TRYAGAIN this node was replaced as the leader';
