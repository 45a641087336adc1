/** Brings this node's store up to date, for commands that look at all keys. */
import type { Proposer } from './proposer.js';
import type { Shared } from './shared.js';
import { Walk } from './walk.js';

type Done = (isDone: boolean) => void;

export class CatchUp<Command, Reply> {
  readonly #shared: Shared<Command, Reply>;
  readonly #proposer: Proposer<Command, Reply>;
  #walk: Walk<Command, Reply> | undefined;
  /**
   * The callers that asked before the current walk began. Later callers wait for the next walk, because this one may
   * already have passed a key that has changed since.
   */
  #served: Done[] = [];
  #waiting: Done[] = [];
  #startedAt = 0;

  constructor(shared: Shared<Command, Reply>, proposer: Proposer<Command, Reply>) {
    this.#shared = shared;
    this.#proposer = proposer;
  }

  get dueAt(): number {
    if (this.#served.length === 0) return this.#waiting.length === 0 ? Number.POSITIVE_INFINITY : 0;
    return this.#walk?.isDone ? 0 : Math.min(this.#walk?.dueAt ?? Number.POSITIVE_INFINITY, this.#deadline);
  }

  get #deadline(): number {
    return (this.#walk?.progressAt ?? this.#startedAt) + this.#shared.timeoutMs;
  }

  add(done: Done): void {
    this.#waiting.push(done);
  }

  /** The epoch has changed. */
  restart(): void {
    this.#waiting.unshift(...this.#end());
  }

  work(): void {
    const { seat, acceptor, monotonic } = this.#shared;
    if (this.#served.length === 0) {
      if (this.#waiting.length === 0) return;
      this.#served = this.#waiting.splice(0);
      this.#startedAt = monotonic();
      const isNewer = (key: string, accepted: number): boolean => accepted > acceptor.get(key).accepted;
      if (seat.number !== 0) this.#walk = new Walk(this.#shared, this.#proposer, [seat.number], isNewer);
    }
    this.#walk?.work();
    const isDone = this.#walk?.isDone === true;
    if (isDone || monotonic() >= this.#deadline) for (const done of this.#end()) done(isDone);
  }

  #end(): Done[] {
    this.#walk?.stop();
    this.#walk = undefined;
    return this.#served.splice(0);
  }
}
