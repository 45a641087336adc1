/**
 * Batches replication to learners: 100 times per second rather than in each of thousands of rounds. Learners do not
 * speed up commits, and a message costs both sides as much as many entries. Entries that a learner's clients wait for
 * are still sent at once.
 */
import type { RaftNode } from '../raft/node.js';

const PAUSE_MS = 10;

export class Learners {
  readonly #raft: Pick<RaftNode, 'learnerBytes' | 'isLearnerHeld'>;
  /** The byte budget (pace.ts), and the part of it granted to the core. */
  #left = 0;
  #granted = 0;
  #nextAt = 0;

  constructor(raft: Pick<RaftNode, 'learnerBytes' | 'isLearnerHeld'>) {
    this.#raft = raft;
    raft.learnerBytes = 0;
  }

  /** The remaining byte budget. */
  get left(): number {
    return this.#left - (this.#granted - this.#raft.learnerBytes);
  }

  /** Sets the budget for the next round. Call once per round. */
  allow(now: number, left: number): void {
    const isDue = now >= this.#nextAt;
    if (isDue) this.#nextAt = now + PAUSE_MS;
    this.#left = left;
    this.#granted = isDue ? left : Math.min(0, left);
    this.#raft.learnerBytes = this.#granted;
  }
}
