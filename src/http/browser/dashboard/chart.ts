/** One chart of the dashboard, drawn by uPlot, with the incidents as bands behind its lines. */
import uPlot from 'uplot';
import { $, classed, cssColor, make } from '../dom.js';
import type { ChartPlan, Line } from './chart-lines.js';
import { tinted } from './elements.js';
import { byLevel, incidents, type Point } from './history.js';
import { clock, orDash, WRITE } from './numbers.js';

/** In Unix seconds. */
export type Span = readonly [from: number, to: number];

/** What all charts show: a span of time, and the points in it. */
export interface Shown {
  span: Span;
  points: readonly Point[];
}

type Values = (number | null)[];

const HEIGHT = 160;
/** The most steps of a chart of percentiles. */
const WORST_STEPS = 120;
/** Axis increments: powers of two for bytes, round times for time. */
const POWERS_OF_TWO = Array.from({ length: 50 }, (_, i) => 2 ** i);
const POWERS_OF_TEN = Array.from({ length: 16 }, (_, i) => 10 ** i);
const SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1200, 1800];

export class Chart {
  /** The element that holds the plot, and takes the pointer and the keys. */
  readonly box = classed('plot', make('div'));
  readonly #legend = classed('legend', make('ul'));
  readonly #plan: ChartPlan;
  readonly #shown: Shown;
  readonly #zoom: (span: Span | undefined) => void;
  #plot: uPlot | undefined;
  /** The theme and lines that the plot was made for. uPlot can change neither. */
  #madeFor = '';
  #lines: readonly Line[] = [];
  #values: readonly Values[] = [];
  /** The seconds of which each value is the worst. */
  #step = 1;

