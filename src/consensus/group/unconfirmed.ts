/**
 * A voter that has lost its log is connected for a while before the leader makes it a learner (blank.ts), and is no
 * part of a quorum meanwhile. So every node asks each newly connected peer, until that answers that it is not blank.
 */
import type { NodeId } from '../raft/entry.js';
import type { Calls } from './calls.js';

/** The pause between questions, and their timeout. */
const RETRY_MS = 200;
const ANSWER_MS = 3000;

export class UnconfirmedPeers {
  readonly #ask: Calls['ask'];
  readonly #peers = new Set<NodeId>();
  #askAt = 0;

  constructor(ask: Calls['ask']) {
    this.#ask = ask;
  }

  connected(id: NodeId, isConnected: boolean): void {
    if (isConnected) this.#peers.add(id);
    else this.#peers.delete(id);
  }

  has(id: NodeId): boolean {
    return this.#peers.has(id);
  }

  /** Call in every round. */
  work(now: number): void {
    if (this.#peers.size === 0 || now < this.#askAt) return;
    this.#askAt = now + RETRY_MS;
    for (const id of this.#peers) {
      // This is the survey's question (survey.ts).
      this.#ask(id, { what: 'log' }, now + ANSWER_MS, (answer) => {
        if (answer !== undefined && answer.isBlank !== true) this.#peers.delete(id);
      });
    }
  }
}
