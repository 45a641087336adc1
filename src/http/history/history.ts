/**
 * The last hour, for the dashboard: a point of figures for each second, and the incidents. It is recorded whenever HTTP
 * is on, so that someone who comes after an incident can still see it.
 */

import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { InfoParts } from '../../coordinator/handlers/info/index.js';
import { JsonText } from '../json/reply-text.js';
import { Problem } from '../problem.js';
import { findElection, findEvents, findStates } from './findings.js';
import { Incidents } from './incidents.js';
import { Points } from './points.js';
import { pointBetween, type Reading, read } from './reading.js';
import { SERIES } from './series.js';

const POINT_MS = 1000;
const POINTS = 3600;

export class History {
  readonly #server: InfoParts;
  /** Both have times of `elapsed()`, which a change of the wall clock does not disturb. */
  readonly #points = new Points(POINTS);
  readonly #incidents = new Incidents(POINTS * POINT_MS);
  #last: Reading | undefined;
  #due = 0;
  #isRecording = false;
  #lateMs = 0;

  constructor(server: InfoParts) {
    this.#server = server;
  }

  /** To be called several times a second. `lateMs` is by how much this call is overdue. */
  review(lateMs: number): void {
    this.#lateMs = Math.max(this.#lateMs, lateMs);
    if (this.#server.elapsed() >= this.#due && !this.#isRecording) void this.#recordInSlices();
  }

  /** A fault in here must not end the server. It ends the recording, which the page then reports. */
  async #recordInSlices(): Promise<void> {
    this.#isRecording = true;
    try {
      await this.#server.slices.run(this.#record());
      this.#isRecording = false;
    } catch (error) {
      const detail = `This is a bug in ringshard, please report it: ${error}`;
      const now = this.#server.elapsed();
      this.#incidents.note(now, now, [{ level: 'warning', title: 'Nothing is recorded any more', detail }]);
    }
  }

  *#record(): Steps<void> {
    const server = this.#server;
    const before = this.#last;
    const lateMs = this.#lateMs;
    this.#lateMs = 0;
    const now = yield* read(server, before);
    this.#last = now;
    // Keeps the rhythm, but does not catch up after a stall: the one point then covers all of it.
    this.#due = (now.at - this.#due < POINT_MS / 2 ? this.#due : now.at) + POINT_MS;
    if (before !== undefined) {
      yield;
      const point = pointBetween(server, before, now, lateMs);
      yield;
      const found = [...findStates(server, point), ...findEvents(before, now, point), ...findElection(before, now)];
      this.#points.add(now.at, point);
      this.#incidents.note(before.at, now.at, found);
    }
  }

  /** `/dashboard/history?from=`: all incidents, and the points from a number on. Times are Unix milliseconds. */
  *document(from: string | null | undefined): Steps<JsonText> {
    if (!/^\d{1,15}$/.test(from ?? '0')) throw new Problem(400, `from: '${from}' is no number of a point`);
    const { runId, now, toWallClock, elapsed } = this.#server;
    const points = this.#points;
    const offset = toWallClock(now()) - elapsed();
    const wall = (at: number) => Math.round(at + offset);
    const { next } = points;
    const incidents = this.#incidents.all.map(({ level, title, detail, from, to, isOver }) => {
      return { level, title, detail, from: wall(from), to: wall(to), isOver };
    });
    const text = new JsonText();
    text.add(`${JSON.stringify({ runId, next, series: SERIES, incidents }).slice(0, -1)},"points":[`);
    // The oldest point may be overwritten during a pause.
    for (let n = Number(from ?? 0), comma = ''; Math.max(n, points.first) < next; n++, comma = ',') {
      n = Math.max(n, points.first);
      const [at, figures, top] = points.read(n);
      text.add(comma + JSON.stringify([wall(at), figures, top]));
      yield;
    }
    text.add(']}');
    return text;
  }
}
