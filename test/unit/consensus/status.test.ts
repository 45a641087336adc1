/** The members in the consensus thread's status, from which a group describes itself. */
import { expect, it } from 'vitest';
import { changeMembership, NO_MEMBERS } from '../../../src/consensus/raft/membership.js';
import { statusOf } from '../../../src/consensus/status.js';
import { ALONE } from '../../../src/consensus/transport.js';

type Parts = Parameters<typeof statusOf>;

it('lists a node throughout its readmission', () => {
  const changes = (['remove', 'add', 'nominate'] as const).map((type) => ({ type, node: 'c' }));
  const membership = changeMembership({ ...NO_MEMBERS, voters: ['a', 'b', 'c'] }, changes, true);
  const empty = { applier: {}, health: {}, readLease: {}, leadership: {}, own: { pending: {} } };
  const driver = { parts: { ...empty, snapshots: { status: () => ({}) } } };
  const parts = [
    { id: 'a' },
    { membership, peers: [] },
    {},
    driver,
    ALONE,
    { unconfirmed: new Set('c') },
    '',
  ] as unknown as Parts;
  expect(statusOf(...parts).peers).toMatchObject([
    { id: 'a', isVoter: true },
    { id: 'b', isVoter: true, mayBeBlank: false },
    { id: 'c', isVoter: false, isNominee: true, mayBeBlank: true },
  ]);
});
