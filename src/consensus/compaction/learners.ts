/**
 * When learners are sent what is new in the log: a hundred times a second, and not in every round, of which there are thousands. Nothing
 * is committed sooner for what they have, and each message costs both sides as much as many entries. What clients of a learner
 * wait for is sent at once.
 */
import type { RaftNode } from '../../raft/node.js';

const PAUSE_MS = 10;

export class Learners {
  readonly #raft: Pick<RaftNode, 'learnerBytes' | 'isLearnerHeld'>;
  /** What they may be sent (pace.ts), and how much of it the core was told of. */
  #left = 0;
  #told = 0;
  #nextAt = 0;

  constructor(raft: Pick<RaftNode, 'learnerBytes' | 'isLearnerHeld'>) {
    this.#raft = raft;
    raft.learnerBytes = 0;
  }

  /** Bytes that are left of what they might be sent. */
  get left(): number {
    return this.#left - (this.#told - this.#raft.learnerBytes);
  }

  /** To be called once in a round: what is allowed holds for the next one. */
  allow(now: number, left: number): void {
    const isDue = now >= this.#nextAt;
    if (isDue) this.#nextAt = now + PAUSE_MS;
    this.#left = left;
    this.#told = isDue ? left : Math.min(0, left);
    this.#raft.learnerBytes = this.#told;
  }
}
