/**
 * Computes membership changes (chapter 4). A new node starts as a learner. The set of voters changes through a joint
 * configuration, which needs a quorum of both the old and the new voters (section 4.3).
 */
import type { Membership, NodeId } from './entry.js';

/**
 * `add` adds a learner. `promote` makes a learner a voter. `nominate` has it promoted once it has caught up. `demote`
 * makes a voter a learner. `remove` removes either.
 */
export interface MembershipChange {
  readonly type: 'add' | 'promote' | 'nominate' | 'demote' | 'remove';
  readonly node: NodeId;
  /** The node's address, for `add`. */
  readonly address?: string;
}

export const NO_MEMBERS: Membership = { voters: [], outgoing: [], learners: [], learnersNext: [], autoLeave: false };

export function isVoter({ voters, outgoing }: Membership, id: NodeId): boolean {
  return voters.includes(id) || outgoing.includes(id);
}

export function isMember(membership: Membership, id: NodeId): boolean {
  return isVoter(membership, id) || membership.learners.includes(id);
}

export function isJoint({ outgoing }: Membership): boolean {
  return outgoing.length > 0;
}

/** The voters of both configurations, without duplicates. */
export function votersOf({ voters, outgoing }: Membership): readonly NodeId[] {
  return outgoing.length === 0 ? voters : [...new Set([...voters, ...outgoing])];
}

interface Draft {
  readonly voters: Set<NodeId>;
  readonly learners: Set<NodeId>;
  readonly nominees: Set<NodeId>;
}

/**
 * Returns the membership after `changes`, joint if they affect the voters. Returns undefined if a change is invalid or
 * no voter would remain. `membership` must not be joint.
 */
export function changeMembership(
  membership: Membership,
  changes: readonly MembershipChange[],
  autoLeave: boolean,
): Membership | undefined {
  const voters = new Set(membership.voters);
  const learners = new Set(membership.learners);
  const nominees = new Set(membership.nominees);
  for (const { type, node } of changes) if (!change({ voters, learners, nominees }, type, node)) return undefined;
  if (voters.size === 0 || changes.length === 0) return undefined;
  const { writeQuorum } = membership;
  const next = { ...NO_MEMBERS, voters: sorted(voters), learners: sorted(learners) };
  const addresses = { ...membership.addresses };
  for (const { node, address } of changes) if (address !== undefined) addresses[node] = address;
  const optional = { nominees: sorted(nominees), addresses, writeQuorum };
  if (next.voters.join() === membership.voters.join()) return withOptionalFields(next, optional);
  const outgoing = membership.voters;
  const joint = {
    voters: next.voters,
    outgoing,
    learners: next.learners.filter((id) => !outgoing.includes(id)),
    learnersNext: next.learners.filter((id) => outgoing.includes(id)),
    autoLeave,
  };
  return withOptionalFields(joint, { ...optional, outgoingQuorum: writeQuorum });
}

/** The joint configuration in which the same voters must satisfy both write quorums. `membership` must not be joint. */
export function changeWriteQuorum(membership: Membership, writeQuorum: number, autoLeave: boolean): Membership {
  const joint = { ...membership, outgoing: membership.voters, autoLeave };
  return withOptionalFields(joint, { writeQuorum, outgoingQuorum: membership.writeQuorum });
}

function change({ voters, learners, nominees }: Draft, type: MembershipChange['type'], node: NodeId): boolean {
  switch (type) {
    case 'add':
      if (voters.has(node) || learners.has(node)) return false;
      learners.add(node);
      return true;
    case 'promote':
      if (!learners.delete(node)) return false;
      nominees.delete(node);
      voters.add(node);
      return true;
    case 'nominate':
      if (!learners.has(node) || nominees.has(node)) return false;
      nominees.add(node);
      return true;
    case 'demote':
      if (!voters.delete(node)) return false;
      learners.add(node);
      return true;
    case 'remove':
      nominees.delete(node);
      return voters.delete(node) || learners.delete(node);
  }
}

/** The membership that follows a joint configuration. */
export function leaveJoint(membership: Membership): Membership {
  const { voters, learners, learnersNext, nominees, addresses, writeQuorum } = membership;
  const next = { ...NO_MEMBERS, voters, learners: sorted([...learners, ...learnersNext]) };
  return withOptionalFields(next, { nominees, addresses, writeQuorum });
}

type OptionalFields = {
  readonly [Name in 'nominees' | 'addresses' | 'writeQuorum' | 'outgoingQuorum']?: Membership[Name] | undefined;
};

/** Adds the optional fields, unless they would be empty. */
function withOptionalFields(
  membership: Membership,
  { nominees = [], addresses = {}, writeQuorum, outgoingQuorum }: OptionalFields,
): Membership {
  const known = Object.entries(addresses).filter(([id]) => isMember(membership, id));
  return {
    ...membership,
    ...(nominees.length === 0 ? {} : { nominees }),
    ...(known.length === 0 ? {} : { addresses: Object.fromEntries(known) }),
    ...(writeQuorum === undefined ? {} : { writeQuorum }),
    ...(outgoingQuorum === undefined ? {} : { outgoingQuorum }),
  };
}

function sorted(ids: Iterable<NodeId>): NodeId[] {
  return [...ids].sort();
}
