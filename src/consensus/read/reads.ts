/**
 * Obtains a read index for the acceptor's parked reads, and reports back when they may run (next:
 * acceptor/replicated/parked-reads.ts). All reads of a round share one request to the leader.
 */
import type { FromConsensus } from '../../message/consensus.js';
import type { ReadState } from '../../raft/ready.js';
import type { ShardCommits } from '../apply/shard-commits.js';

interface Question {
  /** Covers all reads up to this number. */
  readonly number: number;
  readonly since: number;
  request: number;
  askedAt: number;
  /** The read index; -1 until it is known. */
  index: number;
}

export interface ReadsOptions {
  readonly shards: readonly ShardCommits[];
  /** Requests a read index from the core. */
  readonly ask: (request: number) => void;
  /** Returns a request number that is unique, even across restarts. */
  readonly nextRequest: () => number;
  /** An unanswered request is retried after this time. */
  readonly patienceMs: number;
  readonly post: (message: FromConsensus) => void;
  /** A read fails after this time. */
  readonly timeoutMs: number;
}

export class Reads {
  readonly #options: ReadsOptions;
  readonly #questions: Question[] = [];
  #newest = 0;

  constructor(options: ReadsOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#questions.length === 0 && this.#newest === 0;
  }

  /** Registers the reads up to `number`. */
  add(number: number): void {
    this.#newest = number;
  }

  /** Sends one request for the reads registered since the last call. */
  ask(now: number): void {
    if (this.#newest === 0) return;
    const question = { number: this.#newest, since: now, request: 0, askedAt: 0, index: -1 };
    this.#newest = 0;
    this.#questions.push(question);
    this.#ask(question, now);
  }

  #ask(question: Question, now: number): void {
    question.request = this.#options.nextRequest();
    question.askedAt = now;
    this.#options.ask(question.request);
  }

  /** Takes the core's result. After -1 the request is retried on timeout. */
  answer({ request, index }: ReadState): void {
    const question = this.#questions.find((one) => one.request === request);
    if (question !== undefined && index >= 0) question.index = index;
  }

  /** Releases the reads whose read index is at most `applied`. */
  settle(applied: number): void {
    let number = 0;
    while (this.#questions.length !== 0) {
      const first = this.#questions[0] as Question;
      if (first.index < 0 || first.index > applied || this.#options.shards.some((shard) => shard.hasBacklog)) break;
      this.#questions.shift();
      number = first.number;
    }
    if (number !== 0) {
      this.#options.post({ type: 'reads', number, positions: this.#options.shards.map(({ position }) => position) });
    }
  }

  /** Fails all pending reads. */
  refuse(error: string): void {
    const number = this.#newest === 0 ? (this.#questions.at(-1)?.number ?? 0) : this.#newest;
    if (number === 0) return;
    this.#newest = 0;
    this.#questions.length = 0;
    this.#options.post({ type: 'reads-refused', number, error });
  }

  /** Fails the reads that have timed out and retries unanswered requests. */
  review(now: number): void {
    while (this.#questions.length !== 0 && now - (this.#questions[0] as Question).since >= this.#options.timeoutMs) {
      const { number } = this.#questions.shift() as Question;
      const error = 'CLUSTERDOWN there is no leader that could say what the newest data is';
      this.#options.post({ type: 'reads-refused', number, error });
    }
    for (const question of this.#questions) {
      if (question.index < 0 && now - question.askedAt >= this.#options.patienceMs) this.#ask(question, now);
    }
  }
}
