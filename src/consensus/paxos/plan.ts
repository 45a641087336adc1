/** The next configuration on the way to the members that the Raft group has. */
import { type Configuration, isJoint, type Member } from './configuration.js';

/** Node ids. */
export interface Wanted {
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

/**
 * Returns undefined if nothing is to be done, or only the transfer of a joint configuration. `applicants`: the stores of
 * the nodes that have no seat. The first configuration needs all nodes; later ones go without those that do not apply.
 */
export function planChange(
  current: Configuration,
  wanted: Wanted,
  applicants: ReadonlyMap<string, number>,
): Configuration | undefined {
  const nodes = [...wanted.voters, ...wanted.learners];
  let { seats } = current;
  const target = nodes.flatMap((node): Member[] => {
    const store = applicants.get(node);
    const seated = current.members.findLast(
      (member) => member.node === node && (store ?? member.store) === member.store,
    );
    if (seated !== undefined) return [seated];
    return store === undefined ? [] : [{ seat: ++seats, node, store }];
  });
  const targetVoters = target.filter(({ node }) => wanted.voters.includes(node)).map(({ seat }) => seat);
  const isFirst = current.voters.length === 0;
  if (targetVoters.length === 0 || (isFirst && target.length < nodes.length)) return undefined;
  // While it is joint, every chosen value is on a majority of the old voters. So the target may still change.
  const voters = isFirst ? targetVoters : current.voters;
  const nextVoters = isSame(voters, targetVoters) ? [] : targetVoters;
  const leaving = current.members.filter((member) => voters.includes(member.seat) && !target.includes(member));
  const members = [...leaving, ...target].sort((a, b) => a.seat - b.seat);
  if (isSame(nextVoters, current.nextVoters) && isSame(seatsOf(members), seatsOf(current.members))) return undefined;
  return { epoch: current.epoch + 1, members, voters, nextVoters, seats, highest: current.highest };
}

/** Ends a joint configuration after all keys have been rewritten in it. `highest`: see Configuration. */
export function planHandOver(current: Configuration, wanted: Wanted, highest: number): Configuration {
  const { epoch, nextVoters: voters, seats } = current;
  const stays = ({ seat, node }: Member): boolean =>
    voters.includes(seat) || (wanted.learners.includes(node) && !current.members.some(isSuccessor(seat, node)));
  const members = current.members.filter(stays);
  return { epoch: epoch + 1, members, voters, nextVoters: [], seats, highest: Math.max(highest, current.highest) };
}

/** One member goes on alone with what it has, because an operator has declared the others' data lost. */
export function planTakeOver(current: Configuration, seat: number): Configuration {
  const members = current.members.filter((member) => member.seat === seat);
  return { ...current, epoch: current.epoch + 1, members, voters: [seat], nextVoters: [] };
}

/** Whether no change of voters is under way, and every member is still in the Raft group. */
export function isSettled(current: Configuration, { voters, learners }: Wanted): boolean {
  return !isJoint(current) && current.members.every(({ node }) => voters.includes(node) || learners.includes(node));
}

function isSuccessor(seat: number, node: string): (other: Member) => boolean {
  return (other) => other.node === node && other.seat > seat;
}

function seatsOf(members: readonly Member[]): number[] {
  return members.map(({ seat }) => seat);
}

function isSame(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((seat) => b.includes(seat));
}
