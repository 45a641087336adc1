/** Quorum arithmetic for simple and joint configurations (section 4.3). */
import type { Membership, NodeId } from './entry.js';

export type Majority = (voters: number) => number;

export type Outcome = 'won' | 'lost' | 'open';

/** The largest value that a majority has reached. Sorts `values`, which must not be empty. */
export function reachedByMajority(values: number[], majority: Majority): number {
  // For a handful of numbers, insertion sort is faster than sort() with a comparator, and allocates nothing.
  for (let i = 1; i < values.length; i++) {
    const value = values[i] as number;
    let k = i - 1;
    for (; k >= 0 && (values[k] as number) < value; k--) values[k + 1] = values[k] as number;
    values[k + 1] = value;
  }
  return values[majority(values.length) - 1] as number;
}

export function tally(voters: readonly NodeId[], votes: ReadonlyMap<NodeId, boolean>, majority: Majority): Outcome {
  let granted = 0;
  let refused = 0;
  for (const voter of voters) {
    const vote = votes.get(voter);
    if (vote === true) granted++;
    else if (vote === false) refused++;
  }
  const needed = majority(voters.length);
  if (granted >= needed) return 'won';
  return voters.length - refused < needed ? 'lost' : 'open';
}

/** Winning needs both groups. Losing either group loses the election. */
export function tallyJoint(
  { voters, outgoing }: Membership,
  votes: ReadonlyMap<NodeId, boolean>,
  majority: Majority,
): Outcome {
  const incoming = tally(voters, votes, majority);
  if (outgoing.length === 0) return incoming;
  const old = tally(outgoing, votes, majority);
  if (incoming === 'lost' || old === 'lost') return 'lost';
  return incoming === 'won' && old === 'won' ? 'won' : 'open';
}
