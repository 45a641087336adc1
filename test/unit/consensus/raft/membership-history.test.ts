import { expect, it } from 'vitest';
import { ENTRY_MEMBERSHIP, type Entry } from '../../../../src/consensus/raft/entry.js';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { encodeMembership } from '../../../../src/consensus/raft/membership-codec.js';
import { MembershipHistory } from '../../../../src/consensus/raft/membership-history.js';
import { entry, storedLogOf } from './entries.js';

const withVoters = (...voters: readonly string[]) => ({ ...NO_MEMBERS, voters });

function membershipEntry(index: number, ...voters: readonly string[]): Entry {
  return { index, term: 1, kind: ENTRY_MEMBERSHIP, data: encodeMembership(withVoters(...voters)) };
}

it('finds the memberships in a log, and reverts on truncation', () => {
  const history = new MembershipHistory(storedLogOf([entry(1, 1), membershipEntry(2, 'a'), entry(3, 1)]));
  expect([history.latest, history.latestIndex]).toEqual([withVoters('a'), 2]);
  expect(history.note([entry(4, 1)])).toBe(false);
  expect(history.note([membershipEntry(5, 'a', 'b')])).toBe(true);
  expect(history.at(4)).toEqual(withVoters('a'));
  expect(history.at(1)).toEqual(NO_MEMBERS);
  expect(history.latest).toEqual(withVoters('a', 'b'));
  history.truncate(5);
  expect(history.latest).toEqual(withVoters('a'));
  history.truncate(1);
  expect(history.latest).toEqual(NO_MEMBERS);
});

it('forgets superseded memberships but keeps the one in force', () => {
  const history = new MembershipHistory(storedLogOf([membershipEntry(1, 'a'), entry(2, 1), membershipEntry(3, 'b')]));
  history.forget(2);
  expect(history.at(2)).toEqual(withVoters('a'));
  expect(history.latest).toEqual(withVoters('b'));
  history.restore({ index: 9, term: 1, membership: withVoters('z') });
  expect([history.latest, history.latestIndex]).toEqual([withVoters('z'), 9]);
});
