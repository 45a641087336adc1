/**
 * One client's invalidations that wait for replies. A single DEL may cause a million, so they are encoded on arrival and
 * joined into chunks: releasing them then takes no work per key.
 */

import type { Answering, Connection } from '../../connection/connection.js';
import { type BlockAllocator, LongText } from '../../connection/long-text.js';

const CHUNK_BYTES = 8 * 1024;
/** The most bytes of invalidations that are repeated. */
export const OWN_BYTES_MAX = 64 * 1024;

/** Consecutive messages that wait for the same reply. */
interface Run {
  readonly after: Answering;
  /** The taker must send or drop them. */
  chunks: LongText | undefined;
  /** The messages that follow the chunks, as latin1. Never empty. */
  recent: string;
  /** Of all its messages. They count against the output limits. */
  bytes: number;
  /** A copy of the messages about the client's own writes. It stops growing above OWN_BYTES_MAX. */
  own: string;
}

export class InvalidationQueue {
  readonly #runs: Run[] = [];
  readonly #connection: Connection;
  readonly #allocator: BlockAllocator;

  constructor(connection: Connection, allocator: BlockAllocator) {
    this.#connection = connection;
    this.#allocator = allocator;
  }

  /** The waiting messages about the client's own writes. Above OWN_BYTES_MAX, some may be missing. */
  get own(): string {
    let text = '';
    for (const { own } of this.#runs) text += own;
    return text;
  }

  add(message: string, after: Answering, isOwn: boolean): void {
    this.#connection.output.withheld += message.length;
    const run = this.#runs.at(-1);
    if (run?.after !== after) {
      this.#runs.push({ after, chunks: undefined, recent: message, bytes: message.length, own: isOwn ? message : '' });
      return;
    }
    if (run.recent.length >= CHUNK_BYTES) {
      run.chunks ??= new LongText(this.#allocator);
      run.chunks.add(Buffer.from(run.recent, 'latin1'));
      run.recent = '';
    }
    run.recent += message;
    run.bytes += message.length;
    if (isOwn && run.own.length <= OWN_BYTES_MAX) run.own += message;
  }

  /** Removes and returns the oldest run, if its reply has been sent. */
  takeDue(): Run | undefined {
    const [first] = this.#runs;
    if (first === undefined || !this.#connection.hasAnswered(first.after)) return undefined;
    this.#connection.output.withheld -= first.bytes;
    return this.#runs.shift();
  }

  drop(): void {
    for (const { chunks, bytes } of this.#runs.splice(0)) {
      chunks?.drop();
      this.#connection.output.withheld -= bytes;
    }
  }
}
