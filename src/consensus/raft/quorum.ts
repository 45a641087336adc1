/**
 * Quorum arithmetic for simple and joint configurations (section 4.3). Every election quorum must share a node with
 * every write quorum and with every other election quorum. Two write quorums need not meet (Flexible Paxos).
 */
import { majorityOf } from '../../base/majority.js';
import type { Membership, NodeId } from './entry.js';

/** The size of a quorum among `voters` nodes. `chosen` is their Membership.writeQuorum. */
export type QuorumSize = (voters: number, chosen: number | undefined) => number;

export type Outcome = 'won' | 'lost' | 'open';

/** Never more than a majority: elections could not do with fewer votes in return. */
export const writeQuorum: QuorumSize = (voters, chosen) => Math.min(chosen || voters, majorityOf(voters));

/** Derived, so that no membership can state quorums that do not meet. */
export const electionQuorum: QuorumSize = (voters, chosen) =>
  Math.max(majorityOf(voters), voters - writeQuorum(voters, chosen) + 1);

/** One set of voters, with the write quorum chosen for it. */
export interface Configuration {
  readonly voters: readonly NodeId[];
  readonly chosen: number | undefined;
}

/** The new configuration and, while the membership is joint, the old one. */
function configurationsOf({ voters, outgoing, writeQuorum, outgoingQuorum }: Membership): Configuration[] {
  const incoming = { voters, chosen: writeQuorum };
  return outgoing.length === 0 ? [incoming] : [incoming, { voters: outgoing, chosen: outgoingQuorum }];
}

/** The first configuration in which too few voters are `able` for an election, if any. */
export function unelectable(membership: Membership, isAble: (voter: NodeId) => boolean): Configuration | undefined {
  return configurationsOf(membership).find(
    ({ voters, chosen }) => voters.filter(isAble).length < electionQuorum(voters.length, chosen),
  );
}

/** The largest value that `needed` of the values have reached. Sorts `values`, which must not be empty. */
export function reachedBy(values: number[], needed: number): number {
  // For a handful of numbers, insertion sort is faster than sort() with a comparator, and allocates nothing.
  for (let i = 1; i < values.length; i++) {
    const value = values[i] as number;
    let k = i - 1;
    for (; k >= 0 && (values[k] as number) < value; k--) values[k + 1] = values[k] as number;
    values[k + 1] = value;
  }
  return values[needed - 1] as number;
}

export function tally(voters: readonly NodeId[], votes: ReadonlyMap<NodeId, boolean>, needed: number): Outcome {
  let granted = 0;
  let refused = 0;
  for (const voter of voters) {
    const vote = votes.get(voter);
    if (vote === true) granted++;
    else if (vote === false) refused++;
  }
  if (granted >= needed) return 'won';
  return voters.length - refused < needed ? 'lost' : 'open';
}

/** Winning needs both groups. Losing either group loses the election. */
export function tallyJoint(membership: Membership, votes: ReadonlyMap<NodeId, boolean>, size: QuorumSize): Outcome {
  const outcomes = configurationsOf(membership).map(({ voters, chosen }) =>
    tally(voters, votes, size(voters.length, chosen)),
  );
  if (outcomes.includes('lost')) return 'lost';
  return outcomes.includes('open') ? 'open' : 'won';
}
