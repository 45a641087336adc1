/** Condenses the rows' ratios into means and a list of the worst. */

import { ratioOf } from '../support/comparison.js';
import { OURS } from '../support/contestants.js';
import { formatRatio } from '../support/format.js';
import type { Metric } from '../support/metrics.js';
import { geometricMean } from '../support/statistics.js';
import type { HeadedTable } from '../support/table.js';
import { SIZES } from './data.js';

/** A row is listed if its ratio to the best peer is above this. */
const OUTLIER = 1.1;

interface Rated {
  readonly id: string;
  readonly ratio: number;
}

function meanRow(name: string, rated: readonly Rated[]): string[][] {
  if (rated.length === 0) return [];
  const mean = geometricMean(rated.map(({ ratio }) => ratio));
  const outliers = rated.filter(({ ratio }) => ratio > OUTLIER);
  return [[name, String(rated.length), `${formatRatio(mean)}x`, String(outliers.length)]];
}

/** Empty if no peer was measured. */
export function summaryTables(metrics: readonly Metric[]): HeadedTable[] {
  const rated = metrics.flatMap((metric) => {
    const ratio = ratioOf(metric, OURS)?.median;
    return ratio ? [{ id: metric.id, ratio }] : [];
  });
  const ofSize = (name: string): Rated[] => rated.filter(({ id }) => id.startsWith(`${name}/`));
  const means = [...SIZES.flatMap(({ name }) => meanRow(name, ofSize(name))), ...meanRow('all', rated)];
  const worst = rated
    .filter(({ ratio }) => ratio > OUTLIER)
    .sort((a, b) => b.ratio - a.ratio)
    .map(({ id, ratio }) => [id, `${formatRatio(ratio)}x`]);
  return [
    { heading: `Rows above ${OUTLIER}x`, rows: [['', 'ringshard / best peer'], ...worst] },
    { heading: 'Ratios to the best peer', rows: [['', 'rows', 'geometric mean', `above ${OUTLIER}x`], ...means] },
  ].filter(({ rows }) => rows.length > 1);
}
