/** Comparison tables: a row per metric, a column per server, and ratios to the baselines. */

import { REDIS_PEERS, type RedisPeer } from '../../test/support/installed.js';
import { formatRatios, formatWithUnit, type Unit } from './format.js';
import type { Metric } from './metrics.js';
import { ratios, type Spread, spreadOf } from './statistics.js';
import type { HeadedTable } from './table.js';

export interface Column {
  /** The key in `Metric.samples`. */
  readonly name: string;
  readonly title: string;
  /** Replaces the title in ratio headings. */
  readonly short?: string;
  /**
   * Each `ours` column is divided by each `peer` column, but of Redis and Valkey only by the better one in each row. An
   * `aside` column has no ratio.
   */
  readonly role: 'ours' | 'peer' | 'aside';
}

export const REDIS_COLUMNS: readonly Column[] = REDIS_PEERS.map(({ name, title }) => ({ name, title, role: 'peer' }));

export const BEST_PEER_NOTE = 'The best peer is Redis or Valkey, whichever has the better median in that row.';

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

/** Whether more or less is better. Empty if the metric does not rank servers. */
function directionOf(metric: Metric): string {
  return isGeneratorMetric(metric) ? '' : (metric.better ?? BETTER[metric.unit]);
}

/** Redis or Valkey, whichever has the better median. Redis, if they tie or the metric does not rank servers. */
export function bestPeer(metric: Metric): RedisPeer | undefined {
  const sign = { more: 1, less: -1 }[directionOf(metric)] ?? 0;
  const measured = REDIS_PEERS.flatMap((peer) => {
    const median = spreadOf(metric.samples[peer.name] ?? [])?.median;
    return median === undefined ? [] : [{ peer, score: sign * median }];
  });
  return measured.sort((a, b) => b.score - a.score)[0]?.peer;
}

/** The spread of a server's per-round ratios to `peer`, which is the best peer unless it is given. */
export function ratioOf(metric: Metric | undefined, server: string, peer?: string): Spread | undefined {
  if (metric === undefined) return undefined;
  return spreadOf(ratios(metric.samples[server] ?? [], metric.samples[peer ?? bestPeer(metric)?.name ?? ''] ?? []));
}

/** What a column of ratios divides by. Without a name, that is each row's best peer. */
interface Divisor {
  readonly title: string;
  readonly name?: string;
}

function divisorsOf(peers: readonly Column[]): Divisor[] {
  const divisors = peers.map(({ name, title, short }) => ({ name, title: short ?? title }));
  const others = divisors.filter(({ name }) => !REDIS_PEERS.some((peer) => peer.name === name));
  const hasBoth = divisors.length - others.length === REDIS_PEERS.length;
  return hasBoth ? [{ title: 'best peer' }, ...others] : divisors;
}

/** Builds one table per metric group, with only the columns that have samples in it. */
export function comparisonTables(metrics: readonly Metric[], columns: readonly Column[]): HeadedTable[] {
  return [...new Set(metrics.map(({ group }) => group))].map((heading) => {
    const some = metrics.filter(({ group }) => group === heading);
    const used = columns.filter(({ name }) => some.some(({ samples }) => samples[name] !== undefined));
    const peers = some.every(isGeneratorMetric) ? [] : divisorsOf(used.filter(({ role }) => role === 'peer'));
    const pairs = used.filter(({ role }) => role === 'ours').flatMap((own) => peers.map((peer) => ({ own, peer })));
    const better = some.map(directionOf);
    const isOneBetter = better.some((word) => word !== '');
    const names = [
      '',
      ...used.map(({ title }) => title),
      ...pairs.map(({ own, peer }) => `${own.short ?? own.title} / ${peer.title}`),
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

function ratioText(metric: Metric, own: string, peer: string | undefined): string {
  if (isGeneratorMetric(metric)) return '';
  const spread = ratioOf(metric, own, peer);
  return spread === undefined ? '-' : formatRatios(spread);
}
