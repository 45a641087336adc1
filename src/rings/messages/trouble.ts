/** The reasons for which a node cannot serve, and the time after which it stops waiting for them to pass. */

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

/** Nodes without a disk wait this long for silent ones that have their data. Then they begin anew, if they are a majority. */
export const PATIENCE_MS = 10_000;
