/** Compares two runs: their metrics, whether each change exceeds the noise, and caveats. */
import { missedBytesShare, missShare } from './misses.js';
import { changeOf, SECONDS_MIN } from './noise.js';
import { errorShare } from './objectives.js';
import type { Latency, LoadResult, SeriesPoint, ServerUsage, Settings } from './result.js';
import { unsteadiness } from './steadiness.js';

/** `uneven`: the whole runs differ by far, but most of their seconds do not. */
export type Verdict = 'better' | 'worse' | 'noise' | 'uneven' | 'unknown';

/** No change by this factor is called noise. */
const LARGE_FACTOR = 2;

export interface Difference {
  readonly name: string;
  readonly unit: 'latency' | 'rate' | 'share' | 'bytes';
  /** Undefined if that run has no value for the metric. */
  readonly before?: number;
  readonly after?: number;
  /** after / before. */
  readonly ratio?: number;
  readonly verdict: Verdict;
}

export interface Comparison {
  readonly differences: readonly Difference[];
  /** Caveats, one line each. */
  readonly remarks: readonly string[];
}

interface ComparedMetric {
  readonly name: string;
  readonly unit: Difference['unit'];
  readonly better: 'more' | 'less';
  readonly of: (result: LoadResult) => number | undefined;
  /** The per-second value for the noise test. Undefined if the series does not record this metric. */
  readonly second?: (point: SeriesPoint) => number | undefined;
  /** It is left out unless it is above 0 in one of the runs. */
  readonly isOptional?: boolean;
}

const METRICS: readonly ComparedMetric[] = [
  {
    name: 'throughput',
    unit: 'rate',
    better: 'more',
    of: ({ totals }) => totals.throughput,
    second: ({ succeeded, seconds }) => succeeded / seconds,
  },
  {
    name: 'errors',
    unit: 'share',
    better: 'less',
    of: ({ totals }) => errorShare(totals),
    second: (point) => (point.succeeded + point.failed === 0 ? undefined : errorShare(point)),
  },
  { name: 'misses', unit: 'share', better: 'less', of: ({ totals }) => missShare(totals), isOptional: true },
  {
    name: 'missed bytes',
    unit: 'share',
    better: 'less',
    of: ({ totals }) => missedBytesShare(totals),
    isOptional: true,
  },
  latencyMetric('mean', (latency) => latency.mean),
  latencyMetric(
    'p50',
    (latency) => latency.p50,
    (point) => point.p50,
  ),
  latencyMetric('p90', (latency) => latency.p90),
  latencyMetric(
    'p99',
    (latency) => latency.p99,
    (point) => point.p99,
  ),
  latencyMetric(
    'p99.9',
    (latency) => latency.p999,
    (point) => point.p999,
  ),
  latencyMetric('p99.99', (latency) => latency.p9999),
  latencyMetric('max', (latency) => latency.max),
  usageMetric('memory of the data', 'bytes', ({ usedBytes }) => usedBytes),
  usageMetric('resident memory', 'bytes', ({ residentBytes }) => residentBytes),
  usageMetric('CPU time', 'latency', ({ cpuSeconds }) => cpuSeconds * 1e6),
];

export function compareResults(before: LoadResult, after: LoadResult): Comparison {
  const judgeable = [before, after].every(({ end, generator }) => end !== 'failed' && generator.valid);
  const shown = METRICS.filter(({ isOptional, of }) => !isOptional || of(before) || of(after));
  const differences = shown.map((metric) => difference(metric, before, after, judgeable));
  return { differences, remarks: remarksOn(before, after) };
}

function usageMetric(name: string, unit: Difference['unit'], of: (usage: ServerUsage) => number): ComparedMetric {
  return { name, unit, better: 'less', of: ({ usage }) => usage && of(usage), isOptional: true };
}

function latencyMetric(
  name: string,
  of: (latency: Latency) => number,
  second?: (point: SeriesPoint) => number,
): ComparedMetric {
  const metric: ComparedMetric = {
    name,
    unit: 'latency',
    better: 'less',
    of: ({ totals }) => (totals.succeeded > 0 && totals.latency.count > 0 ? of(totals.latency) : undefined),
  };
  if (second === undefined) return metric;
  return { ...metric, second: (point) => (point.succeeded > 0 ? second(point) : undefined) };
}

