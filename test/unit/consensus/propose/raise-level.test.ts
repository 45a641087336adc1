/** When a leader that supports level 12 proposes a feature level. Node b votes, and c is a learner. */
import { expect, it } from 'vitest';
import { SteadyClock } from '../../../../src/base/steady-clock.js';
import type { Applier } from '../../../../src/consensus/apply/applier.js';
import { Proposer } from '../../../../src/consensus/propose/proposer.js';
import { Uncommitted } from '../../../../src/consensus/propose/uncommitted.js';
import type { RaftNode } from '../../../../src/consensus/raft/node.js';
import { ENTRY_HEADER } from '../../../../src/rings/messages/log-entry.js';

function leader(maxLevels: Readonly<Record<string, number>>, level = 10) {
  const proposed: unknown[] = [];
  const membership = { voters: ['a', 'b'], outgoing: [], learners: ['c'] };
  const status = { term: 1, isMembershipCommitted: true, membership };
  const propose = ([data]: Uint8Array[]) => proposed.push(data?.[ENTRY_HEADER]);
  const proposer = new Proposer(
    { id: 'a', idleTickMs: 1000, maxLevel: 12 },
    {
      raft: { role: 'leader', commit: 0, hasCommittedInTerm: true, status, propose } as unknown as RaftNode,
      applier: { level, index: 0, timeMs: 0 } as Applier,
      uncommitted: new Uncommitted({ uncommittedMs: 0, stallsAt: 0 }, () => 0),
      shards: [],
      monotonic: () => 0,
      clock: new SteadyClock({ monotonic: () => 0, system: () => 0, publish: () => {} }),
      genesis: (level) => new Uint8Array(ENTRY_HEADER + 1).fill(level),
      transport: { maxLevelOf: (id) => maxLevels[id] },
      wake: () => {},
    },
  );
  return { proposer, proposed, status };
}

it.each([
  ['newer members', { b: 13, c: 13 }, [12], 12],
  ['a member in between', { b: 11, c: 12 }, [11], 11],
  ['an old learner', { b: 12, c: 10 }, [], 10],
  ['an unreachable member', { b: 12 }, [], 12],
])('chooses the level of a running and of a new cluster with %s', (_, maxLevels, raised, first) => {
  const running = leader(maxLevels);
  running.proposer.raiseLevel();
  const founded = leader(maxLevels);
  founded.proposer.tick(false);
  expect([running.proposed, founded.proposed]).toEqual([raised, [first]]);
});

it('proposes a level once, and again if its entry may have been lost', () => {
  const { proposer, proposed, status } = leader({ b: 11, c: 11 });
  proposer.raiseLevel();
  expect([proposer.raiseLevel(), proposed, proposer.neededLevel]).toEqual([true, [11], 11]);
  status.term++;
  proposer.raiseLevel();
  proposer.restart();
  proposer.raiseLevel();
  expect(proposed).toEqual([11, 11, 11]);
});

it('waits for a membership change to be committed', () => {
  const { proposer, proposed, status } = leader({ b: 11, c: 11 });
  status.isMembershipCommitted = false;
  expect([proposer.raiseLevel(), proposed]).toEqual([false, []]);
});

it.each([true, false])('raises old data to level 10 without a member, membership committed: %s', (isCommitted) => {
  const { proposer, proposed, status } = leader({ b: 12 }, 7);
  status.isMembershipCommitted = isCommitted;
  expect([proposer.raiseLevel(), proposed]).toEqual([true, [10]]);
});
