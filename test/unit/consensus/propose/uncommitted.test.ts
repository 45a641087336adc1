import { expect, it } from 'vitest';
import { Uncommitted } from '../../../../src/consensus/propose/uncommitted.js';
import { COMMIT_STALLED_MS } from '../../../../src/rings/messages/proposal.js';

/** Has entries 1 and 2 of the times 100 and 110, and a strict request that arrived at 105. */
function withHeldRequest() {
  const lane = { uncommittedMs: Number.POSITIVE_INFINITY, stallsAt: Number.POSITIVE_INFINITY };
  const clock = { now: 7 };
  const uncommitted = new Uncommitted(lane, () => clock.now);
  const safeTimes: number[] = [];
  uncommitted.add(1, 100);
  uncommitted.add(2, 110);
  uncommitted.hold(105, (safeMs) => safeTimes.push(safeMs));
  return { clock, lane, uncommitted, safeTimes };
}

it('holds a strict request only for the entries before its arrival', () => {
  const { lane, uncommitted, safeTimes } = withHeldRequest();
  expect([uncommitted.release(), lane.uncommittedMs]).toEqual([false, 100]);
  uncommitted.review(1, false);
  expect([uncommitted.release(), lane.uncommittedMs, safeTimes]).toEqual([true, 110, [105]]);
});

it('gives it the time of the oldest entry once the commit has stalled', () => {
  const { clock, uncommitted, safeTimes } = withHeldRequest();
  clock.now += COMMIT_STALLED_MS;
  expect(uncommitted.release()).toBe(false);
  clock.now++;
  expect(uncommitted.release()).toBe(true);
  expect(safeTimes).toEqual([100]);
});

it("takes no jump of the log's time for a stall", () => {
  const { clock, lane, uncommitted, safeTimes } = withHeldRequest();
  uncommitted.hold(3_600_000, (safeMs) => safeTimes.push(safeMs));
  expect([safeTimes, lane.stallsAt]).toEqual([[], clock.now + COMMIT_STALLED_MS]);
  uncommitted.review(2, false);
  uncommitted.release();
  expect([safeTimes, lane.stallsAt]).toEqual([[105, 3_600_000], Number.POSITIVE_INFINITY]);
});
