/**
 * Reads that the acceptor asks about (acceptor/replicated/parked-reads.ts): all that come in one round of work share one
 * question to the leader.
 */
import type { FromConsensus } from '../../message/consensus.js';
import type { ReadState } from '../../raft/ready.js';
import type { ShardCommits } from '../apply/shard-commits.js';

interface Question {
  /** All up to this number are meant. */
  readonly number: number;
  readonly since: number;
  request: number;
  askedAt: number;
  /** What must have been applied; -1: not known yet. */
  index: number;
}

export interface ReadsOptions {
  readonly shards: readonly ShardCommits[];
  /** Asks the core. */
  readonly ask: (request: number) => void;
  /** Numbers of questions, never used again, also not by a later run. */
  readonly nextRequest: () => number;
  /** No answer within so many milliseconds: it is asked again. */
  readonly patienceMs: number;
  readonly post: (message: FromConsensus) => void;
  /** After so many milliseconds without an answer a read is refused. */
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

  /** The acceptor wants to know about reads up to that number. */
  add(number: number): void {
    this.#newest = number;
  }

  /** Asks about what has come. */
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

  /** The core's answer. -1 is none: it is asked again some time later. */
  answer({ request, index }: ReadState): void {
    const question = this.#questions.find((one) => one.request === request);
    if (question !== undefined && index >= 0) question.index = index;
  }

  /** Tells the acceptor what may be answered when `applied` has been handed to the shards. */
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

  /** Refuses all that wait. */
  refuse(error: string): void {
    const number = this.#newest === 0 ? (this.#questions.at(-1)?.number ?? 0) : this.#newest;
    if (number === 0) return;
    this.#newest = 0;
    this.#questions.length = 0;
    this.#options.post({ type: 'reads-refused', number, error });
  }

  /** Asks again what had no answer, and gives up what has waited too long. */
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
