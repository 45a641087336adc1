/** The progress of every node of the membership, as the leader sees it. */
import type { Membership, NodeId } from './entry.js';
import { Progress } from './progress.js';
import { type Majority, reachedByMajority } from './quorum.js';

export class Peers {
  readonly all: Map<NodeId, Progress> = new Map();
  #voters: Progress[] = [];
  #outgoing: Progress[] = [];
  readonly #majority: Majority;
  readonly #values: number[] = [];

  constructor(majority: Majority) {
    this.#majority = majority;
  }

  /** Adopts a new membership. Remaining nodes keep their progress, and new ones start at `next`. */
  follow(membership: Membership, next: number, tick: number): void {
    const { voters, outgoing, learners } = membership;
    const ids = new Set([...voters, ...outgoing, ...learners]);
    for (const id of this.all.keys()) if (!ids.has(id)) this.all.delete(id);
    for (const id of ids) if (!this.all.has(id)) this.all.set(id, new Progress(id, next, tick));
    const progressOf = (id: NodeId): Progress => this.all.get(id) as Progress;
    for (const [id, progress] of this.all) progress.isLearner = learners.includes(id);
    this.#voters = voters.map(progressOf);
    this.#outgoing = outgoing.map(progressOf);
  }

  /** The largest value that a majority has reached; of both groups in a joint configuration. */
  reached(select: (progress: Progress) => number): number {
    const incoming = this.#reachedBy(this.#voters, select);
    return this.#outgoing.length === 0 ? incoming : Math.min(incoming, this.#reachedBy(this.#outgoing, select));
  }

  /** The lowest match index among voters and learners other than `except`; Infinity if there are none. */
  leastMatch(except: NodeId): number {
    let least = Number.POSITIVE_INFINITY;
    for (const { id, match } of this.all.values()) if (id !== except) least = Math.min(least, match);
    return least;
  }

  #reachedBy(group: readonly Progress[], select: (progress: Progress) => number): number {
    const values = this.#values;
    values.length = group.length;
    for (let i = 0; i < group.length; i++) values[i] = select(group[i] as Progress);
    return reachedByMajority(values, this.#majority);
  }
}
