/** A sample of every kind of HTML report, for previewing them in a browser. */
import { comparePage, runPage, sweepPage } from '../../../../../src/cli/load/report/index.js';
import type { LoadResult } from '../../../../../src/cli/load/result/result.js';
import { deadResult, sampleResult } from './sample.js';
import { sampleSweep } from './sample-sweep.js';

/** A run that has every part of a report, and an earlier one. */
export function sampleWithBaseline(): [LoadResult, LoadResult] {
  const command = "ringshard load redis://127.0.0.1:6379 --rate 84k --slo 'p99<2ms,errors<1%' --json before.json";
  const before = { ...sampleResult({ seed: 3, seconds: 10, median: 260 }), server: 'Redis 7.0.15', command };
  const run = sampleResult({ errors: true, seconds: 10, stallAt: 5 });
  const series = run.series.map((point) => (point.at > 7 ? { ...point, succeeded: point.succeeded >> 1 } : point));
  const objectives = [
    { text: 'p99<2ms', measured: 2500, met: false },
    { text: 'errors<1%', measured: 0.001, met: true },
  ];
  const subject = { server: 'ringshard 0.1.0', command: command.replace('--json', '--html report.html --baseline') };
  return [{ ...run, ...subject, series, objectives }, before];
}

export function samplePages(): Map<string, string> {
  const before = sampleResult({ seed: 3, open: false });
  const after = sampleResult({ seed: 4, open: false, median: 200, rate: 80_000, stallAt: 30 });
  return new Map([
    ['run', runPage(sampleResult({ errors: true, stallAt: 20 }))],
    ['baseline', runPage(...sampleWithBaseline())],
    ['short-run', runPage(sampleResult({ open: false, seconds: 2 }))],
    ['failed-run', runPage(deadResult())],
    ['compare', comparePage(before, after)],
    ['sweep', sweepPage(sampleSweep())],
    ['sweep-with-loss', sweepPage(sampleSweep({ seed: 9, loss: true }))],
  ]);
}
