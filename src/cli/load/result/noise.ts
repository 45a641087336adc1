/**
 * Tests whether two runs differ by more than their second-to-second noise. It uses the Mann-Whitney rank test, which is
 * robust against an outlier, on batch means, because adjacent seconds are correlated. It cannot detect run-to-run
 * variation.
 */

/** Fewer seconds give too few batches for the test to reach significance. */
export const SECONDS_MIN = 10;
const BATCHES_MAX = 20;

/** Two-sided 99 % quantile of the normal distribution. */
const QUANTILE = 2.5758;

/** Identical runs differ by this much even on a quiet machine. */
const CHANGE_MIN = 0.02;

export type Change = 'more' | 'less' | 'none' | 'unknown';

/** The direction in which the per-second values have changed. */
export function changeOf(before: readonly number[], after: readonly number[]): Change {
  if (before.length < SECONDS_MIN || after.length < SECONDS_MIN) return 'unknown';
  const a = mean(before);
  const b = mean(after);
  const small = Math.abs(b - a) <= CHANGE_MIN * Math.max(Math.abs(a), Math.abs(b));
  const score = rankScore(batches(before), batches(after));
  // Also inconclusive if ranks and means disagree, as they can with a few large outliers.
  if (small || Math.abs(score) <= QUANTILE || score > 0 !== b > a) return 'none';
  return score > 0 ? 'more' : 'less';
}

function batches(values: readonly number[]): number[] {
  const count = Math.min(BATCHES_MAX, Math.floor(values.length / 2));
  return Array.from({ length: count }, (_, batch) => {
    const from = Math.floor((batch * values.length) / count);
    const to = Math.floor(((batch + 1) * values.length) / count);
    return mean(values.slice(from, to));
  });
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** The z-score of the second sample's rank sum, corrected for ties. */
function rankScore(first: readonly number[], second: readonly number[]): number {
  const all = [...first, ...second].sort((a, b) => a - b);
  const count = all.length;
  const rankOf = new Map<number, number>();
  let ties = 0;
  for (let from = 0; from < count;) {
    const to = all.lastIndexOf(all[from] ?? 0) + 1;
    rankOf.set(all[from] ?? 0, (from + 1 + to) / 2);
    ties += (to - from) ** 3 - (to - from);
    from = to;
  }
  const ranks = second.reduce((sum, value) => sum + (rankOf.get(value) ?? 0), 0);
  const expected = (second.length * (count + 1)) / 2;
  const variance = ((first.length * second.length) / 12) * (count + 1 - ties / (count * (count - 1)));
  return variance <= 0 ? 0 : (ranks - expected) / Math.sqrt(variance);
}
