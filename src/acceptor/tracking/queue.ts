/**
 * One client's invalidations that wait for replies. A single DEL may cause a million, so they are encoded on arrival and
 * joined into chunks: releasing them then takes no work per key.
 */
import type { Answering, Connection } from '../connection/connection.js';

const MESSAGES_PER_CHUNK = 512;

/** Consecutive messages that wait for the same reply. */
interface Run {
  readonly after: Answering;
  readonly chunks: Buffer[];
  /** The messages that follow the chunks. Never empty. */
  readonly recent: Buffer[];
}

export class InvalidationQueue {
  readonly #runs: Run[] = [];

  add(message: Buffer, after: Answering): void {
    const run = this.#runs.at(-1);
    if (run?.after !== after) {
      this.#runs.push({ after, chunks: [], recent: [message] });
      return;
    }
    if (run.recent.length === MESSAGES_PER_CHUNK) run.chunks.push(Buffer.concat(run.recent.splice(0)));
    run.recent.push(message);
  }

  /** Removes and returns the oldest run, if its reply has been sent. */
  takeDue(connection: Connection): Run | undefined {
    const [first] = this.#runs;
    return first !== undefined && connection.hasAnswered(first.after) ? this.#runs.shift() : undefined;
  }
}
