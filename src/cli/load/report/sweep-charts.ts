/** The charts of a sweep: measurements and fitted models. */
import { responseAt } from '../model/queueing.js';
import { throughputAt } from '../model/scalability.js';
import { countText, latencyText, rateText } from '../show/numbers.js';
import type { RateStep, ScalabilityFit, ScalingPoint, SweepResult } from '../sweep/result.js';
import { LATENCY, type LineMaker, linesOver, OVER_CONNECTIONS, OVER_OFFERED, THROUGHPUT } from './chart-kinds.js';
import type { Chart, Mark } from './page/chart.js';

/** Points of a model's curve. */
const CURVE_POINTS = 160;

/** The scaling curve extends by this factor past the last measurement, or past the model's peak if that is near. */
const BEYOND = 1.15;
const PEAK_BEYOND_MAX = 2.5;

/** The queueing curve stops at this share of the capacity, where it would diverge. */
const LOAD_MAX = 0.985;

export function sweepCharts(sweep: SweepResult): Chart[] {
  const charts: Chart[] = [];
  if (sweep.scaling.length > 0) charts.push(scalingChart(sweep), connectionsChart(sweep.scaling));
  if (sweep.steps.length > 0) charts.push(queueingChart(sweep), achievedChart(sweep));
  if (sweep.steps.some(({ loss }) => loss > 0)) charts.push(lossChart(sweep.steps));
  return charts;
}

function scalingChart({ scaling, scalability: fit }: SweepResult): Chart {
  const points = linesOver(scaling, ({ connections }) => connections, 'points');
  const lines = [points('measured', 'blue', ({ throughput }) => throughput)];
  const marks: Mark[] = [];
  if (fit !== undefined) {
    const end = scalingEnd(scaling, fit);
    lines.push(modelUpTo(end)('model', 'amber', (connections) => throughputAt(fit, connections)));
    if (fit.peakConnections !== null && fit.peakConnections <= end) {
      const label = `peak ${rateText(fit.peakThroughput)} at ${countText(fit.peakConnections)}`;
      marks.push({ x: fit.peakConnections, label, colour: 'amber', low: true });
    }
  }
  const note = 'Closed loop, against the Universal Scalability Law.';
  return {
    id: 'scaling',
    title: 'Throughput over connections',
    note,
    ...OVER_CONNECTIONS,
    y: THROUGHPUT,
    lines,
    marks,
  };
}

function scalingEnd(scaling: readonly ScalingPoint[], { peakConnections }: ScalabilityFit): number {
  const measured = Math.max(...scaling.map(({ connections }) => connections));
  const near = peakConnections !== null && peakConnections < measured * PEAK_BEYOND_MAX;
  return Math.max(measured, near ? peakConnections : 0) * BEYOND;
}

function connectionsChart(scaling: readonly ScalingPoint[]): Chart {
  const line = linesOver(scaling, ({ connections }) => connections);
  return {
    id: 'connections',
    title: 'Latency over connections',
    note: 'Closed loop: more connections wait for the same server. The scale is logarithmic.',
    ...OVER_CONNECTIONS,
    y: LATENCY,
    lines: [line('p99', 'amber', ({ latency }) => latency.p99), line('mean', 'blue', ({ latency }) => latency.mean)],
  };
}

function queueingChart({ steps, queueing: fit, knee }: SweepResult): Chart {
  const points = linesOver(steps, ({ offered }) => offered, 'points');
  const lines = [
    points('p99', 'amber', ({ latency }) => latency.p99),
    points('mean response', 'blue', ({ latency, response }) => response ?? latency.mean),
  ];
  const marks = kneeMarks(knee);
  if (fit !== undefined) {
    lines.push(modelUpTo(fit.capacity * LOAD_MAX)('model of the mean', 'blue', (rate) => responseAt(fit, rate)));
    marks.push({ x: fit.capacity, label: `capacity ${rateText(fit.capacity)}`, colour: 'red' });
  }
  return {
    id: 'queueing',
    title: 'Latency over offered rate',
    note:
      fit === undefined
        ? 'Open loop: latency from the intended send time. The scale is logarithmic.'
        : `Open loop, against ${latencyText(fit.base)} and a queue that grows with load. The scale is logarithmic.`,
    ...OVER_OFFERED,
    y: LATENCY,
    lines,
    marks,
    // Extend the axis to the capacity mark.
    ...(fit !== undefined && { reach: [0, fit.capacity * 1.02] }),
  };
}

function achievedChart({ steps, knee }: SweepResult): Chart {
  const points = linesOver(steps, ({ offered }) => offered, 'points');
  return {
    id: 'achieved',
    title: 'Achieved over offered rate',
    note: 'Below the dashed line the server, or the generator, did not keep up.',
    ...OVER_OFFERED,
    y: { label: 'achieved', unit: 'rate' },
    lines: [
      points('achieved', 'blue', ({ achieved }) => achieved),
      { ...points('as offered', 'grey', ({ offered }) => offered), form: 'dashes' },
    ],
    marks: kneeMarks(knee).map((mark) => ({ ...mark, low: true })),
  };
}

function lossChart(steps: readonly RateStep[]): Chart {
  const line = linesOver(steps, ({ offered }) => offered);
  return {
    id: 'loss',
    title: 'Loss over offered rate',
    note: 'Share of requests without a reply in time.',
    ...OVER_OFFERED,
    y: { label: 'lost', unit: 'share' },
    lines: [line('lost', 'red', ({ loss }) => loss)],
    wide: true,
  };
}

function kneeMarks(knee: SweepResult['knee']): Mark[] {
  return knee === undefined ? [] : [{ x: knee.offered, label: `knee ${rateText(knee.offered)}`, colour: 'green' }];
}

/** Makes a model's curve from 0 to `end`. */
function modelUpTo(end: number): LineMaker<number> {
  const xs = Array.from({ length: CURVE_POINTS + 1 }, (_, at) => (end * at) / CURVE_POINTS);
  return linesOver(xs, (x) => x, 'dashes');
}
