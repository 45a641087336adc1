/** Draws a load report's charts from the JSON in the page, and again when the width or the colour scheme changes. */
import uPlot from 'uplot';
import { $, cssColor } from '../../../../http/browser/dom.js';
import type { Drawing, LineStyle, Mark, Unit } from '../page/chart.js';
import { axisOf, FONT, rangeOfX, rangeOfY, WRITE } from './axes.js';

const DRAWINGS: readonly Drawing[] = JSON.parse($('#charts').textContent);
const HEIGHT = 260;
const ARROW_STEPS: Readonly<Record<string, number>> = { ArrowLeft: -1, ArrowRight: 1 };

function legendValue(unit: Unit): uPlot.Series.Value {
  return (_plot, value) => (value == null ? '' : WRITE[unit](value));
}

function seriesOf({ label, colour, form, fill }: LineStyle, unit: Unit): uPlot.Series {
  const stroke = cssColor(colour);
  return {
    label,
    stroke,
    width: 1.75,
    scale: 'y',
    spanGaps: form !== 'line',
    value: legendValue(unit),
    points: { size: 6, fill: stroke },
    ...(form === 'points' && { paths: () => null, points: { show: true, size: 8, fill: stroke } }),
    ...(form === 'dashes' && { dash: [6, 5], points: { show: false } }),
    ...(fill && { fill: `${stroke}1f` }),
  };
}

/** Draws a labelled vertical line. The labels are stacked in rows, on the side with more space. */
function drawMark(plot: uPlot, mark: Mark, row: number): void {
  const { ctx, bbox } = plot;
  const ratio = devicePixelRatio;
  const x = Math.round(plot.valToPos(mark.x, 'x', true));
  if (x < bbox.left || x > bbox.left + bbox.width) return;
  ctx.save();
  ctx.strokeStyle = cssColor(mark.colour);
  ctx.lineWidth = 1.5 * ratio;
  ctx.setLineDash([3 * ratio, 3 * ratio]);
  ctx.beginPath();
  ctx.moveTo(x, bbox.top);
  ctx.lineTo(x, bbox.top + bbox.height);
  ctx.stroke();
  ctx.font = `600 ${FONT.replace('12px', `${12 * ratio}px`)}`;
  const { width } = ctx.measureText(mark.label);
  const inset = (6 + row * 19) * ratio;
  const y = mark.low ? bbox.top + bbox.height - inset - 18 * ratio : bbox.top + inset;
  const start = x - bbox.left > bbox.width / 2 ? x - width - 7 * ratio : x + 7 * ratio;
  ctx.fillStyle = cssColor('card');
  ctx.globalAlpha = 0.85;
  ctx.fillRect(start - 3 * ratio, y - 2 * ratio, width + 6 * ratio, 18 * ratio);
  ctx.globalAlpha = 1;
  ctx.fillStyle = cssColor(mark.colour);
  ctx.textAlign = 'left';
  ctx.textBaseline = 'top';
  ctx.fillText(mark.label, start, y);
  ctx.restore();
}

/** uPlot numbers the lines from 1, since its series 0 is the x axis. */
function markersOf(lines: readonly LineStyle[]): uPlot.Legend.Markers {
  const colourOf = (series: number) => cssColor(lines[series - 1]?.colour ?? 'grey');
  const isDashed = (series: number) => lines[series - 1]?.form === 'dashes';
  return {
    width: 2,
    stroke: (_plot, series) => colourOf(series),
    fill: (_plot, series) => (isDashed(series) ? 'transparent' : colourOf(series)),
    dash: (_plot, series) => (isDashed(series) ? 'dashed' : 'solid'),
  };
}

function draw(drawing: Drawing): uPlot {
  const { id, x, y, lines, marks, data, group } = drawing;
  const place = $(`#${CSS.escape(id)}`);
  const width = Math.floor(place.clientWidth);
  const options: uPlot.Options = {
    width,
    height: HEIGHT,
    padding: [12, x.unit === 'percentile' ? 28 : 18, 0, 0],
    scales: {
      x: { time: false, range: rangeOfX(drawing) },
      y: { distr: y.log ? 3 : 1, range: rangeOfY(drawing) },
    },
    axes: [axisOf('x', x, width), axisOf('y', y, width)],
    series: [{ label: x.label, value: legendValue(x.unit) }, ...lines.map((line) => seriesOf(line, y.unit))],
    cursor: group === undefined ? { y: false } : { y: false, sync: { key: group } },
    legend: { markers: markersOf(lines) },
    hooks: { draw: marks.map((mark, row) => (plot) => drawMark(plot, mark, row)) },
  };
  place.replaceChildren();
  const plot = new uPlot(options, [data.x, ...data.y], place);
  addKeys(plot, place, data.x);
  return plot;
}

/** What uPlot offers the mouse: the legend's entries hide their lines, and the arrow keys move the cursor. */
function addKeys(plot: uPlot, place: HTMLElement, xs: readonly number[]): void {
  for (const [series, entry] of place.querySelectorAll<HTMLElement>('.u-legend th').entries()) {
    if (series === 0) continue;
    entry.tabIndex = 0;
    entry.setAttribute('role', 'button');
    entry.onkeydown = (event) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      plot.setSeries(series, { show: !plot.series[series]?.show });
    };
  }
  place.onkeydown = (event) => {
    const step = ARROW_STEPS[event.key];
    if (step === undefined || event.altKey) return;
    event.preventDefault();
    const x = xs[Math.max(0, Math.min(xs.length - 1, (plot.cursor.idx ?? -1) + step))];
    if (x !== undefined) plot.setCursor({ left: plot.valToPos(x, 'x'), top: 0 });
  };
}

let plots = DRAWINGS.map(draw);
let drawnWidth = innerWidth;

function redraw(): void {
  drawnWidth = innerWidth;
  for (const plot of plots) plot.destroy();
  plots = DRAWINGS.map(draw);
}

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
addEventListener('resize', () => {
  if (innerWidth !== drawnWidth) redraw();
});
