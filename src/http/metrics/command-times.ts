/**
 * Turns the commands' timing samples into counters for Prometheus. Scaling all samples up to all calls, as LATENCY
 * HISTOGRAM does, gives numbers that can fall, which `rate()` takes for a restart. So each scrape scales only the samples
 * since the previous one, and adds the result to totals that never fall.
 */

import type { CommandMetrics } from '../../acceptor/stats/command-stats.js';
import { sum } from '../../base/sum.js';

export interface TimeTotals {
  /** Estimated calls in the buckets of `CommandMetrics.histogram`; not whole numbers. */
  readonly buckets: number[];
  micros: number;
}

export class CommandTimes {
  readonly totals = new Map<string, TimeTotals>();
  /** What the totals include. */
  readonly #counted = new Map<string, CommandMetrics>();
  #resets = 0;

  /** `resets` counts how often the statistics were set to zero. */
  update(metrics: ReadonlyMap<string, CommandMetrics>, resets: number): void {
    if (resets !== this.#resets) this.#counted.clear();
    this.#resets = resets;
    for (const [name, now] of metrics) {
      const before = this.#counted.get(name);
      const calls = now.calls - (before?.calls ?? 0);
      // Calls of a command that has no sample yet are counted with the first one.
      if (calls <= 0 || now.timed <= 0) continue;
      const totals = this.totals.getOrInsertComputed(name, () => ({ buckets: now.histogram.map(() => 0), micros: 0 }));
      const since = before !== undefined && now.timed > before.timed ? before : undefined;
      const micros = Math.max(0, now.timedMicros - (since?.timedMicros ?? 0));
      totals.micros += (calls * micros) / (now.timed - (since?.timed ?? 0));
      const counts = now.histogram.map((n, i) => Math.max(0, n - (since?.histogram[i] ?? 0)));
      const scale = calls / Math.max(1, sum(counts));
      for (const [i, n] of counts.entries()) totals.buckets[i] = (totals.buckets[i] as number) + n * scale;
      this.#counted.set(name, now);
    }
  }
}
