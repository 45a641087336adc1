import { expect, it } from 'vitest';
import { CatchingUp } from '../../../../src/consensus/compaction/catching-up.js';

const NO_LIMIT = Number.POSITIVE_INFINITY;

/** Milliseconds needed to catch up on `behind` bytes of a log that grows by `growth` per millisecond. */
function run(behind: number, growth: number): number {
  const applier = { budget: NO_LIMIT };
  let left = behind;
  const catchingUp = new CatchingUp({ applier, isOver: () => left <= 0 });
  catchingUp.begin(1000, true);
  expect(catchingUp.received(3000, 40_000_000)).toBe(10_000_000);
  catchingUp.restored(0);
  let now = 0;
  for (; left > 0 && now < 1_000_000; now++) {
    catchingUp.work(now);
    const most = Math.max(0, applier.budget);
    left += growth - most;
    applier.budget -= most;
  }
  catchingUp.work(now);
  expect(applier.budget).toBe(NO_LIMIT);
  return now;
}

it('applies the log at a limited rate', () => {
  expect(run(20_000_000, 0)).toBeGreaterThan(1500);
  expect(run(20_000_000, 0)).toBeLessThan(2000);
});

it('speeds up until it overtakes a growing log', () => {
  expect(run(1_000_000_000, 500_000)).toBeLessThan(100_000);
});

it.each([false, true])(
  'is unlimited without a sender on this machine (snapshot from another machine: %s)',
  (isGiven) => {
    const applier = { budget: NO_LIMIT };
    const catchingUp = new CatchingUp({ applier, isOver: () => false });
    if (isGiven) {
      catchingUp.begin(0, false);
      expect(catchingUp.received(1000, 1000)).toBe(0);
    }
    catchingUp.restored(0);
    catchingUp.work(1);
    expect(applier.budget).toBe(NO_LIMIT);
  },
);
