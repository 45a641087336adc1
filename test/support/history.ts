/** The dashboard's history of an embedded server. */
import type { HttpServer } from './http-server.js';
import { waitFor } from './wait.js';

const POINT_MS = 1000;

export interface HistoryDocument {
  readonly next: number;
  readonly series: readonly string[];
  readonly incidents: readonly { level: string; title: string; detail: string; isOver: boolean }[];
  readonly points: readonly [time: number, figures: (number | null)[], top: Record<string, number>][];
}

export async function historyOf(http: HttpServer, from = 0): Promise<HistoryDocument> {
  return (await http.json('GET', `/dashboard/history?from=${from}`)).body as HistoryDocument;
}

/** Records two points of at least `ms` each, so that the second began after the call. */
export async function recordPoint(http: HttpServer, ms = POINT_MS): Promise<void> {
  for (let points = 0; points < 2; points++) {
    const { next } = await historyOf(http);
    // Only the first step is long, since the number of polls depends on the machine.
    let step = ms;
    await waitFor(async () => {
      http.server.clock.advance(step);
      step = POINT_MS;
      return (await historyOf(http, next)).next > next;
    });
  }
}
