/**
 * Small texts that clients are sent together, each client all of its own at once: a pipeline of PUBLISH costs each subscriber
 * one write, and the publisher one for its replies. Replies go out at the end of the turn. Messages wait for the next turn, and
 * as long as each turn brings more, for a quarter of a millisecond: a write costs as much as some hundred messages do.
 */
import { performance } from 'node:perf_hooks';
import type { Connection } from '../connection/connection.js';
import { Slab } from '../connection/slab.js';

/** The longest that a message waits for others, in milliseconds. */
const GATHER_MS = 0.25;
/** With so many bytes of texts nobody waits any longer. */
const GATHER_BYTES = 32 * 1024;

export class Posts {
  /** Messages by protocol: each is written once for all that speak it. */
  readonly resp2 = new Slab();
  readonly resp3 = new Slab();
  readonly #slabs = [this.resp2, this.resp3];
  #waiting: Connection[] = [];
  readonly #onSent: ((connection: Connection) => void) | undefined;
  /** When the first one came that waits. */
  #since = 0;
  /** Bytes of texts at the end of the last turn. */
  #bytes = 0;
  #isHurried = false;

  /** `onSent` is called for each connection when it has been given what was posted to it. */
  constructor(onSent?: (connection: Connection) => void) {
    this.#onSent = onSent;
  }

  /** Notes that a connection has been posted its first text that waits. */
  note(connection: Connection): void {
    if (this.#waiting.push(connection) !== 1) return;
    this.#since = performance.now();
    setImmediate(this.#endTurn);
  }

  /** A reply is among them: all goes out when this turn ends. */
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
    else this.#flush();
  };

  #flush(): void {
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
