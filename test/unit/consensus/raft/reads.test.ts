import { describe, expect, it } from 'vitest';
import { FollowerReads, LeaderReads } from '../../../../src/consensus/raft/reads.js';

describe('a leader', () => {
  it('confirms all reads of a round together, and none of a later one', () => {
    const reads = new LeaderReads();
    reads.add(1, 'a', 5);
    reads.add(2, 'b', 6);
    expect(reads.isRoundDue).toBe(true);
    reads.round++;
    reads.add(3, 'a', 7);
    expect(reads.confirm(0)).toEqual([]);
    expect(reads.confirm(1).map(({ request }) => request)).toEqual([1, 2]);
    expect([reads.count, reads.isRoundDue]).toEqual([1, true]);
  });

  it('gives early reads the index that it learns later', () => {
    const reads = new LeaderReads();
    reads.addEarly(1, 'a');
    expect([reads.count, reads.isRoundDue]).toEqual([1, false]);
    reads.releaseEarly(8);
    expect(reads.isRoundDue).toBe(true);
    expect(reads.confirm(1)).toEqual([{ request: 1, from: 'a', index: 8, round: 1 }]);
  });

  it('returns all pending reads on stepping down', () => {
    const reads = new LeaderReads();
    reads.add(1, 'a', 5);
    reads.addEarly(2, 'b');
    expect(reads.clear().map(({ request }) => request)).toEqual([1, 2]);
    expect(reads.count).toBe(0);
  });
});

it('a follower waits for an answer until it expires', () => {
  const reads = new FollowerReads();
  reads.add(1, 10);
  reads.add(2, 12);
  expect(reads.answer(1)).toBe(true);
  expect(reads.answer(1)).toBe(false);
  expect(reads.expire(11)).toEqual([]);
  expect(reads.expire(12)).toEqual([2]);
  expect(reads.count).toBe(0);
});
