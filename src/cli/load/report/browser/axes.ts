/** The axes of a report's charts: number formats, ticks and ranges. */
import type uPlot from 'uplot';
import { cssColor } from '../../../../http/browser/dom.js';
import type { Axis, Drawing, Unit } from '../page/chart.js';

export const FONT = '12px system-ui, -apple-system, "Segoe UI", Roboto, Arial, sans-serif';

function digits(value: number): string {
  const rounded = Number(value.toPrecision(3));
  return Math.abs(rounded) >= 1000 ? rounded.toLocaleString('en-US') : String(rounded);
}

function scaled(value: number): string {
  if (Math.abs(value) >= 1e9) return `${digits(value / 1e9)} G`;
  if (Math.abs(value) >= 1e6) return `${digits(value / 1e6)} M`;
  return Math.abs(value) >= 1e3 ? `${digits(value / 1e3)} k` : digits(value);
}

export const WRITE: Readonly<Record<Unit, (value: number) => string>> = {
  latency: (us) => (us >= 1e6 ? `${digits(us / 1e6)} s` : us >= 1e3 ? `${digits(us / 1e3)} ms` : `${digits(us)} µs`),
  rate: (value) => `${scaled(value)}/s`,
  share: (value) => `${digits(value * 100)} %`,
  seconds: (value) => `${digits(value)} s`,
  count: scaled,
  percentile: (nines) => String(Number((100 - 100 / 10 ** nines).toFixed(Math.max(0, Math.ceil(nines) - 1)))),
};

/** Ticks at 90, 99, 99.9 and so on, thinned out so that the labels fit. */
function splitsOfNines(plot: uPlot, _axis: number, min: number, max: number): number[] {
  const room = Math.max(1, Math.ceil((max - min) / (plot.bbox.width / devicePixelRatio / 58)));
  const splits: number[] = [];
  for (let nines = Math.ceil(min); nines <= max; nines += room) splits.push(nines);
  return splits;
}

/** Ticks of a logarithmic axis. The fewer decades it spans, the more ticks each gets. */
function splitsOfLog(_plot: uPlot, _axis: number, min: number, max: number): number[] {
  const powers = Math.log10(max / min);
  if (powers < 0.7) return evenSteps(min, max);
  const leading = powers > 2.6 ? [1] : powers > 1.5 ? [1, 3] : [1, 2, 5];
  const splits: number[] = [];
  for (let power = Math.floor(Math.log10(min)); 10 ** power <= max; power++) {
    splits.push(...leading.map((digit) => digit * 10 ** power).filter((value) => value >= min && value <= max));
  }
  return splits;
}

function evenSteps(min: number, max: number): number[] {
  const least = (max - min) / 5;
  const power = 10 ** Math.floor(Math.log10(least));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
  const splits: number[] = [];
  for (let value = Math.ceil(min / step) * step; value <= max; value += step) splits.push(value);
  return splits;
}

export function axisOf(side: 'x' | 'y', { label, unit, log }: Axis, width: number): uPlot.Axis {
  const isNarrow = width < 420;
  const axis: uPlot.Axis = {
    scale: side,
    label,
    labelSize: 22,
    labelFont: FONT,
    font: FONT,
    stroke: cssColor('muted'),
    gap: 6,
    grid: { stroke: cssColor('grid'), width: 1 },
    ticks: { stroke: cssColor('edge'), width: 1, size: 5 },
    size: side === 'x' ? 34 : isNarrow ? 58 : 64,
    space: side === 'y' ? 32 : isNarrow ? 56 : 62,
    values: (_plot, splits) => splits.map(WRITE[unit]),
  };
  if (unit === 'percentile') axis.splits = splitsOfNines;
  // uPlot's default filter assumes its own ticks, and would hide labels of ours.
  return log ? { ...axis, splits: splitsOfLog, filter: (_plot, splits) => splits } : axis;
}

/** Without data, uPlot passes null as the least and the greatest value. */
export function rangeOfX({ reach, data }: Drawing): uPlot.Range.Function {
  return (_plot, min, max) => {
    if (min === null) return [0, 1];
    if (min === max) return [Math.min(0, min), max + 1];
    // Leave a range that the user has zoomed to unchanged.
    const isWhole = min === data.x[0] && max === data.x.at(-1);
    return isWhole ? [Math.min(min, ...reach), Math.max(max, ...reach)] : [min, max];
  };
}

/** Leaves headroom for the labels of marks. */
export function rangeOfY({ y: { log, unit }, marks }: Drawing): uPlot.Range.Function {
  const above = marks.some((mark) => !mark.low) ? 4 : 1.35;
  return (_plot, min, max) => {
    if (min === null) return log ? [1, 1000] : [0, 1];
    if (log) return [min / 1.25, max * above];
    return max <= 0 ? [0, unit === 'share' ? 0.01 : 1] : [0, max * 1.08];
  };
}
