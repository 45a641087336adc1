/** Compares the measurements with the performance targets. */

import { ratioOf } from './comparison.js';
import { formatNumber, formatRatios } from './format.js';
import type { Metrics } from './metrics.js';
import { type Spread, spreadOf } from './statistics.js';
import type { HeadedTable } from './table.js';

export interface Target {
  readonly text: string;
  /** The metric id. `server` is the ringshard variant. */
  readonly figure: string;
  readonly server: string;
  /** The server that a ratio divides by. Default: the better of Redis and Valkey. */
  readonly peer?: string;
  /** `ratio`: relative to the peer. `value`: absolute, in the metric's unit. */
  readonly of: 'ratio' | 'value';
  readonly better: 'higher' | 'lower';
  readonly atLeast: number;
  readonly aim: number;
}

export type Limits = Pick<Target, 'of' | 'better' | 'atLeast' | 'aim'>;

export function timesFaster(atLeast: number, aim: number): Limits {
  return { of: 'ratio', better: 'higher', atLeast, aim };
}

export function shareOf(atLeast: number, aim: number): Limits {
  return { of: 'ratio', better: 'lower', atLeast, aim };
}

export function below(atLeast: number, aim: number): Limits {
  return { of: 'value', better: 'lower', atLeast, aim };
}

export interface Verdict extends Target {
  /** The median and its spread; undefined if it was not measured. */
  readonly measured: Spread | undefined;
  readonly verdict: 'aim reached' | 'reached' | 'missed' | 'not measured';
}

export function judge(metrics: Metrics, targets: readonly Target[]): Verdict[] {
  return targets.map((target) => {
    const metric = metrics.get(target.figure);
    const { of, server, peer } = target;
    const measured = of === 'value' ? spreadOf(metric?.samples[server] ?? []) : ratioOf(metric, server, peer);
    return {
      ...target,
      measured,
      verdict: measured === undefined ? 'not measured' : verdictOn(target, measured.median),
    };
  });
}

function verdictOn({ better, atLeast, aim }: Target, median: number): Verdict['verdict'] {
  const reaches = (limit: number) => (better === 'higher' ? median >= limit : median <= limit);
  if (!reaches(atLeast)) return 'missed';
  return reaches(aim) ? 'aim reached' : 'reached';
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
    heading: 'Against the targets: ratio to the better of Redis and Valkey (or value), median of the rounds (min..max)',
    rows: [['', 'required', 'aim', 'measured', ''], ...rows],
  };
}

function spreadText({ median, min, max }: Spread): string {
  return `${formatNumber(median)} (${formatNumber(min)}..${formatNumber(max)})`;
}
