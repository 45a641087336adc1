import { describe, expect, it } from 'vitest';
import { majorityOf } from '../../../../src/base/majority.js';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { electionQuorum, reachedBy, tally, tallyJoint, writeQuorum } from '../../../../src/consensus/raft/quorum.js';
import { Random } from '../../../support/random.js';

it('makes every election quorum meet every write quorum and every other election quorum', () => {
  for (let voters = 1; voters <= 9; voters++) {
    for (const chosen of [undefined, 0, 1, 2, 3, 4, 5, 10]) {
      const [write, election] = [writeQuorum(voters, chosen), electionQuorum(voters, chosen)];
      expect(write).toBe(chosen && chosen < majorityOf(voters) ? chosen : majorityOf(voters));
      expect(Math.min(write, election) + election).toBeGreaterThan(voters);
      expect(election).toBeLessThanOrEqual(chosen ? voters : majorityOf(voters));
    }
  }
});

it.each([
  [[7], 7],
  [[7, 3], 3],
  [[1, 9, 5], 5],
  [[4, 4, 9, 1], 4],
  [[1, 2, 3, 4, 5], 3],
])('of %j a majority has reached %i', (values, reached) => {
  expect(reachedBy([...values], majorityOf(values.length))).toBe(reached);
});

it('agrees with a brute-force count', () => {
  const random = new Random(2);
  for (let round = 0; round < 500; round++) {
    const values = Array.from({ length: random.between(1, 9) }, () => random.below(20));
    const isReached = (value: number) => values.filter((each) => each >= value).length * 2 > values.length;
    const expected = Math.max(...values.filter(isReached));
    expect(reachedBy([...values], majorityOf(values.length))).toBe(expected);
  }
});

describe('votes', () => {
  const votes = new Map([
    ['a', true],
    ['b', true],
    ['c', false],
    ['d', false],
  ]);
  it.each([
    [['a', 'b', 'c'], 'won'],
    [['a', 'c', 'd'], 'lost'],
    [['a', 'c', 'e'], 'open'],
    [['a', 'b', 'c', 'd'], 'lost'],
  ])('of %j: %s', (voters, outcome) => {
    expect(tally(voters, votes, majorityOf(voters.length))).toBe(outcome);
  });

  it.each([
    [['a', 'b'], ['a', 'b', 'c'], 'won'],
    [['a', 'b'], ['c', 'd', 'a'], 'lost'],
    [['a', 'b'], ['a', 'e', 'f'], 'open'],
    [['a', 'b'], [], 'won'],
  ])('of %j and %j: %s', (voters, outgoing, outcome) => {
    const membership = { voters, outgoing, learners: [], learnersNext: [], autoLeave: true };
    expect(tallyJoint(membership, votes, electionQuorum)).toBe(outcome);
  });

  it.each([
    [2, 2, 'won'],
    [1, 2, 'open'],
    [2, 1, 'open'],
  ])('with the write quorums %i and %i: %s', (writeQuorum, outgoingQuorum, outcome) => {
    const voters = ['a', 'b', 'e'];
    const membership = { ...NO_MEMBERS, voters, outgoing: voters, writeQuorum, outgoingQuorum };
    expect(tallyJoint(membership, votes, electionQuorum)).toBe(outcome);
  });
});
