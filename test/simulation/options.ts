/** The options of a run, which determine it completely. */
import type { CanaryName } from './canaries.js';

/** Fault plans: all kinds, leader crashes, process stalls, lost disks. */
export const PLANS = ['all', 'assaults', 'naps', 'losses'] as const;

export type Plan = (typeof PLANS)[number];

export interface SimulationOptions {
  readonly seed: number;
  /** Voters at the start: 3 or 5. */
  readonly voters: number;
  /** Total number of client operations. */
  readonly operations: number;
  readonly plan: Plan;
  /** Also applies hash and set commands to the real engine. */
  readonly engine?: boolean;
  /** An injected bug that the simulation must detect. */
  readonly canary?: CanaryName;
}

/** Indexed by the seed modulo the length. */
const PLANS_DRAWN: readonly Plan[] = ['all', 'assaults', 'all', 'assaults', 'naps', 'losses'];

/** Derives the other options from the seed. */
export function optionsOf(seed: number, operations: number): SimulationOptions {
  return { seed, voters: seed % 3 === 0 ? 5 : 3, operations, plan: PLANS_DRAWN[seed % PLANS_DRAWN.length] ?? 'all' };
}

/** The command that reproduces a run. */
export function replayCommand({ seed, voters, operations, plan, canary, engine }: SimulationOptions): string {
  const flags = (canary === undefined ? '' : ` --canary ${canary}`) + (engine ? ' --engine' : '');
  return `npm run simulate -- --seed ${seed} --voters ${voters} --operations ${operations} --plan ${plan} --runs 1${flags}`;
}
