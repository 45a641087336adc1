/** The top of the dashboard: the verdict, the tiles, and the incidents of the last hour. */
import { sumOf } from '../../../base/sum.js';
import type { Incident } from '../../history/incidents.js';
import type { DashboardStats } from '../../page/stats.js';
import { $, type Content, make } from '../dom.js';
import { zoomAround } from './charts.js';
import { bar, linkButton, refill, replaceIfChanged } from './elements.js';
import {
  byLevel,
  firstTime,
  HOUR,
  hitRatio,
  incidents,
  latest,
  nextPoint,
  remembered,
  type Series,
} from './history.js';
import { clock, counted, DASH, digits, duration, mostOf, orDash, scaled, WRITE } from './numbers.js';
import { Refusal } from './requests.js';

/** The tiles' "now" is this many seconds, so that they can be read. */
const NOW_SECONDS = 5;
const FINDINGS_SHOWN = 3;
const LEVELS = { bad: 'Trouble', warning: 'Warning', note: 'Note' };

function setVerdict(level: Incident['level'] | 'ok', title: string, findings: readonly Node[] = []): void {
  $('#verdict').dataset.level = level;
  replaceIfChanged('#verdict-title', [new Text(title)]);
  replaceIfChanged('#findings', findings);
  document.title = level === 'ok' || level === 'note' ? 'ringshard' : `${title} · ringshard`;
}

export function fillVerdict(now: DashboardStats): void {
  const all = incidents.filter(({ level }) => level !== 'note');
  const over = all.filter(({ isOver }) => isOver);
  const open = all.filter(({ isOver }) => !isOver).sort(byLevel);
  const level = open[0]?.level;
  const isStarting = nextPoint === 0 || incidents.some(({ title, isOver }) => title === 'Starting' && !isOver);
  if (level !== undefined) setVerdict(level, level === 'bad' ? 'In trouble' : 'Needs attention', findingsOf(open));
  else if (isStarting) setVerdict('note', 'Starting');
  else setVerdict('ok', over.length === 0 ? 'Healthy' : 'Healthy now');
  $('#lately').textContent = latelyText(now, over, open.length > 0);
  $('#trouble').textContent = '';
  document.body.classList.remove('stale');
}

function findingsOf(open: readonly Incident[]): HTMLElement[] {
  const lines = open
    .slice(0, FINDINGS_SHOWN)
    .map(({ title, detail, from }, i) =>
      make('li', make('b', title), ` since ${clock(from / 1000)}. ${i === 0 ? detail : ''}`),
    );
  if (open.length > FINDINGS_SHOWN) lines.push(make('li', `And ${open.length - FINDINGS_SHOWN} more, listed below.`));
  return lines;
}

function latelyText({ uptimeMs, time }: DashboardStats, over: readonly Incident[], hasOpen: boolean): string {
  const isYoung = uptimeMs < HOUR * 1000 && remembered.length === 0;
  const period = isYoung ? `since the start ${duration(uptimeMs)} ago` : 'in the last hour';
  const [worst] = over.toSorted((a, b) => byLevel(a, b) || b.to - a.to);
  if (worst === undefined) return `${hasOpen ? 'No other' : 'No'} incident ${period}.`;
  return `${counted(over.length, 'earlier incident')} ${period}. Until ${duration(time - worst.to)} ago: ${worst.title}.`;
}

/** Old figures stay, because they may tell why, but must not pass for the present. */
export function showSilence(error: unknown, last: DashboardStats | undefined): void {
  const isRefusal = error instanceof Refusal;
  if (isRefusal) setVerdict('warning', 'No figures');
  else setVerdict('bad', 'No answer from the server');
  const why = isRefusal ? error.message : 'It has stopped or hangs, or the network is down. This page keeps trying.';
  replaceIfChanged('#trouble', [new Text(why)]);
  $('#lately').textContent = last === undefined ? '' : `Everything below is as of ${clock(last.time / 1000)}.`;
  document.body.classList.add('stale');
}

export function fillIncidents(): void {
  const lead =
    incidents.length === 0 ? 'Nothing to report since' : 'Choose a time to see it in the charts. Recorded since';
  $('#recorded').textContent = nextPoint === 0 ? '' : `${lead} ${clock(firstTime())}.`;
  refill('#incidents', incidents.toReversed().map(incidentItem));
}

function incidentItem({ level, title, detail, from, to, isOver }: Incident): HTMLElement {
  const seconds = Math.max(1, Math.round((to - from) / 1000));
  const rest = seconds > 60 && seconds < 600 && seconds % 60 !== 0 ? ` ${seconds % 60} s` : '';
  const length = isOver ? `, for ${duration(seconds * 1000)}${rest}` : ' until now';
  const time = clock(from / 1000) + (level === 'note' ? '' : length);
  const button = linkButton(time, () => zoomAround(from / 1000, to / 1000));
  const item = make('li', button, make('i', LEVELS[level]), make('span', make('b', `${title}. `), detail));
  item.dataset.level = level;
  return item;
}

export function fillTiles({ totals, memory, clients }: DashboardStats): void {
  const recent = latest(NOW_SECONDS);
  const hour = latest(HOUR);
  const last = `last ${NOW_SECONDS} s`;
  const mean = (name: Series) =>
    recent.length === 0 ? null : sumOf(recent, (point) => point[name] ?? 0) / recent.length;

  for (const name of ['commands', 'errors'] as const) {
    const peak = mostOf(hour, (point) => point[name]);
    fillTile(name, orDash('rate', mean(name)), last, `hour’s peak ${WRITE.rate(peak)}`);
  }

  const worst = (points: typeof hour) => {
    const micros = mostOf(points, ({ p99 }) => p99);
    return micros > 0 ? `≤ ${WRITE.micros(micros)}` : DASH;
  };
  fillTile('latency', worst(recent), `worst of the ${last}`, `hour’s worst ${worst(hour)}`);

  const full = memory.used / memory.max;
  const evicted = mean('evicted');
  const policy = evicted ? `evicts ${scaled(evicted)} keys/s` : memory.policy;
  fillTile('memory', WRITE.bytes(memory.used), bar(full), `${WRITE.share(full)} of ${WRITE.bytes(memory.max)}`, policy);

  const ratio = hitRatio(recent);
  const lookUps = totals.hits + totals.misses;
  const ever = `${orDash('share', lookUps === 0 ? null : totals.hits / lookUps)} since the start`;
  fillTile('hits', orDash('share', ratio), ratio === null ? `no look-ups in ${NOW_SECONDS} s` : last, ever);

  const turnedAway = `${scaled(totals.rejected)} turned away`;
  fillTile('clients', digits(clients.connected), `of at most ${digits(clients.max)}`, turnedAway);
}

export function fillTile(id: string, value: string, ...notes: readonly Content[]): void {
  $(`#tile-${id}`).replaceChildren(
    value,
    ...notes.map((note) => (typeof note === 'string' ? make('small', note) : note)),
  );
}
