import { describe, expect, it } from 'vitest';
import type { Membership } from '../../../../src/consensus/raft/entry.js';
import {
  changeMembership,
  leaveJoint,
  type MembershipChange,
  NO_MEMBERS,
} from '../../../../src/consensus/raft/membership.js';
import { decodeMembership, encodeMembership } from '../../../../src/consensus/raft/membership-codec.js';

const THREE: Membership = { ...NO_MEMBERS, voters: ['a', 'b', 'c'], learners: ['d'] };

function change(...words: readonly string[]): Membership | undefined {
  const changes = words.map((word) => word.split(':') as [MembershipChange['type'], string]);
  return changeMembership(
    THREE,
    changes.map(([type, node]) => ({ type, node })),
    true,
  );
}

describe('changes', () => {
  it('of learners are made at once', () => {
    expect(change('add:e')).toEqual({ ...THREE, learners: ['d', 'e'] });
    expect(change('remove:d')).toEqual({ ...THREE, learners: [] });
  });

  it('of voters go through a joint configuration', () => {
    const joint = change('promote:d', 'remove:a', 'demote:b');
    expect(joint).toEqual({
      voters: ['c', 'd'],
      outgoing: ['a', 'b', 'c'],
      learners: [],
      learnersNext: ['b'],
      autoLeave: true,
    });
    expect(leaveJoint(joint as Membership)).toEqual({ ...NO_MEMBERS, voters: ['c', 'd'], learners: ['b'] });
  });

  it.each([
    [['add:a']],
    [['add:d']],
    [['promote:a']],
    [['promote:x']],
    [['demote:d']],
    [['nominate:a']],
    [['nominate:d', 'nominate:d']],
    [['remove:x']],
    [['remove:a', 'remove:b', 'remove:c']],
    [[]],
  ])('%j are invalid', (words) => {
    expect(change(...words)).toBeUndefined();
  });
});

describe('nominees', () => {
  const nominated = change('add:e', 'nominate:e') as Membership;

  it('are learners until they are promoted, demoted or removed', () => {
    expect(nominated).toEqual({ ...THREE, learners: ['d', 'e'], nominees: ['e'] });
    const joint = changeMembership(nominated, [{ type: 'remove', node: 'a' }], true) as Membership;
    expect([joint.nominees, leaveJoint(joint).nominees]).toEqual([['e'], ['e']]);
    const promoting = changeMembership(nominated, [{ type: 'promote', node: 'e' }], true) as Membership;
    expect(promoting.nominees).toBeUndefined();
    expect(changeMembership(nominated, [{ type: 'remove', node: 'e' }], true)).toEqual(THREE);
  });

  it('round-trip, and must be valid ids', () => {
    expect(decodeMembership(encodeMembership(nominated))).toEqual(nominated);
    const text = Buffer.from(encodeMembership(nominated)).toString().replace('["e"]', '["a b"]');
    expect(() => decodeMembership(Buffer.from(text))).toThrow(RangeError);
  });
});

describe('encoded memberships', () => {
  it('round-trip', () => {
    const joint = change('promote:d', 'demote:b') as Membership;
    expect(decodeMembership(encodeMembership(joint))).toEqual(joint);
  });

  it.each([
    '',
    '{',
    'null',
    '{"voters":["a"]}',
    '{"voters":["a b"],"outgoing":[],"learners":[],"learnersNext":[],"autoLeave":false}',
  ])('are rejected with a one-line error if invalid: %s', (text) => {
    expect(() => decodeMembership(Buffer.from(text))).toThrow(/^an entry holds no membership: [^\n]*$/);
  });
});
