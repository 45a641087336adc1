/** The warning about unsteady runs. */
import { expect, it } from 'vitest';
import type { SeriesPoint } from '../../../../../src/cli/load/result/result.js';
import { unsteadiness } from '../../../../../src/cli/load/result/steadiness.js';

function signs(seconds: number, of: (second: number) => Partial<SeriesPoint>): string[] {
  const usual = { seconds: 1, succeeded: 10_000, failed: 0, p50: 100, p99: 200, p999: 300, max: 400, stall: 0 };
  return unsteadiness({ series: Array.from({ length: seconds }, (_, i) => ({ ...usual, at: i + 1, ...of(i) })) });
}

it('accepts noise, one bad second in a long run, and a short last interval', () => {
  expect(signs(10, (i) => ({ succeeded: 9000 + (i % 3) * 1000 }))).toEqual([]);
  expect(signs(60, (i) => (i === 7 ? { succeeded: 0 } : {}))).toEqual([]);
  expect(signs(6, (i) => (i === 5 ? { seconds: 0.01, succeeded: 1 } : {}))).toEqual([]);
});

it('does not judge a short run, a ramp, or the chance in a few arrivals', () => {
  expect(signs(4, (i) => ({ succeeded: 1000 * (i + 1) }))).toEqual([]);
  expect(signs(10, (i) => ({ offered: 1000 * (i + 1), succeeded: 1000 * (i + 1) }))).toEqual([]);
  expect(signs(10, (i) => ({ offered: 5, succeeded: i, p50: 100 * (i + 1) }))).toEqual([]);
});

it('reports swings, a drift and a growing queue', () => {
  expect(signs(10, (i) => (i === 4 || i === 5 ? { succeeded: 100 } : {}))).toEqual([
    'in 2 of 10 seconds, throughput was over 30 % away from its median',
  ]);
  expect(signs(9, (i) => (i < 3 ? { succeeded: 7500 } : {}))).toEqual([
    'throughput rose by 33 % from the first third of the run to the last',
  ]);
  expect(signs(9, (i) => ({ offered: 12_000, p50: 100 * (i + 1) }))).toEqual([
    'median latency was 4.0 times higher in the last third of the run than in the first',
  ]);
});
