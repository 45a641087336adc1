/**
 * One client's invalidations that wait for replies. A single DEL may cause a million, so they are encoded on arrival and
 * joined into chunks: releasing them then takes no work per key.
 */
import type { Answering, Connection } from '../connection/connection.js';

const CHUNK_BYTES = 32 * 1024;

/** Consecutive messages that wait for the same reply. */
interface Run {
  readonly after: Answering;
  readonly chunks: Buffer[];
  /** The messages that follow the chunks, as latin1. Never empty. */
  recent: string;
}

export class InvalidationQueue {
  readonly #runs: Run[] = [];

  add(message: string, after: Answering): void {
    const run = this.#runs.at(-1);
    if (run?.after !== after) {
      this.#runs.push({ after, chunks: [], recent: message });
      return;
    }
    if (run.recent.length >= CHUNK_BYTES) {
      run.chunks.push(Buffer.from(run.recent, 'latin1'));
      run.recent = '';
    }
    run.recent += message;
  }

  /** Removes and returns the oldest run, if its reply has been sent. */
  takeDue(connection: Connection): Run | undefined {
    const [first] = this.#runs;
    return first !== undefined && connection.hasAnswered(first.after) ? this.#runs.shift() : undefined;
  }
}
