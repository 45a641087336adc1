import { expect, it } from 'vitest';
import { Learners } from '../../../../src/consensus/compaction/learners.js';

it('grants learners their budget at intervals and tracks its use', () => {
  const raft = { learnerBytes: Number.POSITIVE_INFINITY, isLearnerHeld: false };
  const learners = new Learners(raft);
  expect(learners.left).toBe(0);
  const allowed: number[] = [];
  for (let now = 1000; now < 1030; now += 5) {
    learners.allow(now, 100);
    allowed.push(raft.learnerBytes);
  }
  expect(allowed).toEqual([100, 0, 100, 0, 100, 0]);
  // Awaited entries are sent between grants.
  raft.learnerBytes -= 30;
  expect(learners.left).toBe(70);
  learners.allow(1030, learners.left);
  raft.learnerBytes -= 90;
  expect(learners.left).toBe(-20);
  learners.allow(1031, learners.left);
  expect([raft.learnerBytes, learners.left]).toEqual([-20, -20]);
});
