/** Limits on what is left unread. */
import { describe, expect, it } from 'vitest';
import { leavesTooMuch, type UnreadWatch } from '../../../../src/acceptor/connection/output-limit.js';

const LIMIT = { hardBytes: 1000, softBytes: 100, softSeconds: 10 };

/** Looks at (pending, taken, seconds) one after the other; says at which it was too much. */
function looks(...steps: readonly [pending: number, taken: number, seconds: number][]): boolean[] {
  const watch: UnreadWatch = { taken: 0, stalledSince: 0, aboveSince: 0 };
  return steps.map(([pending, taken, seconds]) =>
    leavesTooMuch(watch, { pending, buffered: pending, taken }, LIMIT, 1_000_000 + seconds * 1000),
  );
}

describe('what is left unread', () => {
  it('is too much at once above the hard limit', () => {
    expect(looks([1000, 0, 0], [1001, 0, 0])).toEqual([false, true]);
  });

  it('is too much above the soft limit for its time, also if some of it is taken', () => {
    expect(looks([101, 1, 0], [101, 2, 10], [101, 3, 11])).toEqual([false, false, true]);
    expect(looks([101, 1, 0], [100, 2, 9], [101, 3, 11])).toEqual([false, false, false]);
  });

  it('is too much if nothing of it is taken for that time, however little it is', () => {
    expect(looks([5, 1, 0], [5, 1, 10], [5, 1, 11])).toEqual([false, false, true]);
    expect(looks([5, 1, 0], [0, 6, 9], [5, 6, 11], [5, 6, 12])).toEqual([false, false, false, false]);
  });
});
