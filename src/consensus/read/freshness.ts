/**
 * Bounds the staleness of this node's data by periodically requesting a read index (dissertation, section 6.4). Once
 * that index is applied, the data is no older than the request, regardless of network delays and stalled threads.
 *
 * After startup or a snapshot install, the node serves no clients until the first such request completes. Only then
 * does it have everything it ever acknowledged.
 */
import type { ReadState } from '../../raft/ready.js';

const NONE = -1;

export interface FreshnessOptions {
  /** The interval between requests, and the timeout after which an unanswered one is retried. */
  readonly everyMs: number;
  readonly retryMs: number;
  /** Returns a unique request number. */
  readonly nextRequest: () => number;
}

export class Freshness {
  readonly #options: FreshnessOptions;
  /** Everything committed by this time has been dispatched to the shards; -Infinity if unknown. */
  since = Number.NEGATIVE_INFINITY;
  /** The request in progress. */
  #asked: number | undefined;
  #askedAt = Number.NEGATIVE_INFINITY;
  /** Its read index, once known. */
  #index = NONE;

  constructor(options: FreshnessOptions) {
    this.#options = options;
  }

  /** Returns the number of a new request if one is due. `now` is in milliseconds. */
  question(now: number): number | undefined {
    const { everyMs, retryMs, nextRequest } = this.#options;
    const pauseMs = this.#asked === undefined ? everyMs : retryMs;
    if (this.#index !== NONE || now - this.#askedAt < pauseMs) return undefined;
    this.#askedAt = now;
    this.#asked = nextRequest();
    return this.#asked;
  }

  /** Takes the result of the latest request and ignores others. After -1 the request is retried on timeout. */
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

  /** Call when the shards' data is replaced. */
  restart(): void {
    this.since = Number.NEGATIVE_INFINITY;
    this.#asked = undefined;
    this.#askedAt = Number.NEGATIVE_INFINITY;
    this.#index = NONE;
  }
}
