/**
 * Bounds the staleness of this node's data by periodically requesting a read index (dissertation, section 6.4). Once
 * that index is applied, the data is no older than the request, regardless of network delays and stalled threads.
 *
 * After startup or a snapshot install, the node serves no clients until the first such request completes. Only then
 * does it have everything it ever acknowledged.
 */
import type { ReadState } from '../raft/ready.js';

const NONE = -1;
/** More retries than are sent before the core gives a request up. */
const ASKED_MAX = 16;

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
  /** When each unanswered request was sent. The answer from a distant leader comes after the next retry. */
  readonly #asked = new Map<number, number>();
  #askedAt = Number.NEGATIVE_INFINITY;
  /** A read index that is not applied yet, and when it was requested. */
  #index = NONE;
  #indexAt = 0;

  constructor(options: FreshnessOptions) {
    this.#options = options;
  }

  /** Returns the number of a new request if one is due. `now` is in milliseconds. */
  question(now: number): number | undefined {
    const { everyMs, retryMs, nextRequest } = this.#options;
    const pauseMs = this.#asked.size === 0 ? everyMs : retryMs;
    if (this.#index !== NONE || now - this.#askedAt < pauseMs) return undefined;
    this.#askedAt = now;
    const request = nextRequest();
    if (this.#asked.size === ASKED_MAX) this.#asked.delete(this.#asked.keys().next().value as number);
    this.#asked.set(request, now);
    return request;
  }

  /** Takes the result of one of its requests and ignores others. After -1 the request is retried on timeout. */
  answer({ request, index }: ReadState): void {
    const at = this.#asked.get(request);
    if (at === undefined || index === NONE) return;
    this.#asked.clear();
    this.#index = index;
    this.#indexAt = at;
  }

  /** All up to `index` has been handed to the shards. */
  applied(index: number): void {
    if (this.#index === NONE || index < this.#index) return;
    this.since = this.#indexAt;
    this.#index = NONE;
  }

  /** Call when the clock has missed `ms`. */
  age(ms: number): void {
    this.since -= ms;
    this.#indexAt -= ms;
    this.#askedAt -= ms;
    for (const [request, at] of this.#asked) this.#asked.set(request, at - ms);
  }

  /** Call when the shards' data is replaced. */
  restart(): void {
    this.since = Number.NEGATIVE_INFINITY;
    this.#asked.clear();
    this.#askedAt = Number.NEGATIVE_INFINITY;
    this.#index = NONE;
  }
}
