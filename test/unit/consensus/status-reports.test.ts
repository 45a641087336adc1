import { expect, it } from 'vitest';
import { StatusReports } from '../../../src/consensus/status-reports.js';
import { statusOf } from '../../support/consensus-status.js';

/** A node whose status has not changed since its last comparison. `run` makes a round every 100 ms. */
function idleNode() {
  const state = { leader: 'a', lastIndex: 1, syncs: 0 };
  let counts = { built: 0, posted: 0 };
  let now = 0;
  const reports = new StatusReports({
    status: () => {
      counts.built++;
      return statusOf('a', state.leader, state);
    },
    isOutdated: ({ leader }) => leader !== state.leader,
    hasAdvanced: ({ lastIndex }) => lastIndex !== state.lastIndex,
    isStarting: () => false,
    post: () => counts.posted++,
  });
  const run = (ms: number) => {
    counts = { built: 0, posted: 0 };
    for (const end = now + ms; now < end; now += 100) reports.review(now);
    return counts;
  };
  run(300);
  return { state, reports, run };
}

it('builds the status of an idle node once a second, and posts none', () => {
  expect(idleNode().run(10_000)).toEqual({ built: 10, posted: 0 });
});

it.each([
  ['a new leader', { leader: 'b' }, false, 100],
  ['a new entry', { lastIndex: 2 }, false, 200],
  ['an expected change', { syncs: 1 }, true, 200],
  ['any other change', { syncs: 1 }, false, 1000],
])('reports %s in time', (_, change, isExpected, ms) => {
  const { state, reports, run } = idleNode();
  Object.assign(state, change);
  if (isExpected) reports.expectChange();
  expect([run(ms - 100).posted, run(100).posted]).toEqual([0, 1]);
});