function difference(metric: ComparedMetric, before: LoadResult, after: LoadResult, judgeable: boolean): Difference {
  const a = metric.of(before);
  const b = metric.of(after);
  return {
    name: metric.name,
    unit: metric.unit,
    ...(a !== undefined && { before: a }),
    ...(b !== undefined && { after: b }),
    ...(a !== undefined && b !== undefined && a > 0 && { ratio: b / a }),
    verdict: judgeable && a !== undefined && b !== undefined ? verdict(metric, before, after, [a, b]) : 'unknown',
  };
}

function verdict(
  { second, better }: ComparedMetric,
  before: LoadResult,
  after: LoadResult,
  [a, b]: [number, number],
): Verdict {
  if (second === undefined) return 'unknown';
  const change = changeOf(secondsOf(before, second), secondsOf(after, second));
  if (change === 'unknown') return 'unknown';
  // The result is inconclusive if the per-second mean and the whole run's value move in opposite directions.
  if (change === 'none' || b > a !== (change === 'more'))
    return Math.max(a, b) > LARGE_FACTOR * Math.min(a, b) ? 'uneven' : 'noise';
  return change === better ? 'better' : 'worse';
}

/** The per-second values, without a last interval shorter than half a second. */
function secondsOf({ series }: LoadResult, second: NonNullable<ComparedMetric['second']>): number[] {
  return series.flatMap((point) => (point.seconds < 0.5 ? [] : (second(point) ?? [])));
}

function remarksOn(before: LoadResult, after: LoadResult): string[] {
  const remarks: string[] = [];
  for (const [which, run] of [['first', before] as const, ['second', after] as const]) {
    remarks.push(...(run.trace?.warnings ?? []).map((warning) => `In the ${which} run, ${warning}`));
    if (run.end === 'failed') remarks.push(`The ${which} run failed: ${run.failure ?? 'it could not go on'}`);
    if (run.end === 'interrupted') remarks.push(`The ${which} run was interrupted after ${run.seconds.toFixed(1)} s`);
    if (run.totals.succeeded === 0) remarks.push(`The ${which} run has no successful reply`);
    if (!run.generator.valid) remarks.push(`The ${which} run is invalid: ${run.generator.warnings.join('; ')}`);
    if (run.verification?.passed === false) remarks.push(`The ${which} run failed its verification`);
    for (const line of unsteadiness(run)) remarks.push(`The ${which} run was not steady: ${line}`);
    if (run.series.length < SECONDS_MIN) {
      remarks.push(`The ${which} run is shorter than ${SECONDS_MIN} s: too short to tell a change from noise`);
    }
  }
  return [...remarks, ...settingsThatDiffer(before.settings, after.settings), ...machinesThatDiffer(before, after)];
}

const SETTINGS = [
  'target',
  'protocol',
  'trace',
  'load',
  'arrivals',
  'schedule',
  'connections',
  'pipeline',
  'threads',
  'operations',
  'keys',
  'distribution',
  'values',
  'ttl',
  'maxTtl',
  'timeout',
  'verify',
] as const satisfies readonly (keyof Settings)[];

function settingsThatDiffer(before: Settings, after: Settings): string[] {
  return SETTINGS.filter((name) => before[name] !== after[name]).map(
    (name) => `The settings differ in ${name}: ${before[name] ?? 'none'} → ${after[name] ?? 'none'}`,
  );
}

function machinesThatDiffer({ machine: a }: LoadResult, { machine: b }: LoadResult): string[] {
  if (a.cpu !== b.cpu || a.cores !== b.cores || a.host !== b.host) {
    return [`The machines differ: ${a.host} (${a.cores} × ${a.cpu}) → ${b.host} (${b.cores} × ${b.cpu})`];
  }
  return a.node === b.node ? [] : [`The versions of Node differ: ${a.node} → ${b.node}`];
}
