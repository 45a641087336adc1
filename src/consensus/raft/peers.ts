/** The progress of every node of the membership, as the leader sees it. */
import type { Membership, NodeId } from './entry.js';
import { Progress } from './progress.js';
import { type QuorumSize, reachedBy } from './quorum.js';

export class Peers {
  readonly all: Map<NodeId, Progress> = new Map();
  #voters: Progress[] = [];
  #outgoing: Progress[] = [];
  /** The write quorums of the two lists. */
  #votersNeeded = 0;
  #outgoingNeeded = 0;
  readonly #writeQuorum: QuorumSize;
  readonly #values: number[] = [];

  constructor(writeQuorum: QuorumSize) {
    this.#writeQuorum = writeQuorum;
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
    this.#votersNeeded = this.#writeQuorum(voters.length, membership.writeQuorum);
    this.#outgoingNeeded = this.#writeQuorum(outgoing.length, membership.outgoingQuorum);
  }

  /** The largest value that a write quorum has reached; of both groups in a joint configuration. */
  reached(select: (progress: Progress) => number): number {
    const incoming = this.#reachedBy(this.#voters, this.#votersNeeded, select);
    if (this.#outgoing.length === 0) return incoming;
    return Math.min(incoming, this.#reachedBy(this.#outgoing, this.#outgoingNeeded, select));
  }

  /** `index` has been committed. If the leader alone is a quorum, no follower is spare: each may get the only copy. */
  noteCommit(index: number): void {
    for (const peer of this.#voters) peer.isSpare = this.#votersNeeded > 1 && peer.match < index;
  }

  /** The lowest match index among voters and learners other than `except`; Infinity if there are none. */
  leastMatch(except: NodeId): number {
    let least = Number.POSITIVE_INFINITY;
    for (const { id, match } of this.all.values()) if (id !== except) least = Math.min(least, match);
    return least;
  }

  #reachedBy(group: readonly Progress[], needed: number, select: (progress: Progress) => number): number {
    const values = this.#values;
    if (values.length !== group.length) values.length = group.length;
    for (let i = 0; i < group.length; i++) values[i] = select(group[i] as Progress);
    return reachedBy(values, needed);
  }
}
