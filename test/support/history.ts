/** The dashboard's history of an embedded server. */
import type { HttpServer } from './http-server.js';
import { waitFor } from './wait.js';

export interface HistoryDocument {
  readonly next: number;
  readonly series: readonly string[];
  readonly incidents: readonly { level: string; title: string; detail: string; isOver: boolean }[];
  readonly points: readonly [time: number, figures: (number | null)[], top: Record<string, number>][];
}

export async function historyOf(http: HttpServer, from = 0): Promise<HistoryDocument> {
  return (await http.json('GET', `/dashboard/history?from=${from}`)).body as HistoryDocument;
}

/** Advances the clock until a point has been recorded that began after the call. */
export async function recordPoint(http: HttpServer, ms = 1000): Promise<void> {
  const { next } = await historyOf(http);
  await waitFor(async () => {
    http.server.clock.advance(ms);
    return (await historyOf(http, next)).next > next + 1;
  });
}
