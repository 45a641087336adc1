/** What the commands did between two readings of their statistics: the most called ones, and their latency. */

import type { CommandMetrics } from '../../acceptor/stats/command-stats.js';
import { sum } from '../../base/sum.js';
import { STAT_SAMPLE_BUCKETS } from '../../engine/layout/stats.js';
import { type Point, TOP_COMMANDS } from './series.js';

export type Metrics = ReadonlyMap<string, Pick<CommandMetrics, 'calls' | 'histogram'>>;

interface Activity {
  readonly top: Point['top'];
  /** Upper bounds of buckets, in microseconds. Empty if no command was timed. */
  readonly latency: Pick<Point['figures'], 'p50' | 'p99' | 'slowest'>;
}

export function activityBetween(before: Metrics, now: Metrics, seconds: number): Activity {
  const rates: [string, number][] = [];
  const buckets = new Array<number>(STAT_SAMPLE_BUCKETS).fill(0);
  for (const [name, { calls: total, histogram }] of now) {
    const old = before.get(name);
    const calls = total - (old?.calls ?? 0);
    if (calls <= 0) continue;
    rates.push([name, calls / seconds]);
    const timed = histogram.map((count, i) => Math.max(0, count - (old?.histogram[i] ?? 0)));
    // Rare commands are always timed and frequent ones seldom, so a sample stands for its share of the calls.
    const weight = calls / Math.max(1, sum(timed));
    timed.forEach((count, i) => {
      buckets[i] = (buckets[i] as number) + count * weight;
    });
  }
  const top = rates.sort((a, b) => b[1] - a[1]).slice(0, TOP_COMMANDS);
  if (sum(buckets) === 0) return { top, latency: {} };
  return { top, latency: { p50: bound(buckets, 0.5), p99: bound(buckets, 0.99), slowest: bound(buckets, 1) } };
}

/** The bounds are 1, 1, 2, 4, 8... The sums are made in one order, so that a share of 1 is reached exactly. */
function bound(buckets: readonly number[], share: number): number {
  const wanted = sum(buckets) * share;
  let seen = 0;
  const bucket = buckets.findIndex((count) => {
    seen += count;
    return seen >= wanted;
  });
  return 2 ** Math.max(0, bucket - 1);
}
