import { expect, it } from 'vitest';
import { Uncommitted } from '../../../../src/consensus/propose/uncommitted.js';
import { COMMIT_STALLED_MS } from '../../../../src/rings/messages/proposal.js';

/** Has entries 1 and 2 of the times 100 and 110, and a strict request that arrived at 105. */
function withHeldRequest() {
  const lane = { uncommittedMs: Number.POSITIVE_INFINITY };
  const uncommitted = new Uncommitted(lane);
  const safeTimes: number[] = [];
  uncommitted.add(1, 100);
  uncommitted.add(2, 110);
  uncommitted.hold(105, (safeMs) => safeTimes.push(safeMs));
  return { lane, uncommitted, safeTimes };
}

it('holds a strict request only for the entries before its arrival', () => {
  const { lane, uncommitted, safeTimes } = withHeldRequest();
  expect([uncommitted.release(() => 120), lane.uncommittedMs]).toEqual([false, 100]);
  uncommitted.review(1, false);
  expect([uncommitted.release(() => 120), lane.uncommittedMs, safeTimes]).toEqual([true, 110, [105]]);
});

it('gives it the time of the oldest entry once the commit has stalled', () => {
  const { uncommitted, safeTimes } = withHeldRequest();
  expect(uncommitted.release(() => 100 + COMMIT_STALLED_MS)).toBe(false);
  expect(uncommitted.release(() => 101 + COMMIT_STALLED_MS)).toBe(true);
  expect(safeTimes).toEqual([100]);
});
