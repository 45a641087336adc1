/** The page's copy of the server's history (http/history): a point for each second of the last hour, and the incidents. */
import { sumOf } from '../../../base/sum.js';
import type { Incident } from '../../history/incidents.js';
import type { SERIES } from '../../history/series.js';
import { fetchJson } from './requests.js';

export const HOUR = 3600;

export type Series = (typeof SERIES)[number];

export interface Point extends Readonly<Partial<Record<Series, number | null>>> {
  /** Unix seconds. */
  readonly time: number;
  /** Calls per second of the most called commands. */
  readonly top: Readonly<Record<string, number>>;
  /** The point has no figures, and interrupts the lines. */
  readonly isGap?: boolean;
}

/** `/dashboard/history`. Its times, like those of all incidents, are Unix milliseconds. */
interface HistoryDocument {
  readonly runId: string;
  readonly next: number;
  readonly series: readonly Series[];
  readonly incidents: readonly Incident[];
  readonly points: readonly (readonly [ms: number, figures: readonly (number | null)[], top: Point['top']])[];
}

/** Oldest first. */
export let points: readonly Point[] = [];
export let incidents: readonly Incident[] = [];
/** The incidents of earlier runs of the server, which only this page still knows. */
export let remembered: readonly Incident[] = [];
/** The server's number for its next point. It is 0 until it has recorded one. */
export let nextPoint = 0;
let runId: string | undefined;

export const firstTime = (): number => points[0]?.time ?? 0;
export const lastTime = (): number => points.at(-1)?.time ?? 0;

/** The points and incidents from before a restart stay for as long as the page is open, with a gap after them. */
export async function fetchHistory(): Promise<void> {
  let history = await fetchJson<HistoryDocument>(`dashboard/history?from=${nextPoint}`);
  const hasRestarted = runId !== undefined && history.runId !== runId;
  if (hasRestarted) history = await fetchJson<HistoryDocument>('dashboard/history');
  if (hasRestarted && points.length > 0) rememberRestart(history);
  const isBroken = hasRestarted || history.next - history.points.length > nextPoint;
  if (isBroken && points.length > 0) points = [...points, { time: lastTime() + 0.001, top: {}, isGap: true }];
  addPoints(history);
  ({ runId, next: nextPoint } = history);
  remembered = remembered.filter(({ to }) => to / 1000 >= lastTime() - HOUR);
  incidents = [...remembered, ...history.incidents];
}

function rememberRestart(history: HistoryDocument): void {
  const from = lastTime() * 1000;
  const restart = {
    level: 'warning',
    title: 'The server was restarted',
    detail: 'What came before is known only to this page, until it is reloaded.',
    from,
    to: Math.max(from, history.points[0]?.[0] ?? from),
  } as const;
  remembered = [...incidents, restart].map((incident) => ({ ...incident, isOver: true }));
}

function addPoints({ series, points: rows }: HistoryDocument): void {
  const fresh = rows.map(
    ([ms, figures, top]): Point => ({
      time: ms / 1000,
      top,
      ...Object.fromEntries(series.map((name, i) => [name, figures[i]])),
    }),
  );
  const [first, last] = [fresh[0], fresh.at(-1)];
  if (first === undefined || last === undefined) return;
  // Times must ascend, also if the server's clock was set back.
  points = points.filter(({ time }) => time < first.time && time >= last.time - HOUR).concat(fresh);
}

/** The points of the last seconds, since the last gap. */
export function latest(seconds: number): readonly Point[] {
  const start = lastTime() - seconds + 0.5;
  return points.slice(points.findLastIndex(({ time, isGap }) => isGap || time <= start) + 1);
}

export function hitRatio(list: readonly Point[]): number | null {
  const hits = sumOf(list, (point) => point.hits ?? 0);
  const all = hits + sumOf(list, (point) => point.misses ?? 0);
  return all > 0 ? hits / all : null;
}

/** Sorts trouble before all else. */
export const byLevel = (a: Incident, b: Incident): number => Number(b.level === 'bad') - Number(a.level === 'bad');
