/** A membership carries the addresses of its added nodes. */
import { describe, expect, it } from 'vitest';
import type { Membership } from '../../../../src/consensus/raft/entry.js';
import { changeMembership, leaveJoint } from '../../../../src/consensus/raft/membership.js';
import { decodeMembership, encodeMembership } from '../../../../src/consensus/raft/membership-codec.js';

const START: Membership = { voters: ['a', 'b'], outgoing: [], learners: [], learnersNext: [], autoLeave: true };
const ADDED = changeMembership(START, [{ type: 'add', node: 'd', address: 'host:7000' }], true) as Membership;

describe('addresses in a membership', () => {
  it('are added with the node, survive promotion, and are removed with it', () => {
    expect(ADDED.addresses).toEqual({ d: 'host:7000' });
    const promoting = changeMembership(ADDED, [{ type: 'promote', node: 'd' }], true) as Membership;
    const promoted = leaveJoint(promoting);
    expect([promoting.addresses, promoted.addresses]).toEqual([{ d: 'host:7000' }, { d: 'host:7000' }]);
    const removing = changeMembership(promoted, [{ type: 'remove', node: 'd' }], true) as Membership;
    expect(removing.addresses).toEqual({ d: 'host:7000' });
    expect(leaveJoint(removing)).toEqual({ ...START, autoLeave: false });
  });

  it('are encoded only if present', () => {
    expect(decodeMembership(encodeMembership(ADDED))).toEqual(ADDED);
    expect(decodeMembership(encodeMembership(START))).toEqual(START);
    expect(Buffer.from(encodeMembership(START)).toString()).not.toContain('addresses');
  });

  it.each(['5', 'null', '{"d":5}', '{"a b":"host:7000"}'])('are refused when they are %s', (addresses) => {
    const text = Buffer.from(encodeMembership(START)).toString().replace(/}$/, `,"addresses":${addresses}}`);
    expect(() => decodeMembership(Buffer.from(text))).toThrow(RangeError);
  });
});
