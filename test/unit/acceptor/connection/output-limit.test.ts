/** Limits on a client's unread output. */
import { describe, expect, it } from 'vitest';
import { exceedsOutputLimit, type UnreadWatch } from '../../../../src/acceptor/connection/output-limit.js';

const LIMIT = { hardBytes: 1000, softBytes: 100, softSeconds: 10 };

/** Runs one check per step, and returns whether each exceeded the limit. */
function checks(...steps: readonly [pending: number, taken: number, seconds: number][]): boolean[] {
  const watch: UnreadWatch = { taken: 0, stalledSince: 0, aboveSince: 0 };
  return steps.map(([pending, taken, seconds]) =>
    exceedsOutputLimit(watch, { pending, buffered: pending, taken }, LIMIT, 1_000_000 + seconds * 1000),
  );
}

describe('unread output', () => {
  it('exceeds the hard limit immediately', () => {
    expect(checks([1000, 0, 0], [1001, 0, 0])).toEqual([false, true]);
  });

  it('exceeds the soft limit after its timeout, even if the client is reading', () => {
    expect(checks([101, 1, 0], [101, 2, 10], [101, 3, 11])).toEqual([false, false, true]);
    expect(checks([101, 1, 0], [100, 2, 9], [101, 3, 11])).toEqual([false, false, false]);
  });

  it('exceeds the limit when stalled for the timeout, whatever its size', () => {
    expect(checks([5, 1, 0], [5, 1, 10], [5, 1, 11])).toEqual([false, false, true]);
    expect(checks([5, 1, 0], [0, 6, 9], [5, 6, 11], [5, 6, 12])).toEqual([false, false, false, false]);
  });
});
