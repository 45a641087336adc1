/**
 * Bounds the memory of the replies that all clients together have asked for and not yet read. One read of short requests
 * can ask for hundreds of megabytes, so it is framed in parts, by the size of its client's recent replies. Between two
 * parts, a client that has its share of the budget waits. Its further requests stay in the kernel.
 *
 * A client that writes its whole pipeline before it reads would then wait for ever, and only because of the others. So
 * one that goes on sending without reading is exempt, and has all of `client-output-pause`.
 */
import type { Connection } from '../connection/connection.js';
import type { Reference } from '../shards/reference.js';
import type { ShardView } from '../shards/shard-view.js';

/** The budget is this many times `client-output-pause`. */
const PAUSES = 8;
/** The replies to one part. They fit the CPU's cache, and one write. */
const PART_BYTES = 256 * 1024;
/** However many clients share the budget, each may have this much. */
const SHARE_MIN = 32 * 1024;
/** A client's average covers about this many replies. */
const AVERAGED = 16;
/** While values are compressed, any request may need a plain copy, so no client's replies are taken to be shorter. */
const EXPECTED_MIN = 1024;
/** A client becomes exempt if it has waited for so many reviews, and has sent so much that is not yet framed. */
const STALLED_REVIEWS = 10;
const STALLED_INPUT = 64 * 1024;

/** Call for each reply record, with the replies that it completes and the bytes of its payload. */
export function noteReplyBytes(
  connection: Connection,
  count: number,
  payload: number,
  references: readonly Reference[],
): void {
  let bytes = payload;
  for (let i = 0; i < references.length; i++) bytes += (references[i] as Reference).length;
  const mean = connection.replyBytes;
  connection.replyBytes = Math.min(mean + (bytes - mean * count) / Math.max(count, AVERAGED), PAUSES * PART_BYTES);
}

export class ReplyBudget {
  readonly #ports: readonly ShardView[];
  readonly #outputPause: () => number;
  /** The clients that have had SHARE_MIN or more outstanding since the last review. */
  readonly #sharing = new Set<Connection>();
  readonly #exempt = new Set<Connection>();
  /** The clients that are held until they read, with the reviews since. From STALLED_REVIEWS on they are watched. */
  readonly #waiting = new Map<Connection, number>();
  /** How much longer than in memory the average compressed value is in a reply. */
  #expansion = 0;

  constructor(ports: readonly ShardView[], outputPause: () => number) {
    this.#ports = ports;
    this.#outputPause = outputPause;
  }

  /** Call for a new connection, which has no replies to go by. */
  open(connection: Connection): void {
    this.#measureExpansion();
    connection.replyBytes = this.#expansion;
  }

  /** Call periodically. */
  review(): void {
    this.#measureExpansion();
    for (const clients of [this.#sharing, this.#exempt])
      for (const connection of clients) if (connection.closed || !connection.isBusy) clients.delete(connection);
    for (const [connection, reviews] of this.#waiting) this.#reviewWait(connection, reviews + 1);
  }

  #reviewWait(connection: Connection, reviews: number): void {
    if (connection.closed) this.#waiting.delete(connection);
    if (connection.closed || connection.output.pending >= this.#outputPause()) return;
    this.#waiting.set(connection, reviews);
    if (reviews === STALLED_REVIEWS) connection.watch(true);
    if (reviews < STALLED_REVIEWS || (connection.input?.length ?? 0) < STALLED_INPUT) return;
    this.#exempt.add(connection);
    this.#endWait(connection);
  }

  #awaitReading(connection: Connection): void {
    if (this.#waiting.has(connection)) return;
    this.#waiting.set(connection, 0);
    connection.hold();
    connection.output.whenDrained(() => this.#endWait(connection));
  }

  #endWait(connection: Connection): void {
    const reviews = this.#waiting.get(connection);
    if (reviews === undefined) return;
    this.#waiting.delete(connection);
    if (reviews >= STALLED_REVIEWS) connection.watch(false);
    connection.release();
  }

  #measureExpansion(): void {
    let [values, saved] = [0, 0];
    for (const { engine } of this.#ports) {
      values += engine.exports.compressedValues();
      saved += engine.exports.savedBytes();
    }
    this.#expansion = saved / Math.max(values, 1);
  }

  #expectedBytes(connection: Connection): number {
    return Math.max(connection.replyBytes, Math.min(this.#expansion, EXPECTED_MIN), 1);
  }

  get #share(): number {
    return Math.max((PAUSES * this.#outputPause()) / Math.max(this.#sharing.size, 1), SHARE_MIN);
  }

  /** How many requests of the client may be framed as one part. */
  repliesAtOnce(connection: Connection): number {
    const bytes = this.#sharing.size === 0 ? PART_BYTES : Math.min(this.#share, PART_BYTES);
    return Math.max(Math.floor(bytes / this.#expectedBytes(connection)), 1);
  }

  /** If the client has its share, holds it until its replies have been sent or have arrived, and returns true. */
  delays(connection: Connection): boolean {
    const { output, dueReplies } = connection;
    const { pending } = output;
    if (pending === 0 && dueReplies === 0) return false;
    const due = dueReplies * this.#expectedBytes(connection);
    if (pending + due >= SHARE_MIN) this.#sharing.add(connection);
    const share = this.#share;
    const isFull = pending >= this.#outputPause() || (pending >= share && !this.#exempt.has(connection));
    if (isFull && !output.isDrained) {
      this.#awaitReading(connection);
      return true;
    }
    if (due >= share) connection.awaitAnswers();
    return due >= share;
  }
}
