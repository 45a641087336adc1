/** INFO latencystats: latency percentiles per command, in microseconds. */

import type { Environment } from '../../../acceptor/environment.js';
import type { CommandMetrics } from '../../../acceptor/stats/command-stats.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { Fields, Section } from './section.js';

/** `percentiles` are numbers from 0 to 100. Commands that were never timed are left out. */
export function latencyFields(metrics: ReadonlyMap<string, CommandMetrics>, percentiles: readonly number[]): Fields {
  const fields: Record<string, string> = {};
  for (const [name, { histogram }] of metrics) {
    if (!histogram.some((count) => count > 0)) continue;
    const values = percentiles.map((p) => `p${p}=${percentile(histogram, p).toFixed(3)}`);
    fields[`latency_percentiles_usec_${name}`] = values.join(',');
  }
  return fields;
}

/** Returns the upper bound, in microseconds, of the bucket that contains the percentile: 1, 1, 2, 4, 8... */
function percentile(histogram: readonly number[], p: number): number {
  const total = histogram.reduce((sum, count) => sum + count, 0);
  let left = Math.max(1, Math.ceil((total * p) / 100));
  for (const [i, count] of histogram.entries()) {
    left -= count;
    if (left <= 0) return 2 ** Math.max(0, i - 1);
  }
  return 0;
}

function fields({ config, stats }: Environment & StatsParts): Fields {
  const { latencyTracking, latencyTrackingInfoPercentiles } = config.current;
  return latencyTracking ? latencyFields(stats.metrics(), latencyTrackingInfoPercentiles) : {};
}

export const LATENCYSTATS: Section<Environment & StatsParts> = {
  names: ['latencystats'],
  title: 'Latencystats',
  isDefault: false,
  fields,
};
