/** The one cursor of all charts, moved by pointer or keys, and the legends, which show the values under it. */
export const CURSOR = `
/** The time under the cursor. While it is undefined, the legends show the newest point. */
let moment, isByPointer = false;

function setMoment(time, byPointer = false) {
  moment = time;
  isByPointer = byPointer;
  if (time !== undefined) drawOutdated(false);
  showMoment();
}

function indexOfMoment() {
  if (moment === undefined) return drawn.length - 1;
  return drawn.reduce((best, { time, isGap }, i) => !isGap && Math.abs(time - moment) < Math.abs(drawn[best].time - moment) ? i : best, 0);
}

function showMoment() {
  const at = indexOfMoment(), point = drawn[at], isPointed = moment !== undefined && point !== undefined;
  $('#moment').textContent = isPointed ? 'at ' + clock(point.time) : zoom === undefined ? '' : zoom.map(clock).join(' to ') + ', not live';
  for (const chart of CHARTS) {
    if (!chart.isCurrent) continue;
    $('#' + chart.id + '-legend').replaceChildren(...chart.lines.map((line, i) =>
      make('li', '', tinted('i', 'swatch', 'var(--' + line[1] + ')'), line[0] + ' ', make('b', shown(chart.write)(chart.values[i][at])))),
      ...chart.step > 1 ? [make('li', 'worst of each ' + chart.step + ' s')] : []);
    /* Not by the plot's scale, which follows new data only later. A drag keeps its own position. */
    const left = isPointed ? (point.time - span[0]) / (span[1] - span[0]) * chart.plot.bbox.width / devicePixelRatio : -10;
    if (chart !== dragged) chart.plot.setCursor({ left, top: isPointed ? 10 : -10 });
  }
}

let dragged;
addEventListener('mouseup', () => { dragged = undefined; });
for (const chart of CHARTS) {
  const box = $('#' + chart.id + ' .plot');
  box.addEventListener('mousedown', () => { dragged = chart; });
  box.addEventListener('mousemove', ({ clientX }) => {
    if (chart.plot !== undefined) setMoment(chart.plot.posToVal(clientX - chart.plot.over.getBoundingClientRect().left, 'x'), true);
  });
  box.addEventListener('mouseleave', () => { if (isByPointer) setMoment(undefined); });
  box.addEventListener('blur', () => { if (!isByPointer) setMoment(undefined); });
  box.addEventListener('keydown', (event) => {
    const at = indexOfMoment(), step = event.shiftKey ? Math.ceil(drawn.length / 20) : 1;
    const to = { ArrowLeft: at - step, ArrowRight: at + step, Home: 0, End: drawn.length - 1 }[event.key];
    if (event.key === 'Escape') setZoom(undefined);
    else if (drawn.length === 0 || event.altKey || event.metaKey) return;
    else if (event.key === 'Enter') zoomAround(drawn[at].time, drawn[at].time);
    else if (to === undefined) return;
    else setMoment(drawn[Math.max(0, Math.min(drawn[to]?.isGap ? to + Math.sign(to - at) : to, drawn.length - 1))].time);
    event.preventDefault();
  });
}
`;
