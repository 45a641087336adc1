/** The latency histograms of /metrics. */
import { expect, it } from 'vitest';
import type { CommandMetrics } from '../../../src/acceptor/stats/command-stats.js';
import { Durations } from '../../../src/acceptor/stats/durations.js';
import { CommandTimes } from '../../../src/http/metrics/command-times.js';
import { MetricsText } from '../../../src/http/metrics/text.js';

function scrape(times: CommandTimes, calls: number, histogram: number[], timedMicros: number, resets = 0) {
  const timed = histogram.reduce((sum, n) => sum + n, 0);
  const get: CommandMetrics = { calls, micros: 0, timed, timedMicros, failed: 0, rejected: 0, histogram };
  times.update(new Map([['get', get]]), resets);
  return times.totals.get('get');
}

it('scales only the samples since the last scrape, so that no bucket falls', () => {
  const times = new CommandTimes();
  expect(scrape(times, 1000, [0, 0, 1], 2)).toEqual({ buckets: [0, 0, 1000], micros: 2000 });
  // Scaling all samples would leave 101 calls in the last bucket.
  expect(scrape(times, 1010, [9, 0, 1], 6.5)).toEqual({ buckets: [10, 0, 1000], micros: 2005 });
});

it('waits for a first sample, and uses the old ones if there is no new one', () => {
  const times = new CommandTimes();
  expect(scrape(times, 5, [0, 0, 0], 0)).toBeUndefined();
  expect(scrape(times, 6, [0, 1, 0], 1)).toEqual({ buckets: [0, 6, 0], micros: 6 });
  expect(scrape(times, 8, [0, 1, 0], 1)).toEqual({ buckets: [0, 8, 0], micros: 8 });
});

it('goes on after CONFIG RESETSTAT, and ignores a count that dips while a split request runs', () => {
  const times = new CommandTimes();
  scrape(times, 10, [0, 1, 0], 1);
  expect(scrape(times, 8, [0, 1, 0], 1)?.buckets).toEqual([0, 10, 0]);
  expect(scrape(times, 20, [0, 0, 1], 2, 1)).toEqual({ buckets: [0, 10, 20], micros: 50 });
});

it('writes cumulative buckets, with the values beyond both ends', () => {
  const durations = new Durations();
  for (const micros of [0.5, 4, 5, 1e6]) durations.note(micros, 2);
  const text = new MetricsText();
  text.addHistogram({ name: 't', help: 'Time', unit: 1e6, first: 4, last: 8 }, durations, { cmd: 'get' });
  expect(text.toString()).toBe(`# HELP t Time
# TYPE t histogram
t_bucket{cmd="get",le="0.000004"} 4
t_bucket{cmd="get",le="0.000008"} 6
t_bucket{cmd="get",le="+Inf"} 8
t_sum{cmd="get"} 2.000019
t_count{cmd="get"} 8
`);
});
