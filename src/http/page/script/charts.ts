/** The dashboard's charts: points of the last minutes, drawn by uPlot. */
export const CHARTS = String.raw`
const KEPT = 300, TOP = 5;
const COLOURS = ['blue', 'amber', 'green', 'violet', 'red', 'grey'];
const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim();

/** Series are created on demand, because the set of commands changes. */
const CHARTS = [
  { id: 'throughput', write: 'rate', top: TOP }, { id: 'latency', write: 'micros' }, { id: 'memory', write: 'bytes' },
  { id: 'hits', write: 'share', max: 1 }, { id: 'gone', write: 'rate' }, { id: 'clients', write: 'count' },
  { id: 'lanes', write: 'rate' }, { id: 'queues', write: 'bytes' }, { id: 'bells', write: 'rate' },
];
for (const chart of CHARTS) chart.points = [];
/** Axis increments: powers of two for bytes, whole seconds for time. */
const STEPS = { bytes: Array.from({ length: 50 }, (_, i) => 2 ** i) };
const SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300];
const clock = (time) => new Date(time * 1000).toLocaleTimeString();

function addPoint(id, time, values) {
  const chart = CHARTS.find((one) => one.id === id);
  chart.points.push({ time, values });
  if (chart.points.length > KEPT) chart.points.shift();
}

function draw(chart) {
  const points = chart.top === undefined ? chart.points.map(({ values }) => values) : largest(chart.points, chart.top);
  const names = [...new Set(points.flatMap(Object.keys))];
  const data = [chart.points.map(({ time }) => time / 1000), ...names.map((name) => points.map((values) => values[name] ?? null))];
  const box = document.getElementById(chart.id), theme = colour('ink') + box.clientWidth, key = theme + names.join();
  if (chart.plot && chart.key === key) { chart.plot.setData(data); showLatest(chart.plot); return; }
  chart.plot?.destroy();
  chart.key = key;
  const axis = { stroke: colour('muted'), grid: { stroke: colour('grid'), width: 1 }, ticks: { stroke: colour('grid'), width: 1 }, font: '12px system-ui' };
  chart.plot = new uPlot({
    width: box.clientWidth, height: 200, pxAlign: 1,
    cursor: { points: { size: 6 }, drag: { x: false, y: false } },
    scales: { y: { range: (plot, low, high) => [0, chart.max ?? Math.max(high * 1.08, 1)] } },
    axes: [{ ...axis, size: 30, space: 90, incrs: SECONDS, values: (plot, splits) => splits.map(clock) }, { ...axis, size: 74, incrs: STEPS[chart.write], values: (plot, splits) => splits.map((value) => WRITE[chart.write](value)) }],
    series: [{ value: (plot, time) => time == null ? '\u2013' : clock(time) },
      ...names.map((name, i) => ({ label: name, stroke: colour(COLOURS[i % COLOURS.length]), width: 1.6, points: { show: false }, value: (plot, value) => shown(chart.write)(value) }))],
  }, data, box);
  showLatest(chart.plot);
}
/** Keeps the series with the largest totals and sums the rest as "others". */
function largest(points, count) {
  const sums = {};
  for (const { values } of points) for (const [name, value] of Object.entries(values)) sums[name] = (sums[name] ?? 0) + value;
  const order = Object.keys(sums).sort((a, b) => sums[b] - sums[a]), kept = order.slice(0, count), rest = order.slice(count);
  return points.map(({ values }) => {
    const lines = Object.fromEntries(kept.map((name) => [name, values[name] ?? 0]));
    if (rest.length > 0) lines.others = rest.reduce((sum, name) => sum + (values[name] ?? 0), 0);
    return lines;
  });
}
/** Unless the chart is hovered, the legend shows the latest values. */
function showLatest(plot) {
  if (plot.cursor.idx == null) plot.setLegend({ idx: plot.data[0].length - 1 });
}
const drawAll = () => { for (const chart of CHARTS) draw(chart); };

/** Bucket upper bounds are 1, 1, 2, 4, 8 ... microseconds. */
function percentile(buckets, share) {
  const total = buckets.reduce((sum, count) => sum + count, 0);
  if (total === 0) return null;
  let seen = 0;
  for (let i = 0; i < buckets.length; i++) {
    seen += buckets[i];
    if (seen >= total * share) return i === 0 ? 1 : 2 ** (i - 1);
  }
  return null;
}

/** Adds a point to each chart for the interval between two polls. */
function addPoints(now, before, seconds, rate) {
  const calls = Object.entries(now.commands).map(([name, { calls }]) => [name, (calls - (before.commands[name]?.calls ?? 0)) / seconds]);
  addPoint('throughput', now.time, Object.fromEntries(calls.filter(([, value]) => value > 0)));
  const buckets = [];
  for (const [name, { histogram }] of Object.entries(now.commands)) histogram.forEach((count, i) => { buckets[i] = (buckets[i] ?? 0) + Math.max(0, count - (before.commands[name]?.histogram[i] ?? 0)); });
  addPoint('latency', now.time, { p50: percentile(buckets, 0.5), p99: percentile(buckets, 0.99), 'p99.9': percentile(buckets, 0.999) });
  addPoint('memory', now.time, { data: now.memory.used, limit: now.memory.max });
  const hits = rate(({ totals }) => totals.hits), misses = rate(({ totals }) => totals.misses);
  addPoint('hits', now.time, { 'hit ratio': hits + misses > 0 ? hits / (hits + misses) : null });
  addPoint('gone', now.time, { evicted: rate(({ totals }) => totals.evicted), expired: rate(({ totals }) => totals.expired) });
  addPoint('clients', now.time, { connected: now.clients.connected, blocked: now.clients.blocked });
  addPoint('lanes', now.time, { direct: rate(({ lanes }) => lanes.direct), ring: rate(({ lanes }) => lanes.ring) });
  const byShard = (of) => Object.fromEntries(now.shards.slice(0, COLOURS.length).map((one, i) => ['shard ' + one.shard, of(one, i)]));
  addPoint('queues', now.time, byShard(({ queuedBytes }) => queuedBytes));
  addPoint('bells', now.time, byShard((one, i) => rate(({ shards }) => shards[i].rings + shards[i].ringsBack)));
}
addEventListener('resize', drawAll);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', drawAll);
`;
