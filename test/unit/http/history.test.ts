/** The parts of the dashboard's history that need no server. */
import { describe, expect, it } from 'vitest';
import { activityBetween, type Metrics } from '../../../src/http/history/activity.js';
import { type Finding, Incidents } from '../../../src/http/history/incidents.js';
import { Points } from '../../../src/http/history/points.js';
import { SERIES } from '../../../src/http/history/series.js';

describe('points', () => {
  it('keeps the latest, and tells unknown from 0', () => {
    const points = new Points(3);
    for (let i = 0; i < 4; i++) points.add(i, { figures: { commands: 7, hits: 7 }, top: [['get', 7]] });
    points.add(1.7e12, { figures: { commands: 0, used: 2 ** 36, cpu: 0.12345 }, top: [] });
    expect([points.first, points.next]).toEqual([2, 5]);
    expect(points.read(2)).toEqual([2, expect.any(Array), { get: 7 }]);
    const [time, figures, top] = points.read(4);
    const known = SERIES.map((name, i) => [name, figures[i]]).filter(([, value]) => value !== null);
    expect([time, Object.fromEntries(known), top]).toEqual([1.7e12, { commands: 0, used: 2 ** 36, cpu: 0.123 }, {}]);
  });
});

describe('activity', () => {
  const metrics = (...commands: [name: string, calls: number, timed: Record<number, number>][]): Metrics =>
    new Map(
      commands.map(([name, calls, timed]) => [
        name,
        { calls, histogram: Array.from({ length: 32 }, (_, i) => timed[i] ?? 0) },
      ]),
    );

  it('weighs samples by calls, and counts only what is new', () => {
    const before = metrics(['get', 500, { 20: 400 }], ['save', 1, { 25: 1 }]);
    // Half of the new samples are slow, but only one call in a thousand is.
    const now = metrics(['get', 10_500, { 2: 10, 20: 400 }], ['keys', 10, { 11: 10 }], ['save', 1, { 25: 1 }]);
    const { top, latency } = activityBetween(before, now, 2);
    expect(Object.fromEntries(top)).toEqual({ get: 5000, keys: 5 });
    expect(latency).toEqual({ p50: 2, p99: 2, slowest: 1024 });
  });

  it('keeps the most called commands, and claims no latency without samples', () => {
    const now = metrics(...[...'abcdefg'].map((name, i): [string, number, Record<number, number>] => [name, i, {}]));
    const { top, latency } = activityBetween(new Map(), now, 1);
    expect([top.map(([name]) => name).join(''), latency]).toEqual(['gfedc', {}]);
  });
});

describe('incidents', () => {
  const STATE: Finding = { level: 'bad', title: 'state', detail: '' };
  const EVENT: Finding = { level: 'warning', title: 'event', detail: '', lingers: true };

  function play(seconds: number, find: (second: number) => Finding[]): string[] {
    const incidents = new Incidents(3_600_000);
    for (let i = 0; i < seconds; i++) incidents.note(i * 1000, (i + 1) * 1000, find(i));
    return incidents.all.map(({ title, from, to, isOver }) => `${title} ${from / 1000}-${isOver ? to / 1000 : ''}`);
  }

  it('ends a state at once, and an event after ten quiet seconds', () => {
    const find = (second: number) => (second === 1 || second === 2 ? [STATE, EVENT] : []);
    expect(play(4, find)).toEqual(['state 1-3', 'event 1-']);
    expect(play(14, find)).toEqual(['state 1-3', 'event 1-3']);
    expect(play(3604, find)).toEqual([]);
  });

  it('joins what flaps', () => {
    expect(play(40, (second) => ([0, 5, 12, 30].includes(second) ? [STATE] : []))).toEqual([
      'state 0-13',
      'state 30-31',
    ]);
  });

  it('is bounded, and keeps what lasts', () => {
    const all = play(500, (second) => [STATE, { ...STATE, title: `n${second}` }]);
    expect([all.length, all[0], all.at(-1)]).toEqual([100, 'state 0-', 'n499 499-']);
  });
});
