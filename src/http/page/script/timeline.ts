/** The page's copy of the server's history (history/history.ts), and the span of time that the charts show. */
export const TIMELINE = `
const HOUR = 3600, LEAST_SPAN = 60;
/** A point has its time in Unix seconds, the figures by name, and the most called commands as top. */
let points = [], incidents = [], runId, nextPoint = 0;
/** The incidents of earlier runs of the server, which only this page still knows. */
let remembered = [];
/** The times that the user has zoomed in on. While it is undefined, the charts follow the present. */
let zoom;

/** The points and incidents from before a restart stay for as long as the page is open, with a gap after them. */
async function fetchHistory() {
  let history = await fetchJson('dashboard/history?from=' + nextPoint);
  const hasRestarted = runId !== undefined && history.runId !== runId;
  if (hasRestarted) history = await fetchJson('dashboard/history');
  if (hasRestarted && points.length > 0) {
    const from = points.at(-1).time * 1000, to = Math.max(from, history.points[0]?.[0] ?? from);
    const restart = { level: 'warning', title: 'The server was restarted', detail: 'What came before is known only to this page, until it is reloaded.', from, to };
    remembered = [...incidents, restart].map((incident) => ({ ...incident, isOver: true }));
  }
  const isBroken = hasRestarted || history.next - history.points.length > nextPoint;
  if (isBroken && points.length > 0) points.push({ time: points.at(-1).time + 0.001, top: {}, isGap: true });
  const fresh = history.points.map(([ms, figures, top]) => ({ time: ms / 1000, top, ...Object.fromEntries(history.series.map((name, i) => [name, figures[i]])) }));
  /* Times must ascend, also if the server's clock was set back. */
  if (fresh.length > 0) points = points.filter(({ time }) => time < fresh[0].time && time >= fresh.at(-1).time - HOUR).concat(fresh);
  ({ runId, next: nextPoint } = history);
  remembered = remembered.filter(({ to }) => to / 1000 >= points.at(-1).time - HOUR);
  incidents = [...remembered, ...history.incidents];
}

/** The points of the last seconds, since the last gap. */
function latest(seconds) {
  return points.slice(points.findLastIndex(({ time, isGap }) => isGap || time <= points.at(-1).time - seconds + 0.5) + 1);
}
const sumOf = (list, of) => list.reduce((sum, one) => sum + (of(one) ?? 0), 0);
const mostOf = (list, of) => list.reduce((most, one) => Math.max(most, of(one) ?? 0), 0);
function hitRatio(list) {
  const all = sumOf(list, ({ hits, misses }) => hits + misses || 0);
  return all > 0 ? sumOf(list, ({ hits }) => hits) / all : null;
}

/** A young server's few points are not squeezed into a corner of the chosen range. */
function shownSpan() {
  if (zoom !== undefined) return zoom;
  const end = points.at(-1).time;
  return [end - Math.min(Number($('#ranges :checked').value), Math.max(LEAST_SPAN, end - points[0].time)), end];
}

let chosenRange = $('#ranges :checked');
function setZoom(span) {
  zoom = span;
  chosenRange = $('#ranges :checked') ?? chosenRange;
  chosenRange.checked = span === undefined;
  setMoment(undefined);
  drawAll();
}
function zoomAround(from, to) {
  const margin = Math.max(LEAST_SPAN / 2, (to - from) / 4);
  if (points.length > 0) setZoom([from - margin, Math.min(to + margin, Math.max(points.at(-1).time, to))]);
}
$('#ranges').addEventListener('change', () => setZoom(undefined));
`;
