/** What the charts have in common: the span of time, when they are drawn, and one cursor, moved by pointer or keys. */
import { $, $input } from '../dom.js';
import { Chart, type Shown, type Span } from './chart.js';
import { CHART_PLANS } from './chart-lines.js';
import { firstTime, lastTime, points } from './history.js';
import { clock } from './numbers.js';

/** In seconds. */
const LEAST_SPAN = 60;
/** Charts within this many pixels of the window count as visible. */
const NEAR = 300;

const shown: Shown = { span: [0, 0], points: [] };
const charts = Object.entries(CHART_PLANS).map(([id, plan]) => new Chart(id, plan, shown, setZoom));
/** The charts that have not been drawn since `shown` changed. */
let outdated = new Set<Chart>();
/** The times that the user has zoomed in on. While it is undefined, the charts follow the present. */
let zoom: Span | undefined;
/** The radio button of the span, which is unchecked during a zoom. */
let chosenRange = $input('#ranges :checked');
/** The time under the cursor. While it is undefined, the legends show the newest point. */
let moment: number | undefined;
let isByPointer = false;
let dragged: Chart | undefined;

/** To be called when the history has grown. */
export function updateCharts(): void {
  drawAll(moment === undefined);
}

/** With `isLazy`, charts that are far off the screen wait until they are scrolled to. */
function drawAll(isLazy = false): void {
  if (points.length === 0) return;
  const [from, to] = zoom ?? liveSpan();
  shown.span = [from, to];
  shown.points = points.filter(({ time }) => time >= from && time <= to);
  outdated = new Set(charts);
  drawOutdated(isLazy);
  showMoment();
}

/** A young server's few points are not squeezed into a corner of the chosen range. */
function liveSpan(): Span {
  const end = lastTime();
  return [end - Math.min(Number(chosenRange.value), Math.max(LEAST_SPAN, end - firstTime())), end];
}

/** Returns whether it drew any. All boxes are measured first, so that the page is laid out once. */
function drawOutdated(isLazy: boolean): boolean {
  const due = [...outdated].flatMap((chart) => {
    const { top, bottom } = chart.box.getBoundingClientRect();
    const isDue = chart.box.checkVisibility() && (!isLazy || (bottom > -NEAR && top < innerHeight + NEAR));
    return isDue ? [{ chart, width: chart.box.clientWidth }] : [];
  });
  for (const { chart, width } of due) {
    outdated.delete(chart);
    chart.draw(width);
  }
  return due.length > 0;
}

function setZoom(span: Span | undefined): void {
  zoom = span;
  chosenRange = document.querySelector<HTMLInputElement>('#ranges :checked') ?? chosenRange;
  chosenRange.checked = span === undefined;
  setMoment(undefined);
  drawAll();
}

export function zoomAround(from: number, to: number): void {
  const margin = Math.max(LEAST_SPAN / 2, (to - from) / 4);
  if (points.length > 0) setZoom([from - margin, Math.min(to + margin, Math.max(lastTime(), to))]);
}

function setMoment(time: number | undefined, byPointer = false): void {
  moment = time;
  isByPointer = byPointer;
  if (time !== undefined) drawOutdated(false);
  showMoment();
}

/** The index of the shown point that is nearest to the cursor. */
function indexOfMoment(): number {
  if (moment === undefined) return shown.points.length - 1;
  let best = 0;
  let least = Number.POSITIVE_INFINITY;
  for (const [i, { time, isGap }] of shown.points.entries()) {
    if (!isGap && Math.abs(time - moment) < least) [best, least] = [i, Math.abs(time - moment)];
  }
  return best;
}

function showMoment(): void {
  const at = indexOfMoment();
  const time = moment === undefined ? undefined : shown.points[at]?.time;
  const zoomed = zoom === undefined ? '' : `${zoom.map(clock).join(' to ')}, not live`;
  $('#moment').textContent = time === undefined ? zoomed : `at ${clock(time)}`;
  for (const chart of charts) {
    if (outdated.has(chart)) continue;
    chart.fillLegend(at);
    // A drag keeps its own position.
    if (chart !== dragged) chart.setCursor(time);
  }
}

/** Returns whether the key means something in a chart. */
function press({ key, shiftKey, altKey, metaKey }: KeyboardEvent): boolean {
  if (key === 'Escape') {
    setZoom(undefined);
    return true;
  }
  const at = indexOfMoment();
  const point = shown.points[at];
  if (point === undefined || altKey || metaKey) return false;
  if (key === 'Enter') {
    zoomAround(point.time, point.time);
    return true;
  }
  const last = shown.points.length - 1;
  const step = shiftKey ? Math.ceil(shown.points.length / 20) : 1;
  const to = { ArrowLeft: at - step, ArrowRight: at + step, Home: 0, End: last }[key];
  if (to === undefined) return false;
  const pastGap = shown.points[to]?.isGap ? to + Math.sign(to - at) : to;
  setMoment(shown.points[Math.max(0, Math.min(pastGap, last))]?.time);
  return true;
}

for (const chart of charts) {
  const { box } = chart;
  box.addEventListener('mousedown', () => {
    dragged = chart;
  });
  box.addEventListener('mousemove', ({ clientX }) => {
    const time = chart.timeAt(clientX);
    if (time !== undefined) setMoment(time, true);
  });
  box.addEventListener('mouseleave', () => {
    if (isByPointer) setMoment(undefined);
  });
  box.addEventListener('blur', () => {
    if (!isByPointer) setMoment(undefined);
  });
  box.addEventListener('keydown', (event) => {
    if (press(event)) event.preventDefault();
  });
}
addEventListener('mouseup', () => {
  dragged = undefined;
});
addEventListener('scroll', () => {
  if (drawOutdated(true)) showMoment();
});
addEventListener('resize', () => drawAll());
addEventListener('beforeprint', () => drawAll());
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => drawAll());
$('#inside').addEventListener('toggle', () => drawAll(true));
$('#ranges').addEventListener('change', () => setZoom(undefined));
