import { expect, it } from 'vitest';
import { CatchingUp } from '../../../../src/consensus/compaction/catching-up.js';

const NO_LIMIT = Number.POSITIVE_INFINITY;

/** For how many milliseconds a log is run that has `behind` bytes and grows by `growth` in a millisecond. */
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

it('runs the log at an even pace', () => {
  expect(run(20_000_000, 0)).toBeGreaterThan(1500);
  expect(run(20_000_000, 0)).toBeLessThan(2000);
});

it('gets faster than any log', () => {
  expect(run(1_000_000_000, 500_000)).toBeLessThan(100_000);
});

it.each([false, true])(
  'takes no care if nobody is served on this machine (an image from another one: %s)',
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
