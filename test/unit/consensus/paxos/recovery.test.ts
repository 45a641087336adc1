/** `cluster recover` for the leaderless database, with a stand-in for the Raft log. */
import { expect, it } from 'vitest';
import { LOWEST_LEVEL } from '../../../../src/config/commands/levels.js';
import { applyAcceptors } from '../../../../src/consensus/apply/acceptors.js';
import { Membership, type MembershipParts } from '../../../../src/consensus/leaderless/membership.js';
import { PaxosGroup } from '../../../support/paxos-group.js';

const WANTED = { voters: ['a', 'b', 'c'], learners: [] };
const GET = { op: 'get' } as const;

/** Nodes b and c come back with new disks. */
function afterLoss(leader: string) {
  const group = new PaxosGroup(WANTED.voters);
  group.run('a', 'k', { op: 'count' });
  group.start('b');
  group.start('c');
  group.changeTo(WANTED);
  const membership = new Membership({
    id: leader,
    database: 15,
    node: group.node(leader),
    raft: { role: 'leader', leader, status: { membership: WANTED, isMembershipCommitted: true } },
    applied: () => ({ level: LOWEST_LEVEL, acceptors: undefined }),
    propose: (data: Uint8Array) => {
      group.configuration = applyAcceptors(undefined, data).configuration;
      return true;
    },
    isConnected: () => true,
  } as unknown as MembershipParts);
  return { group, membership };
}

it('waits for the operator, and then goes on with the registers that are left', () => {
  const { group, membership } = afterLoss('a');
  membership.work(0);
  expect(group.configuration.voters).toEqual([1, 2, 3]);
  expect(membership.problem).toContain('cluster recover');
  membership.recover([]);
  membership.work(1000);
  group.node('a').adopt(group.configuration);
  group.changeTo(WANTED);
  group.down.add('a');
  expect([membership.problem, group.run('b', 'k', GET).reply]).toEqual(['', '1']);
});

it('does not take over on an empty node while another has registers', () => {
  const { group, membership } = afterLoss('b');
  membership.recover([]);
  membership.work(0);
  expect([membership.betterNode([]), group.configuration.voters]).toEqual(['a', [1, 2, 3]]);
});