  /** Adds itself to the card with that id. `zoom` gets the span that the user selects, or undefined to return. */
  constructor(id: string, plan: ChartPlan, shown: Shown, zoom: (span: Span | undefined) => void) {
    this.#plan = plan;
    this.#shown = shown;
    this.#zoom = zoom;
    this.#legend.id = `${id}-legend`;
    this.box.tabIndex = 0;
    this.box.setAttribute('role', 'img');
    this.box.setAttribute('aria-label', `${$(`#${id} h3`).textContent}: chart`);
    this.box.setAttribute('aria-describedby', `${id}-legend chart-help`);
    $(`#${id}`).append(this.box, this.#legend);
  }

  draw(width: number): void {
    const { lines, isPercentiles } = this.#plan;
    const { points, span } = this.#shown;
    this.#lines = typeof lines === 'function' ? lines(points) : lines;
    this.#step = isPercentiles ? (SECONDS.find((step) => step * WORST_STEPS >= span[1] - span[0]) ?? 1) : 1;
    this.#values = this.#lines.map((line) => valuesOf(line, points, this.#step));
    const data: uPlot.AlignedData = [points.map(({ time }) => time), ...this.#values];
    const wanted = cssColor('ink') + this.#lines.map(([label, color]) => label + color).join();
    if (this.#plot === undefined || this.#madeFor !== wanted) {
      this.#plot?.destroy();
      this.#madeFor = wanted;
      this.#plot = new uPlot(this.#options(width), data, this.box);
    } else {
      if (this.#plot.width !== width) this.#plot.setSize({ width, height: HEIGHT });
      this.#plot.setData(data);
    }
  }

  /** Shows the values of the point with that index. */
  fillLegend(at: number): void {
    const entries = this.#lines.map(([label, color], i) => {
      const value = make('b', orDash(this.#plan.unit, this.#values[i]?.[at]));
      return make('li', tinted('i', 'swatch', `var(--${color})`), `${label} `, value);
    });
    if (this.#step > 1) entries.push(make('li', `worst of each ${this.#step} s`));
    this.#legend.replaceChildren(...entries);
  }

  /** Hides the cursor if there is no time. It is not placed by the plot's scale, which follows new data only later. */
  setCursor(time: number | undefined): void {
    const plot = this.#plot;
    const [from, to] = this.#shown.span;
    if (time === undefined) plot?.setCursor({ left: -10, top: -10 });
    else plot?.setCursor({ left: (((time - from) / (to - from)) * plot.bbox.width) / devicePixelRatio, top: 10 });
  }

  /** Undefined until the chart is drawn. */
  timeAt(clientX: number): number | undefined {
    return this.#plot?.posToVal(clientX - this.#plot.over.getBoundingClientRect().left, 'x');
  }

  #options(width: number): uPlot.Options {
    const { hasLimit, isPercentiles } = this.#plan;
    const zoomOut = () => {
      this.#zoom(undefined);
      return null;
    };
    return {
      width,
      height: HEIGHT,
      padding: [10, hasLimit ? 0 : 24, 0, 0],
      legend: { show: false },
      axes: this.#axes(),
      series: [{}, ...this.#lines.map((line, i) => seriesOf(line, i === 0 && (this.#lines.length === 1 || hasLimit)))],
      cursor: {
        y: false,
        points: { size: 6 },
        drag: { x: true, y: false, setScale: false, dist: 6 },
        bind: { dblclick: () => zoomOut },
      },
      scales: {
        x: { range: () => [...this.#shown.span] },
        y: { distr: isPercentiles ? 3 : 1, range: (_plot, _low, high) => this.#rangeOfY(high) },
      },
      hooks: {
        drawClear: [(plot) => drawBands(plot, this.#shown.span)],
        setSelect: [(plot) => this.#zoomToSelection(plot)],
      },
    };
  }

  #axes(): uPlot.Axis[] {
    const { unit, isPercentiles, hasLimit } = this.#plan;
    const common: uPlot.Axis = {
      stroke: cssColor('muted'),
      grid: { stroke: cssColor('grid'), width: 1 },
      ticks: { show: false },
      font: '12px system-ui',
    };
    const x: uPlot.Axis = {
      ...common,
      size: 24,
      space: 75,
      incrs: SECONDS,
      values: (_plot, splits, _axis, _space, step) => splits.map((time) => clock(time).slice(0, step < 60 ? 8 : 5)),
    };
    const y: uPlot.Axis = { ...common, size: 72, space: 28, values: (_plot, splits) => splits.map(WRITE[unit]) };
    if (unit === 'bytes' || unit === 'flow') y.incrs = POWERS_OF_TWO;
    if (isPercentiles) {
      y.splits = (_plot, _axis, _low, high) => POWERS_OF_TEN.filter((value) => value <= high);
      y.filter = (_plot, splits) => splits;
    }
    if (!hasLimit) return [x, y];
    const shares: uPlot.Axis.Values = (_plot, splits) => splits.map((value) => WRITE.share(value / this.#limit()));
    return [x, y, { ...y, side: 1, scale: 'y', size: 64, grid: { show: false }, values: shares }];
  }

  #limit(): number {
    return this.#shown.points.findLast(({ limit }) => limit)?.limit ?? Number.POSITIVE_INFINITY;
  }

  /** The axis of memory fits the data. It reaches the limit only once that leaves the line half of the height. */
  #rangeOfY(high: number): uPlot.Range.MinMax {
    const { isPercentiles, most, least = 1, hasLimit } = this.#plan;
    if (isPercentiles) return [1, 10 ** Math.max(2, Math.ceil(Math.log10(high || 1)))];
    const top = hasLimit && high >= this.#limit() / 2 ? Math.max(high, this.#limit()) : high;
    return [0, most ?? Math.max(top * 1.08, least)];
  }

  #zoomToSelection(plot: uPlot): void {
    const { left, width } = plot.select;
    const [from, to] = [plot.posToVal(left, 'x'), plot.posToVal(left + width, 'x')];
    plot.setSelect({ left, top: 0, width: 0, height: 0 }, false);
    if (width > 0 && to - from >= 3) this.#zoom([from, to]);
  }
}

/** Percentiles jump from second to second and cannot be averaged. So each step of several seconds shows its highest. */
function valuesOf([, , of]: Line, points: readonly Point[], step: number): Values {
  const valueAt = (point: Point) => (typeof of === 'string' ? point[of] : of(point)) ?? null;
  if (step === 1) return points.map(valueAt);
  const stepOf = ({ time }: Point) => Math.floor(time / step);
  const worst = new Map<number, number>();
  for (const point of points) {
    const value = valueAt(point);
    if (value !== null) worst.set(stepOf(point), Math.max(value, worst.get(stepOf(point)) ?? 0));
  }
  return points.map((point) => (point.isGap ? null : (worst.get(stepOf(point)) ?? null)));
}

function seriesOf([label, color, of]: Line, isFilled = false): uPlot.Series {
  const stroke = cssColor(color);
  const series = { label, stroke, width: 1.5, points: { show: false, size: 3, fill: stroke, filter: lonePoints } };
  if (of === 'limit') return { ...series, auto: false, dash: [6, 4] };
  return isFilled ? { ...series, fill: `${stroke}18` } : series;
}

/** A value between two gaps has no line, so it gets a dot. */
function lonePoints({ data }: uPlot, series: number): number[] {
  const values = Array.from(data[series] ?? []);
  return values.flatMap((value, i) => (value !== null && values[i - 1] == null && values[i + 1] == null ? [i] : []));
}

/** Bands replace what is under them, so that several incidents at once do not darken the chart. */
function drawBands(plot: uPlot, [start, end]: Span): void {
  const { ctx, bbox } = plot;
  const placeOf = (time: number) => Math.round(plot.valToPos(time, 'x', true));
  ctx.save();
  for (const { level, from, to } of incidents.toSorted(byLevel).reverse()) {
    if (level === 'note' || to / 1000 < start || from / 1000 > end) continue;
    const left = placeOf(Math.max(from / 1000, start));
    const band = [left, bbox.top, Math.max(2, placeOf(Math.min(to / 1000, end)) - left), bbox.height] as const;
    ctx.fillStyle = level === 'bad' ? `${cssColor('red')}30` : `${cssColor('amber')}1c`;
    ctx.clearRect(...band);
    ctx.fillRect(...band);
  }
  ctx.restore();
}
