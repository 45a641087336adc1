/** Draws the charts with uPlot, all over the same span of time, with the incidents as bands behind the lines. */
export const CHARTS = `
const HEIGHT = 160, NEAR = 300, WORST_STEPS = 120;
const color = (name) => getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim();
/** Axis increments: powers of two for bytes, round times for time. */
const POWERS = Array.from({ length: 50 }, (_, i) => 2 ** i);
const SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1200, 1800];
/** The points that are drawn, and their span. */
let drawn = [], span;

/** With isLazy, charts that are far off the screen wait until they are scrolled to. */
function drawAll(isLazy = false) {
  if (points.length === 0) return;
  span = shownSpan();
  drawn = points.filter(({ time }) => time >= span[0] && time <= span[1]);
  for (const chart of CHARTS) chart.isCurrent = false;
  drawOutdated(isLazy);
  showMoment();
}

/** Returns whether it drew any. All boxes are measured first, so that the page is laid out once. */
function drawOutdated(isLazy) {
  const due = CHARTS.filter(({ isCurrent }) => isCurrent === false).flatMap((chart) => {
    const box = $('#' + chart.id + ' .plot'), { top, bottom } = box.getBoundingClientRect();
    return box.checkVisibility() && (!isLazy || (bottom > -NEAR && top < innerHeight + NEAR)) ? [[chart, box.clientWidth]] : [];
  });
  for (const [chart, width] of due) draw(chart, width);
  return due.length > 0;
}

const valueOf = ([, , of], point) => (typeof of === 'string' ? point[of] : of(point)) ?? null;

/** Percentiles jump from second to second and cannot be averaged. So each step of a long span shows its highest. */
function worstOfEach(step, values) {
  if (step === 1) return values;
  const worst = new Map(), stepOf = (i) => Math.floor(drawn[i].time / step);
  values.forEach((value, i) => { if (value !== null) worst.set(stepOf(i), Math.max(value, worst.get(stepOf(i)) ?? 0)); });
  return values.map((_, i) => drawn[i].isGap ? null : worst.get(stepOf(i)) ?? null);
}

function draw(chart, width) {
  chart.isCurrent = true;
  chart.lines = chart.linesOf?.(drawn) ?? chart.lines;
  chart.step = chart.showsWorst ? SECONDS.find((step) => step * WORST_STEPS >= span[1] - span[0]) : 1;
  chart.values = chart.lines.map((line) => worstOfEach(chart.step, drawn.map((point) => valueOf(line, point))));
  const data = [drawn.map(({ time }) => time), ...chart.values];
  const key = color('ink') + chart.lines.map(([label, name]) => label + name).join();
  if (chart.key !== key) {
    chart.plot?.destroy();
    chart.key = key;
    chart.plot = new uPlot(optionsOf(chart, width), data, $('#' + chart.id + ' .plot'));
  } else {
    if (chart.plot.width !== width) chart.plot.setSize({ width, height: HEIGHT });
    chart.plot.setData(data);
  }
}

const shownLimit = () => drawn.findLast(({ limit }) => limit > 0)?.limit ?? Infinity;

/** The axis of memory fits the data. It reaches the limit only once that leaves the line half of the height. */
function rangeOf({ isLog, most, least = 1, hasLimit }, high) {
  if (isLog) return [1, 10 ** Math.max(2, Math.ceil(Math.log10(high || 1)))];
  const top = hasLimit && high >= shownLimit() / 2 ? Math.max(high, shownLimit()) : high;
  return [0, most ?? Math.max(top * 1.08, least)];
}

function optionsOf(chart, width) {
  const write = WRITE[chart.write], faint = { stroke: color('grid'), width: 1 };
  const axis = { stroke: color('muted'), grid: faint, ticks: { show: false }, font: '12px system-ui' };
  const axes = [
    { ...axis, size: 24, space: 75, incrs: SECONDS, values: (plot, splits, i, space, step) => splits.map((time) => clock(time).slice(0, step < 60 ? 8 : 5)) },
    { ...axis, size: 72, space: 28, incrs: ['bytes', 'flow'].includes(chart.write) ? POWERS : undefined, values: (plot, splits) => splits.map(write) },
  ];
  if (chart.isLog) Object.assign(axes[1], { filter: (plot, splits) => splits, splits: (plot, i, low, high) => POWERS.map((_, n) => 10 ** n).filter((value) => value <= high) });
  if (chart.hasLimit) axes.push({ ...axes[1], side: 1, scale: 'y', size: 64, grid: { show: false }, values: (plot, splits) => splits.map((value) => WRITE.share(value / shownLimit())) });
  const lineOf = ([label, name, of], i) => ({
    label, stroke: color(name), width: 1.5, points: { show: false, size: 3, fill: color(name), filter: lonePoints },
    ...of === 'limit' ? { auto: false, dash: [6, 4] } : i === 0 && (chart.lines.length === 1 || chart.hasLimit) ? { fill: color(name) + '18' } : {},
  });
  return {
    width, height: HEIGHT, padding: [10, chart.hasLimit ? 0 : 24, 0, 0], legend: { show: false }, axes, series: [{}, ...chart.lines.map(lineOf)],
    cursor: { y: false, points: { size: 6 }, drag: { x: true, y: false, setScale: false, dist: 6 }, bind: { dblclick: () => () => setZoom(undefined) } },
    scales: { x: { range: () => span }, y: { distr: chart.isLog ? 3 : 1, range: (plot, low, high) => rangeOf(chart, high) } },
    hooks: { drawClear: [drawBands], setSelect: [zoomToSelection] },
  };
}

/** A value between two gaps has no line, so it gets a dot. */
function lonePoints({ data }, series) {
  const values = data[series];
  return values.flatMap((value, i) => value !== null && values[i - 1] == null && values[i + 1] == null ? [i] : []);
}

/** Bands replace what is under them, so that several incidents at once do not darken the chart. */
function drawBands(plot) {
  const { ctx, bbox } = plot;
  ctx.save();
  for (const { level, from, to } of incidents.toSorted(byLevel).reverse()) {
    if (level === 'note' || to / 1000 < span[0] || from / 1000 > span[1]) continue;
    const [left, right] = [Math.max(from / 1000, span[0]), Math.min(to / 1000, span[1])].map((time) => Math.round(plot.valToPos(time, 'x', true)));
    const band = [left, bbox.top, Math.max(2, right - left), bbox.height];
    ctx.fillStyle = level === 'bad' ? color('red') + '30' : color('amber') + '1c';
    ctx.clearRect(...band);
    ctx.fillRect(...band);
  }
  ctx.restore();
}

function zoomToSelection(plot) {
  const { left, width } = plot.select, [from, to] = [left, left + width].map((x) => plot.posToVal(x, 'x'));
  plot.setSelect({ width: 0, height: 0 }, false);
  if (width > 0 && to - from >= 3) setZoom([from, to]);
}

addEventListener('scroll', () => { if (drawOutdated(true)) showMoment(); });
addEventListener('resize', () => drawAll());
addEventListener('beforeprint', () => drawAll());
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => drawAll());
$('#inside').addEventListener('toggle', () => drawAll(true));
`;
