/** Evaluates a run against its objectives (`--slo p99<2ms`). */
import type { Objective } from '../plan/plan.js';
import { decodeHistogram, microsAt } from './histogram.js';
import type { LoadResult, ObjectiveResult, OperationResult } from './result.js';

/** Each result's `measured` has the unit of the objective's limit. */
export function evaluate(objectives: readonly Objective[], { totals }: Pick<LoadResult, 'totals'>): ObjectiveResult[] {
  return objectives.map((objective) => {
    const measured = measure(objective.metric, totals);
    return { text: objective.text, measured, met: judged(objective, totals) && compare(objective, measured) };
  });
}

/** The failed share of all completed requests; 1 if none succeeded. */
export function errorShare({ succeeded, failed }: Pick<OperationResult, 'succeeded' | 'failed'>): number {
  return succeeded === 0 ? 1 : failed / (succeeded + failed);
}

function measure(metric: Objective['metric'], totals: OperationResult): number {
  switch (metric) {
    case 'throughput':
      return totals.throughput;
    case 'errors':
      return errorShare(totals);
    case 'mean':
      return totals.latency.mean;
    case 'max':
      return totals.latency.max;
    default:
      return microsAt(decodeHistogram(totals.latency.histogram), Number(metric.slice(1)));
  }
}

/** A latency objective cannot be met without a successful reply. */
function judged({ metric }: Objective, { succeeded, latency }: OperationResult): boolean {
  return metric === 'throughput' || metric === 'errors' || (succeeded > 0 && latency.count > 0);
}

function compare({ comparison, limit }: Objective, measured: number): boolean {
  switch (comparison) {
    case '<':
      return measured < limit;
    case '<=':
      return measured <= limit;
    case '>':
      return measured > limit;
    case '>=':
      return measured >= limit;
  }
}
