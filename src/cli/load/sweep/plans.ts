/** Derives the plan of each sweep step from the user's plan. */

import { openLoopPipeline } from '../plan/limits.js';
import type { Load, Objective, Plan } from '../plan/plan.js';
import { leastConnections } from '../plan/typed-workloads.js';

/** Limits of a step's warm-up, in seconds and as a share of the step. Enough to connect and let queues settle. */
const WARMUP_MAX = 1;
const WARMUP_SHARE = 0.25;

/** A closed loop with the plan's pipeline depth. It only measures, so it has no objectives. */
export function closedStep(plan: Plan, connections: number, seconds: number): Plan {
  const threads = Math.min(plan.threads, Math.floor(connections / leastConnections(plan.workload)));
  return { ...stepOf(plan, seconds), load: { kind: 'closed' }, connections, threads, objectives: [] };
}

/** An open loop at a constant rate, on all of the plan's connections. */
export function openStep(plan: Plan, rate: number, seconds: number): Plan {
  const step = stepOf(plan, seconds);
  const phases = [{ from: rate, to: rate, seconds }];
  const load: Load = { kind: 'open', arrivals: arrivalsOf(plan), phases };
  // The plan's pipeline depth applies only to closed-loop steps.
  const pipeline = openLoopPipeline(plan.target.protocol, Math.ceil(plan.connections / plan.threads));
  return { ...step, load, pipeline, objectives: stepObjectives(plan) };
}

/** The objectives of a rate step. Throughput is excluded, because the sweep sets the rate. */
export function stepObjectives(plan: Plan): readonly Objective[] {
  return plan.objectives.filter(({ metric }) => metric !== 'throughput');
}

export function arrivalsOf({ load }: Plan): 'poisson' | 'constant' {
  return load.kind === 'open' ? load.arrivals : 'poisson';
}

/** Steps run for a fixed time and reuse the keys that the first step has preloaded. */
function stepOf({ requests, ...plan }: Plan, seconds: number): Plan {
  const warmup = Math.min(WARMUP_MAX, WARMUP_SHARE * seconds);
  return { ...plan, duration: seconds, warmup, preload: false };
}
