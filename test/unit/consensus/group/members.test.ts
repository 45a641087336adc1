import { expect, it } from 'vitest';
import { Members } from '../../../../src/consensus/group/members.js';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { ALONE } from '../../../../src/consensus/transport.js';

it('keeps the address of its connected leader while it passes through old memberships', () => {
  let address = '';
  const transport = {
    ...ALONE,
    isConnected: () => true,
    peerAddress: () => address,
    setPeers: (peers) => {
      address = peers[0].address;
    },
  };
  const members = new Members({ id: 'new', addresses: new Map(), transport, log: () => {} } as never);
  const follow = (membershipIndex: number, a: string, leader: string) => {
    members.work({ membership: { ...NO_MEMBERS, voters: ['a'], addresses: { a } }, membershipIndex, leader } as never);
    return address;
  };
  expect(follow(0, 'today:1', '')).toBe('today:1');
  expect(follow(5, 'once:1', 'a')).toBe('today:1');
  expect(follow(5, 'once:1', '')).toBe('once:1');
});
