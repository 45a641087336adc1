/** Compares the measurements with the performance targets. */

import { formatNumber, formatRatios } from '../support/format.js';
import type { Metrics } from '../support/metrics.js';
import { ratios, type Spread, spreadOf } from '../support/statistics.js';
import type { HeadedTable } from '../support/table.js';
import { PEER } from './context.js';
import { TARGETS, type Target } from './targets.js';

export interface Verdict extends Target {
  /** The median and its spread; undefined if it was not measured. */
  readonly measured: Spread | undefined;
  readonly verdict: 'aim reached' | 'reached' | 'missed' | 'not measured';
}

export function judge(metrics: Metrics): Verdict[] {
  return TARGETS.map((target) => {
    const metric =
      metrics.get(target.figure.replace('{generator}', 'redis-benchmark')) ??
      metrics.get(target.figure.replace('{generator}', 'own'));
    const samples = metric?.samples[target.server] ?? [];
    const taken = target.of === 'value' ? samples : ratios(samples, metric?.samples[PEER] ?? []);
    const measured = spreadOf(taken);
    return {
      ...target,
      measured,
      verdict: measured === undefined ? 'not measured' : verdictOn(target, measured.median),
    };
  });
}

function verdictOn({ better, atLeast, aim }: Target, median: number): Verdict['verdict'] {
  const reaches = (limit: number) => (better === 'higher' ? median >= limit : median <= limit);
  if (reaches(aim)) return 'aim reached';
  return reaches(atLeast) ? 'reached' : 'missed';
}

export function targetTable(verdicts: readonly Verdict[]): HeadedTable {
  const limit = ({ of, better }: Target, n: number) => {
    const text = of === 'ratio' && n < 0.1 ? `1/${formatNumber(1 / n)}` : formatNumber(n);
    return `${better === 'higher' ? '>=' : '<='} ${text}${of === 'ratio' ? 'x' : ''}`;
  };
  const rows = verdicts.map((verdict) => {
    const { text, of, measured } = verdict;
    const shown = of === 'ratio' ? measured && formatRatios(measured) : measured && spreadText(measured);
    return [text, limit(verdict, verdict.atLeast), limit(verdict, verdict.aim), shown ?? '-', verdict.verdict];
  });
  return {
    heading: 'Against the targets: ratio to Redis (or value), median of the rounds (min..max)',
    rows: [['', 'required', 'aim', 'measured', ''], ...rows],
  };
}

function spreadText({ median, min, max }: Spread): string {
  return `${formatNumber(median)} (${formatNumber(min)}..${formatNumber(max)})`;
}
