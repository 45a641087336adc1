import { expect, it } from 'vitest';
import { MemberWatch } from '../../../../../src/coordinator/partition/member-watch.js';

const LAGGING = { isVoter: true, isConnected: true, lagEntries: 3, matchIndex: 7 };

/** The report on a follower that is in the first state at 0 s, and in the second at 3 and 5 s. */
function reportOn(first: object, second = first) {
  const watch = new MemberWatch();
  const statusOf = (state: object) => ({ id: 'a', peers: [{ ...LAGGING, ...state, id: 'b' }] }) as never;
  watch.note(statusOf(first), 0);
  for (const now of [3000, 5000]) watch.note(statusOf(second), now);
  return watch.reports(statusOf(second), 5000)[0];
}

it('a voter is stalled when it has stored none of the entries that it lacks for 5 s', () => {
  expect(reportOn({}, { lagEntries: 8 })).toEqual({ name: 'b', silentMs: 0, lag: 8, isStalled: true });
});

it.each([
  ['makes progress', {}, { matchIndex: 8 }],
  ['has lacked nothing before', { lagEntries: 0 }, {}],
  ['receives a snapshot', {}, { image: { sent: 1, size: 2 } }],
  ['is a learner', { isVoter: false }, undefined],
])('not one that %s', (_, first, second) => {
  expect(reportOn(first, second)?.isStalled).toBe(false);
});

it('a member without a connection is silent instead', () => {
  expect(reportOn({}, { isConnected: false })).toMatchObject({ silentMs: 2000, isStalled: false });
});
