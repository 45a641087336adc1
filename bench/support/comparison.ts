/** Comparison tables: a row per metric, a column per server, and ratios to the baselines. */

import { formatRatios, formatWithUnit, type Unit } from './format.js';
import type { Metric } from './metrics.js';
import { ratios, spreadOf } from './statistics.js';
import type { HeadedTable } from './table.js';

export interface Column {
  /** The key in `Metric.samples`. */
  readonly name: string;
  readonly title: string;
  /** Replaces the title in ratio headings. */
  readonly short?: string;
  /** Each `ours` column is divided by each `peer` column. An `aside` column has no ratio. */
  readonly role: 'ours' | 'peer' | 'aside';
}

export const RATIO_NOTE =
  'Columns a / b show the median (min..max) of the per-round ratios. Other columns show medians.';
export const BOUNDED_NOTE =
  '* the load generator was the bottleneck in at least one round, so the server may be faster.';

const BETTER: Readonly<Record<Unit, string>> = {
  'per second': 'more',
  us: 'less',
  ms: 'less',
  s: 'less',
  ns: 'less',
  bytes: 'less',
  percent: '',
  count: '',
  times: 'less',
};

/** Builds one table per metric group, with only the columns that have samples in it. */
export function comparisonTables(metrics: readonly Metric[], columns: readonly Column[]): HeadedTable[] {
  return [...new Set(metrics.map(({ group }) => group))].map((heading) => {
    const some = metrics.filter(({ group }) => group === heading);
    const used = columns.filter(({ name }) => some.some(({ samples }) => samples[name] !== undefined));
    const peers = some.every(isGeneratorMetric) ? [] : used.filter(({ role }) => role === 'peer');
    const pairs = used.filter(({ role }) => role === 'ours').flatMap((own) => peers.map((peer) => ({ own, peer })));
    const better = some.map((metric) => (isGeneratorMetric(metric) ? '' : (metric.better ?? BETTER[metric.unit])));
    const isOneBetter = better.some((word) => word !== '');
    const names = [
      '',
      ...used.map(({ title }) => title),
      ...pairs.map(({ own, peer }) => `${own.short ?? own.title} / ${peer.short ?? peer.title}`),
    ];
    const rows = some.map((metric, i) => [
      metric.label,
      ...used.map(({ name }) => valueText(metric, name)),
      ...pairs.map(({ own, peer }) => ratioText(metric, own.name, peer.name)),
      ...(isOneBetter ? [better[i] as string] : []),
    ]);
    return { heading, rows: [isOneBetter ? [...names, 'better'] : names, ...rows] };
  });
}

/** Metrics about the load generator do not rank servers. */
function isGeneratorMetric({ id }: Metric): boolean {
  return id.includes('/generator');
}

/** Shows only the median. The spread is shown for ratios, where machine noise mostly cancels out. */
function valueText({ samples, unit, bounded }: Metric, name: string): string {
  const spread = spreadOf(samples[name] ?? []);
  return spread === undefined ? '-' : `${formatWithUnit(spread.median, unit)}${bounded.includes(name) ? ' *' : ''}`;
}

function ratioText(metric: Metric, own: string, peer: string): string {
  if (isGeneratorMetric(metric)) return '';
  const spread = spreadOf(ratios(metric.samples[own] ?? [], metric.samples[peer] ?? []));
  return spread === undefined ? '-' : formatRatios(spread);
}
