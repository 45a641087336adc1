/**
 * `ringshard load sweep`: measures and models throughput against connections (scaling.ts) and response time against
 * rate (rates.ts), and finds the knee, the highest sustained rate.
 */
import { findKnee } from '../model/knee.js';
import type { ResponsePoint } from '../model/queueing.js';
import { fitQueueing } from '../model/queueing.js';
import { fitScalability } from '../model/scalability.js';
import type { SweepSettings } from '../options/request.js';
import type { Plan } from '../plan/plan.js';
import type { LoadResult, Settings } from '../result/result.js';
import type { RunPlan } from '../run/observer.js';
import type { Judged } from './judge.js';
import type { SweepObserver } from './observer.js';
import { arrivalsOf, stepObjectives } from './plans.js';
import { RateSearch } from './rates.js';
import type { SweepResult } from './result.js';
import { type PhaseEnd, StepRunner } from './runner.js';
import { bestThroughput, measureScaling, type Scaling } from './scaling.js';

/**
 * A failed step ends the sweep, except that the rate steps still follow a failed scaling step if some throughput was
 * measured. The result has all measurements so far, and the models that can be fitted to them.
 */
export async function runSweep(
  plan: Plan,
  settings: SweepSettings,
  run: RunPlan,
  observer: SweepObserver,
): Promise<{ readonly result: SweepResult }> {
  const runner = new StepRunner(plan, run, observer);
  const rates = settings.rates?.length === 0 ? undefined : settings.rates;
  const search = new RateSearch(plan, settings.stepSeconds, runner, observer);
  const connections = connectionsOf(plan, settings, rates);
  const scaling = await measureScaling(plan, connections, settings.stepSeconds, runner, observer);
  const best = bestThroughput(scaling.points);
  const ending = shouldSearchRates(scaling, best) ? await search.search(rates, best) : scaling;
  if (runner.first === undefined) throw new Error('a sweep without a step');
  return { result: assemble(plan, scaling, search, ending, runner.first) };
}

/** With neither connection counts nor rates, one step with the plan's connections provides a basis for the rates. */
function connectionsOf(plan: Plan, { connections }: SweepSettings, rates: readonly number[] | undefined) {
  return connections.length === 0 && rates === undefined ? [plan.connections] : connections;
}

function shouldSearchRates({ points, end }: Scaling, best: number): boolean {
  return end === 'complete' ? best > 0 || points.length === 0 : end === 'failed' && best > 0;
}

function assemble(plan: Plan, scaling: Scaling, search: RateSearch, ending: PhaseEnd, first: LoadResult): SweepResult {
  const { judged } = search;
  const steps = judged.map(({ step }) => step);
  const failure = ending.failure ?? scaling.failure;
  const scalability = fitScalability(scaling.points);
  const queueing = fitQueueing(steadyPoints(judged));
  const knee = findKnee(steps);
  return {
    format: 'ringshard-sweep',
    version: 1,
    startedAt: first.startedAt,
    end: ending.end,
    ...(failure === undefined ? {} : { failure }),
    settings: settingsOf(plan, first),
    machine: first.machine,
    objectives: stepObjectives(plan).map(({ text }) => text),
    scaling: scaling.points,
    ...(scalability === undefined ? {} : { scalability }),
    steps,
    ...(queueing === undefined ? {} : { queueing }),
    ...(knee === undefined ? {} : { knee }),
  };
}

/** The settings shared by the rate steps: those of the first step, with its step-specific fields replaced. */
function settingsOf(plan: Plan, { settings }: LoadResult): Settings {
  const { schedule, offered, ...rest } = settings;
  const { connections, threads } = plan;
  return { ...rest, load: 'open loop', arrivals: arrivalsOf(plan), connections, threads };
}

/**
 * Selects the rate steps that the queueing model is fitted to: those that were clearly in a steady state. In
 * overload the queue grows throughout the step, so its mean is meaningless, and a rate within the tolerated shortfall
 * of the capacity may already be overload. Once a step has saturated the server, the highest achieved rate serves as
 * the capacity.
 */
export function steadyPoints(judged: readonly Judged[]): ResponsePoint[] {
  // A generator that falls short has not found the server's limit.
  const saturated = judged.some(({ step, keptUp }) => step.generatorValid && !keptUp);
  const most = saturated ? Math.max(...judged.map(({ step }) => step.achieved)) : Number.POSITIVE_INFINITY;
  return judged
    .filter(({ step, keptUp, shortfallAllowed }) => keptUp && step.offered < most * (1 - shortfallAllowed))
    .map(({ step }) => ({ rate: step.offered, response: step.response ?? step.latency.mean }));
}
