/** Per-user message rate limit: a short burst, then one message per second. */
import { ChatError } from './rules.js';

const BURST = 5;
const EVERY_MS = 1000;

export class RateLimit {
  /** When the full burst allowance is available again. */
  #until = 0;

  /** Counts one message, or throws a `ChatError` if it exceeds the limit. `now` is in milliseconds. */
  check(now: number): void {
    const until = Math.max(this.#until, now) + EVERY_MS;
    if (until > now + BURST * EVERY_MS) throw new ChatError('not so fast: wait a moment');
    this.#until = until;
  }
}
