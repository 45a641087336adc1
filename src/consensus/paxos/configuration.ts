/** The Paxos members. The Raft log agrees on one configuration for each epoch, whose JSON is a stored format. */

export interface Member {
  /** From 1, and never given twice. A node that gets a new seat starts empty. */
  readonly seat: number;
  readonly node: string;
  /** The random number of the node's store. With a new disk the node is someone else, who has promised nothing. */
  readonly store: number;
}

export interface Configuration {
  /** 0 until there are members. */
  readonly epoch: number;
  /** Each proposes and stores, but only voters count for a quorum. */
  readonly members: readonly Member[];
  /** Seats. */
  readonly voters: readonly number[];
  /** The voters that are taking over, if any. Meanwhile a quorum needs a majority of both. */
  readonly nextVoters: readonly number[];
  /** Seats given so far. */
  readonly seats: number;
  /** Former voters have promised no higher ballot. New ballots must exceed it, since later voters may not know. */
  readonly highest: number;
}

export const NO_CONFIGURATION: Configuration = {
  epoch: 0,
  members: [],
  voters: [],
  nextVoters: [],
  seats: 0,
  highest: 0,
};

export function isMajority(voters: readonly number[], seats: readonly number[]): boolean {
  let count = 0;
  for (const voter of voters) if (seats.includes(voter)) count++;
  return 2 * count > voters.length;
}

export function isJoint({ nextVoters }: Configuration): boolean {
  return nextVoters.length > 0;
}

export function isQuorum(configuration: Configuration, seats: readonly number[]): boolean {
  const { voters, nextVoters } = configuration;
  return isMajority(voters, seats) && (!isJoint(configuration) || isMajority(nextVoters, seats));
}

export function nodesOf({ members }: Configuration, seats: readonly number[]): string[] {
  return members.filter(({ seat }) => seats.includes(seat)).map(({ node }) => node);
}

/** Throws if parsed JSON is no configuration. */
export function checkConfiguration(json: unknown): Configuration {
  const { epoch, members, voters, nextVoters, seats, highest } = json as Configuration;
  const numbers = [epoch, seats, highest, ...voters, ...nextVoters, ...members.flatMap((one) => [one.seat, one.store])];
  const isValid = numbers.every((one) => Number.isSafeInteger(one) && one >= 0);
  if (!isValid || members.some(({ node }) => typeof node !== 'string')) throw new RangeError('it is no configuration');
  return { epoch, members, voters, nextVoters, seats, highest };
}
