/** Selects the rate steps that the queueing model is fitted to. */
import type { ResponsePoint } from '../model/queueing.js';
import type { Judged } from './judge.js';

/**
 * The steps that were clearly in a steady state. In overload the queue grows throughout the step, so its mean is
 * meaningless, and a rate within the tolerated shortfall of the capacity may already be overload. Once a step has
 * saturated the server, the highest achieved rate serves as the capacity.
 */
export function steadyPoints(judged: readonly Judged[]): ResponsePoint[] {
  // A generator that falls short has not found the server's limit.
  const saturated = judged.some(({ step, keptUp }) => step.generatorValid && !keptUp);
  const most = saturated ? Math.max(...judged.map(({ step }) => step.achieved)) : Number.POSITIVE_INFINITY;
  return judged
    .filter(({ step, keptUp, shortfallAllowed }) => keptUp && step.offered < most * (1 - shortfallAllowed))
    .map(({ step }) => ({ rate: step.offered, response: step.response ?? step.latency.mean }));
}
