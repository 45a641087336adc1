import { expect, it } from 'vitest';
import { Backlog } from '../../../src/lifecycle/backlog.js';

const BURST = { lookups: 2000, writes: 200, utilization: 1, waiting: 200 };

function isBehindAfter(...periods: Partial<typeof BURST>[]): boolean {
  const backlog = new Backlog();
  for (const period of periods) backlog.note({ ...BURST, ...period });
  return backlog.isBehind;
}

it.each([
  ['a burst', {}, true],
  ['a burst that waits for other threads', { utilization: 0.5, waiting: 5000 }, true],
  ['a bulk load', { writes: 9000, waiting: 5000 }, false],
  ['a few clients in a closed loop', { waiting: 20 }, false],
  ['pipelines with pauses', { utilization: 0.8 }, false],
  ['a busy host program', { lookups: 100 }, false],
])('%s %j makes the server behind: %s', (_, period, expected) => {
  expect(isBehindAfter(period, period)).toBe(expected);
});

it('single stalls do not', () => {
  expect(isBehindAfter({}, { waiting: 0 }, {})).toBe(false);
});

it('it stays behind while it serves more than it could with compression, unless that takes little time', () => {
  expect(isBehindAfter({}, {}, { lookups: 3000, utilization: 0.8, waiting: 3 })).toBe(true);
  expect(isBehindAfter({}, {}, { lookups: 1500, utilization: 0.8, waiting: 3 })).toBe(false);
  expect(isBehindAfter({}, {}, { lookups: 3000, utilization: 0.5, waiting: 3 })).toBe(false);
  expect(isBehindAfter({}, {}, { lookups: 0 })).toBe(false);
});
