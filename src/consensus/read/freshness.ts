/**
 * How old the data of this node can be. It asks the leader again and again what is committed (section 6.4): once all that is
 * applied, its data is no older than the question, whatever the network has held back and however long a thread has stood still.
 *
 * A node that has just started, or was given other data, serves nobody before that is so for the first time: only then does it
 * have all that it has ever acknowledged.
 */
import type { ReadState } from '../../raft/ready.js';

const NONE = -1;

export interface FreshnessOptions {
  /** Questions begin so many milliseconds apart, and one without an answer is asked again after as many. */
  readonly everyMs: number;
  readonly patienceMs: number;
  /** Numbers of questions, never used again. */
  readonly nextRequest: () => number;
}

export class Freshness {
  readonly #options: FreshnessOptions;
  /** All that was committed at this moment has been handed to the shards; -Infinity: it is not known of any. */
  since = Number.NEGATIVE_INFINITY;
  /** The latest question, if that is still to be said of the moment when it was asked. */
  #asked: number | undefined;
  #askedAt = Number.NEGATIVE_INFINITY;
  /** What was committed when the leader answered it. */
  #index = NONE;

  constructor(options: FreshnessOptions) {
    this.#options = options;
  }

  /** The number of a question that the leader should be asked now, if one is due. Time in milliseconds. */
  question(now: number): number | undefined {
    const { everyMs, patienceMs, nextRequest } = this.#options;
    const pauseMs = this.#asked === undefined ? everyMs : patienceMs;
    if (this.#index !== NONE || now - this.#askedAt < pauseMs) return undefined;
    this.#askedAt = now;
    this.#asked = nextRequest();
    return this.#asked;
  }

  /** The core's answer, if it is one to the latest question. -1 is none: it is asked again some time later. */
  answer({ request, index }: ReadState): void {
    if (request === this.#asked) this.#index = index;
  }

  /** All up to `index` has been handed to the shards. */
  applied(index: number): void {
    if (this.#index === NONE || index < this.#index) return;
    this.since = this.#askedAt;
    this.#asked = undefined;
    this.#index = NONE;
  }

  /** The data is replaced by other data: nothing is known of it. */
  restart(): void {
    this.since = Number.NEGATIVE_INFINITY;
    this.#asked = undefined;
    this.#askedAt = Number.NEGATIVE_INFINITY;
    this.#index = NONE;
  }
}
