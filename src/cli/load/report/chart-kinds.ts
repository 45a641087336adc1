/** The axes and kinds of chart that the reports of a run, a comparison and a sweep have in common. */
import type { Axis, Chart, Colour, Line } from './page/chart.js';

export const LATENCY: Axis = { label: 'latency', unit: 'latency', log: true };
export const THROUGHPUT: Axis = { label: 'requests a second', unit: 'rate' };

/** The x axes, each with what all charts along it share. Charts over time share their cursor. */
export const OVER_TIME = { x: { label: 'time', unit: 'seconds' }, reach: [0], group: 'time' } as const;
export const OVER_CONNECTIONS = { x: { label: 'connections', unit: 'count' }, reach: [0] } as const;
export const OVER_OFFERED = { x: { label: 'offered requests a second', unit: 'rate' }, reach: [0] } as const;

export type LineMaker<Row> = (label: string, colour: Colour, yOf: (row: Row) => number | undefined) => Line;

/** Makes lines of one form that have a point for each row. */
export function linesOver<Row>(
  rows: readonly Row[],
  xOf: (row: Row, index: number) => number,
  form: Line['form'] = 'line',
): LineMaker<Row> {
  return (label, colour, yOf) => ({ label, colour, form, x: rows.map(xOf), y: rows.map(yOf) });
}

export function throughputOverTime(note: string, lines: readonly Line[]): Chart {
  return { id: 'throughput', title: 'Throughput', note, ...OVER_TIME, y: THROUGHPUT, lines };
}

export function latencyOverTime(id: string, title: string, what: string, lines: readonly Line[]): Chart {
  const note = `${what} of each second; the scale is logarithmic.`;
  return { id, title: `${title} over time`, note, ...OVER_TIME, y: LATENCY, lines };
}

export function latencyByPercentile(what: string, lines: readonly Line[]): Chart {
  return {
    id: 'percentiles',
    title: 'Latency by percentile',
    note: `${what}; every step to the right is a tenth of the slower rest.`,
    x: { label: 'percentile (%)', unit: 'percentile' },
    y: LATENCY,
    lines,
  };
}
