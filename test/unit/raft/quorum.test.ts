import { describe, expect, it } from 'vitest';
import { reachedByMajority, tally, tallyJoint } from '../../../src/raft/quorum.js';
import { RULES } from '../../../src/raft/rules.js';
import { Random } from '../../support/random.js';

const { majority } = RULES;

it.each([
  [[7], 7],
  [[7, 3], 3],
  [[1, 9, 5], 5],
  [[4, 4, 9, 1], 4],
  [[1, 2, 3, 4, 5], 3],
])('of %j a majority has reached %i', (values, reached) => {
  expect(reachedByMajority([...values], majority)).toBe(reached);
});

it('agrees with a brute-force count', () => {
  const random = new Random(2);
  for (let round = 0; round < 500; round++) {
    const values = Array.from({ length: random.between(1, 9) }, () => random.below(20));
    const isReached = (value: number) => values.filter((each) => each >= value).length * 2 > values.length;
    const expected = Math.max(...values.filter(isReached));
    expect(reachedByMajority([...values], majority)).toBe(expected);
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
    expect(tally(voters, votes, majority)).toBe(outcome);
  });

  it.each([
    [['a', 'b'], ['a', 'b', 'c'], 'won'],
    [['a', 'b'], ['c', 'd', 'a'], 'lost'],
    [['a', 'b'], ['a', 'e', 'f'], 'open'],
    [['a', 'b'], [], 'won'],
  ])('of %j and %j: %s', (voters, outgoing, outcome) => {
    const membership = { voters, outgoing, learners: [], learnersNext: [], autoLeave: true };
    expect(tallyJoint(membership, votes, majority)).toBe(outcome);
  });
});
