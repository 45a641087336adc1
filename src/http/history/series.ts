/** The figures that the history keeps. Counters are kept as rates per second. */

/** How many of each second's most called commands are kept. */
export const TOP_COMMANDS = 5;

export const SERIES = [
  ...['commands', 'hits', 'misses', 'errors', 'bytesIn', 'bytesOut', 'evicted', 'expired'],
  // Microseconds in the engine.
  ...['p50', 'p99', 'slowest'],
  // Microseconds by which the main thread was late at most, and CPU time of the process in cores.
  ...['late', 'cpu'],
  ...['used', 'limit', 'keys', 'clients', 'blocked'],
  ...['direct', 'ring', 'queued', 'rings', 'ringsBack'],
  // Entries of the Raft log, and the microseconds of its last sync.
  ...['commits', 'pending', 'lag', 'sync'],
  // What this node has proposed in the leaderless database.
  ...['paxosChanges', 'paxosReads', 'paxosConflicts'],
] as const;

/** One second. A figure that is missing is unknown, which is not the same as 0. */
export interface Point {
  readonly figures: { readonly [name in (typeof SERIES)[number]]?: number | undefined };
  /** At most TOP_COMMANDS names, each with its calls per second. */
  readonly top: readonly (readonly [name: string, calls: number])[];
}
