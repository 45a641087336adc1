/** The top of the dashboard: the verdict, the tiles, and the incidents of the last hour. */
export const HEALTH = String.raw`
/** The tiles' "now" is this many seconds, so that they can be read. */
const NOW_SECONDS = 5, FINDINGS_SHOWN = 3;
const LEVELS = { bad: 'Trouble', warning: 'Warning', note: 'Note' };

const byLevel = (a, b) => (b.level === 'bad') - (a.level === 'bad');

function setVerdict(level, title, findings) {
  $('#verdict').dataset.level = level;
  replaceIfChanged($('#verdict-title'), [document.createTextNode(title)]);
  replaceIfChanged($('#findings'), findings);
  document.title = (level === 'ok' || level === 'note' ? '' : title + ' \u00b7 ') + 'ringshard';
}

function fillVerdict(now) {
  const all = incidents.filter(({ level }) => level !== 'note'), over = all.filter(({ isOver }) => isOver);
  const open = all.filter(({ isOver }) => !isOver).sort(byLevel);
  const lines = open.slice(0, FINDINGS_SHOWN).map(({ title, detail, from }, i) => make('li', '', make('b', title), ' since ' + clock(from / 1000) + '. ' + (i === 0 ? detail : '')));
  if (open.length > FINDINGS_SHOWN) lines.push(make('li', 'And ' + (open.length - FINDINGS_SHOWN) + ' more, listed below.'));
  if (open.length > 0) setVerdict(open[0].level, open[0].level === 'bad' ? 'In trouble' : 'Needs attention', lines);
  else if (nextPoint === 0 || incidents.some(({ title, isOver }) => title === 'Starting' && !isOver)) setVerdict('note', 'Starting', []);
  else setVerdict('ok', over.length === 0 ? 'Healthy' : 'Healthy now', []);
  const period = now.uptimeMs < HOUR * 1000 && remembered.length === 0 ? 'since the start ' + duration(now.uptimeMs) + ' ago' : 'in the last hour';
  const worst = over.toSorted((a, b) => byLevel(a, b) || b.to - a.to)[0];
  $('#lately').textContent = worst === undefined ? (open.length === 0 ? 'No' : 'No other') + ' incident ' + period + '.'
    : counted(over.length, 'earlier incident') + ' ' + period + '. Until ' + duration(now.time - worst.to) + ' ago: ' + worst.title + '.';
  $('#trouble').textContent = '';
  document.body.classList.remove('stale');
}

/** Old figures stay, because they may tell why, but must not pass for the present. */
function showSilence(error, last) {
  setVerdict(error.isRefusal ? 'warning' : 'bad', error.isRefusal ? 'No figures' : 'No answer from the server', []);
  replaceIfChanged($('#trouble'), [document.createTextNode(error.isRefusal ? error.message : 'It has stopped or hangs, or the network is down. This page keeps trying.')]);
  $('#lately').textContent = last === undefined ? '' : 'Everything below is as of ' + clock(last.time / 1000) + '.';
  document.body.classList.add('stale');
}

const lengthOf = (seconds) => duration(seconds * 1000) + (seconds > 60 && seconds < 600 && seconds % 60 !== 0 ? ' ' + seconds % 60 + ' s' : '');

function fillIncidents() {
  $('#recorded').textContent = nextPoint === 0 ? '' : (incidents.length === 0 ? 'Nothing to report since ' : 'Choose a time to see it in the charts. Recorded since ') + clock(points[0].time) + '.';
  refill($('#incidents'), incidents.toReversed().map(({ level, title, detail, from, to, isOver }) => {
    const length = level === 'note' ? '' : isOver ? ', for ' + lengthOf(Math.max(1, Math.round((to - from) / 1000))) : ' until now';
    const button = linkButton(clock(from / 1000) + length, () => zoomAround(from / 1000, to / 1000));
    const item = make('li', '', button, make('i', LEVELS[level]), make('span', '', make('b', title + '. '), detail));
    item.dataset.level = level;
    return item;
  }));
}

function fillTiles({ totals, memory, clients }) {
  const recent = latest(NOW_SECONDS), hour = latest(HOUR);
  const mean = (name) => recent.length === 0 ? null : sumOf(recent, (point) => point[name]) / recent.length;
  const worst = (list, name) => mostOf(list, (point) => point[name]);
  const bound = (micros) => micros > 0 ? '\u2264 ' + WRITE.micros(micros) : '\u2013';
  const lookUps = totals.hits + totals.misses, ratio = hitRatio(recent), full = memory.used / memory.max;
  const tiles = {
    commands: [shown('rate')(mean('commands')), 'last ' + NOW_SECONDS + ' s', 'hour\u2019s peak ' + WRITE.rate(worst(hour, 'commands'))],
    latency: [bound(worst(recent, 'p99')), 'worst of the last ' + NOW_SECONDS + ' s', 'hour\u2019s worst ' + bound(worst(hour, 'p99'))],
    memory: [WRITE.bytes(memory.used), bar(full), WRITE.share(full) + ' of ' + WRITE.bytes(memory.max), mean('evicted') > 0 ? 'evicts ' + scaled(mean('evicted')) + ' keys/s' : memory.policy],
    hits: [shown('share')(ratio), (ratio === null ? 'no look-ups in ' : 'last ') + NOW_SECONDS + ' s', shown('share')(lookUps === 0 ? null : totals.hits / lookUps) + ' since the start'],
    errors: [shown('rate')(mean('errors')), 'last ' + NOW_SECONDS + ' s', 'hour\u2019s peak ' + WRITE.rate(worst(hour, 'errors'))],
    clients: [digits(clients.connected), 'of at most ' + digits(clients.max), scaled(totals.rejected) + ' turned away'],
  };
  for (const [id, [value, ...notes]] of Object.entries(tiles)) $('#tile-' + id).replaceChildren(value, ...notes.map((note) => note instanceof Element ? note : make('small', note)));
}
`;
