/** The options of a run, which determine it completely. */
import type { CanaryName } from './canaries.js';
import type { PaxosCanary } from './paxos/canaries.js';

/**
 * Fault plans: all kinds, leader crashes, process stalls, lost disks, instant restarts, hanging disks and narrow links,
 * and changes of leader that need no timeout.
 */
export const PLANS = ['all', 'assaults', 'naps', 'losses', 'blinks', 'jams', 'handovers'] as const;

export type Plan = (typeof PLANS)[number];

export interface SimulationOptions {
  readonly seed: number;
  /** Voters at the start: 3 to 5. */
  readonly voters: number;
  /** The write quorum at the start; 0: a majority. If it is given, changing it is one of the faults. */
  readonly writeQuorum?: number | undefined;
  /** Total number of client operations. */
  readonly operations: number;
  readonly plan: Plan;
  /** Also applies hash and set commands to the real engine. */
  readonly engine?: boolean;
  /** An injected bug that the simulation must detect. */
  readonly canary?: CanaryName;
  /** Also runs Paxos on every machine, with clients of its own. */
  readonly paxos?: boolean;
  readonly paxosCanary?: PaxosCanary;
}

/** Indexed by the seed modulo the length. */
const PLANS_DRAWN: readonly Plan[] = ['all', 'assaults', 'all', 'assaults', 'naps', 'losses'];

/** Voters and write quorum of every fifth seed. The length has no factor in common with that of PLANS_DRAWN. */
const QUORUMS_DRAWN = [
  [4, 2],
  [5, 2],
  [3, 1],
  [4, 2],
  [5, 0],
  [4, 1],
  [5, 2],
] as const;

/** Derives the other options from the seed. */
export function optionsOf(seed: number, operations: number): SimulationOptions {
  const plan =
    seed % 11 === 0 ? 'jams' : seed % 13 === 0 ? 'handovers' : (PLANS_DRAWN[seed % PLANS_DRAWN.length] ?? 'all');
  if (seed % 5 !== 0) return { seed, voters: seed % 3 === 0 ? 5 : 3, operations, plan };
  const [voters, writeQuorum] = QUORUMS_DRAWN[seed % QUORUMS_DRAWN.length] ?? [4, 2];
  return { seed, voters, writeQuorum, operations, plan };
}

/** The same with Paxos. Its rounds are so short that only an instant restart falls within one. */
export function paxosOptionsOf(seed: number, operations: number): SimulationOptions {
  return { ...optionsOf(seed, operations), paxos: true, ...(seed % 7 === 0 ? { plan: 'blinks' } : {}) };
}

/** The command that reproduces a run. */
export function replayCommand({
  seed,
  voters,
  writeQuorum,
  operations,
  plan,
  canary: raftCanary,
  engine,
  paxos,
  paxosCanary,
}: SimulationOptions): string {
  const canary = raftCanary ?? paxosCanary;
  const flags =
    ` --write-quorum ${writeQuorum ?? 'fixed'}` +
    (canary === undefined ? '' : ` --canary ${canary}`) +
    (engine ? ' --engine' : '') +
    (paxos ? ' --paxos' : '');
  return `npm run simulate -- --seed ${seed} --voters ${voters} --operations ${operations} --plan ${plan} --runs 1${flags}`;
}
