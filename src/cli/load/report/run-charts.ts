/** The charts of a run: over time, and by percentile. */
import { decodeHistogram, type Histogram, microsAt } from '../result/histogram.js';
import type { LoadResult, OperationResult, SeriesPoint } from '../result/result.js';
import { latencyByPercentile, latencyOverTime, linesOver, OVER_TIME, throughputOverTime } from './chart-kinds.js';
import type { Chart, Colour, Line } from './page/chart.js';

/** Points of a percentile curve from 90 to 99 %, from 99 to 99.9 % and so on. */
const STEPS_PER_NINE = 20;

/** One colour per operation. */
const PALETTE: readonly Colour[] = ['blue', 'amber', 'violet', 'green', 'red'];

export function runCharts(result: LoadResult): Chart[] {
  return [throughputChart(result), latencyChart(result), percentileChart(result), errorChart(result)];
}

export function achieved({ succeeded, seconds }: SeriesPoint): number {
  return seconds > 0 ? succeeded / seconds : 0;
}

/** A second's latency; undefined for a second without a successful reply. */
export function latencyAt(percentile: 'p50' | 'p99' | 'p999' | 'max'): (point: SeriesPoint) => number | undefined {
  return (point) => (point.succeeded > 0 ? point[percentile] : undefined);
}

/** x is the number of nines: 0 for 0 %, 1 for 90 %, 2 for 99 %. The curve ends at the slowest reply. */
export function percentileCurve(histogram: Histogram): { x: number[]; y: number[] } {
  const nines = Math.log10(Math.max(histogram.totalCount, 1));
  const steps = histogram.totalCount === 0 ? 0 : Math.ceil(nines * STEPS_PER_NINE) + 1;
  const x = Array.from({ length: steps }, (_, step) => step / STEPS_PER_NINE);
  return { x, y: x.map((at) => microsAt(histogram, 100 - 100 / 10 ** at)) };
}

function throughputChart({ series, settings }: LoadResult): Chart {
  const line = linesOver(series, ({ at }) => at);
  const done = { ...line('achieved', 'blue', achieved), fill: true };
  if (settings.load !== 'open loop') return throughputOverTime('Successful replies a second.', [done]);
  const asked = line('offered', 'grey', ({ offered, seconds }) =>
    offered === undefined ? undefined : offered / seconds,
  );
  const note = 'Successful replies a second, and what the schedule asked for.';
  return throughputOverTime(note, [done, { ...asked, form: 'dashes' }]);
}

function latencyChart({ series }: LoadResult): Chart {
  const line = linesOver(series, ({ at }) => at);
  return latencyOverTime('latency', 'Latency', 'Percentiles', [
    line('max', 'grey', latencyAt('max')),
    line('p99.9', 'red', latencyAt('p999')),
    line('p99', 'amber', latencyAt('p99')),
    line('p50', 'blue', latencyAt('p50')),
  ]);
}

function percentileChart({ operations, totals }: LoadResult): Chart {
  const shown = operations.length > PALETTE.length || operations.length === 0 ? [totals] : operations;
  const lines = shown.filter(answered).map((operation, at): Line => {
    const curve = percentileCurve(decodeHistogram(operation.latency.histogram));
    return { label: operation.name, colour: PALETTE[at] ?? 'grey', form: 'line', ...curve };
  });
  if (totals.service !== undefined && answered(totals)) {
    const curve = percentileCurve(decodeHistogram(totals.service.histogram));
    lines.push({ label: 'from sending, all', colour: 'grey', form: 'dashes', ...curve });
  }
  return latencyByPercentile('The share of replies that came within a time', lines);
}

function errorChart({ series, totals }: LoadResult): Chart {
  const line = linesOver(series, ({ at }) => at);
  const errors = line('errors', 'red', ({ failed, seconds }) => (seconds > 0 ? failed / seconds : 0));
  return {
    id: 'errors',
    title: 'Errors over time',
    note: 'Error replies, timeouts and broken connections a second.',
    ...OVER_TIME,
    y: { label: 'errors a second', unit: 'rate' },
    lines: totals.failed === 0 ? [] : [{ ...errors, fill: true }],
    empty: totals.failed === 0 ? 'No errors' : 'None in the measured time',
  };
}

function answered({ succeeded, latency }: OperationResult): boolean {
  return succeeded > 0 && latency.count > 0;
}
