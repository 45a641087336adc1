/** Who is next. test/simulation/locks checks that locks exclude each other. */
import { beforeEach, expect, it } from 'vitest';
import { type Holder, LockTable } from '../../../../../src/coordinator/partition/locks/lock-table.js';

let table: LockTable;
let events: string[];

beforeEach(() => {
  table = new LockTable(() => {});
  table.setOpen(true);
  events = [];
});

function request(name: string, locks: number[], { isShared = false, since = 0, isUrgent = false } = {}): Holder {
  const holder = { isShared, locks: [] };
  table.request({ holder, locks, since, isUrgent, grant: () => events.push(name) });
  return holder;
}

const wait = (name: string, locks?: number[]) => table.wait({ locks, isRead: false, wake: () => events.push(name) });

it('lets no later holder overtake one that needs several locks', () => {
  const first = request('first', [1]);
  const both = request('both', [1, 2]);
  request('later', [2]);
  request('unrelated', [3]);
  table.release(first);
  table.release(both);
  expect(events).toEqual(['first', 'unrelated', 'both', 'later']);
});

it('wakes a plain request before the next holder, and keeps its slot free until it has begun', () => {
  const first = request('first', [1]);
  request('next', [1]);
  const end = wait('plain', [1]);
  table.release(first);
  expect(events).toEqual(['first', 'plain']);
  end();
  expect(events).toEqual(['first', 'plain', 'next']);
});

it('lets only an urgent holder pass a waiter for all slots, and only while that sleeps', () => {
  const first = request('first', [1]);
  const end = wait('flush');
  request('new', [2]);
  const urgent = request('urgent', [3], { since: -1, isUrgent: true });
  table.release(first);
  table.release(urgent);
  request('urgent too', [4], { since: -1, isUrgent: true });
  expect(events).toEqual(['first', 'urgent', 'flush']);
  end();
  expect(events.slice(3)).toEqual(['urgent too', 'new']);
});

it('gives a holder that asks again its old place, behind the plain requests', () => {
  const first = request('first', [1]);
  request('young', [1, 2], { since: 20 });
  const end = wait('plain', [1, 2]);
  const old = request('old', [2], { since: 10 });
  table.release(first);
  end();
  table.release(old);
  expect(events).toEqual(['first', 'plain', 'old', 'young']);
});

it('queues a reader behind a writer that waits for other readers', () => {
  const readers = [request('reader', [1], { isShared: true }), request('reader', [1], { isShared: true })];
  const writer = request('writer', [1]);
  request('late reader', [1], { isShared: true });
  for (const holder of [...readers, writer]) table.release(holder);
  expect(events).toEqual(['reader', 'reader', 'writer', 'late reader']);
});
