/**
 * Coalesces small writes: a pipeline of PUBLISH costs one write per subscriber and one for the publisher's replies.
 * Replies are flushed at the end of the turn. Messages wait for as long as each turn brings more, up to 0.25 ms,
 * because one write costs as much as a few hundred messages.
 *
 * Next: `flushPosts` in connection/output.ts.
 */
import { performance } from 'node:perf_hooks';
import type { Connection } from '../connection/connection.js';
import { Slab } from '../connection/slab.js';

/** Maximum time that a message waits for more. */
const GATHER_MS = 0.25;
/** Flush without waiting once the slabs hold this many bytes. */
const GATHER_BYTES = 32 * 1024;

export class Posts {
  /** Encoded messages, one slab per protocol version. */
  readonly resp2 = new Slab();
  readonly resp3 = new Slab();
  readonly #slabs = [this.resp2, this.resp3];
  #waiting: Connection[] = [];
  readonly #onSent: ((connection: Connection) => void) | undefined;
  /** When the oldest pending text was posted. */
  #since = 0;
  /** Slab bytes in use at the end of the last turn. */
  #bytes = 0;
  #isHurried = false;

  /** `onSent` is called for each connection after it is flushed. */
  constructor(onSent?: (connection: Connection) => void) {
    this.#onSent = onSent;
  }

  /** Schedules a flush for a connection whose outbox was empty until now, or whose pushes wait for a reply. */
  note(connection: Connection): void {
    if (this.#waiting.push(connection) !== 1) return;
    this.#since = performance.now();
    setImmediate(this.#endTurn);
  }

  /** Forces a flush at the end of this turn. Call it after posting a reply. */
  hurry(): void {
    this.#isHurried = true;
  }

  get #used(): number {
    return this.resp2.used + this.resp3.used;
  }

  readonly #endTurn = (): void => {
    const before = this.#bytes;
    this.#bytes = this.#used;
    const mayWait = !this.#isHurried && this.#bytes !== before && this.#bytes < GATHER_BYTES;
    if (mayWait && performance.now() - this.#since < GATHER_MS) setImmediate(this.#endTurn);
    else this.flush();
  };

  flush(): void {
    this.#isHurried = false;
    const connections = this.#waiting;
    this.#waiting = [];
    let kept = false;
    for (const connection of connections) {
      if (connection.flushPosts()) kept = true;
      this.#onSent?.(connection);
    }
    for (const slab of this.#slabs) slab.reuse(kept);
    this.#bytes = this.#used;
  }
}
