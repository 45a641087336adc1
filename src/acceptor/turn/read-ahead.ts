/**
 * Reads the input of a waiting client that reads no replies, without running it. A blocking client writes its whole
 * pipeline before it reads, so it and the server would otherwise wait for each other.
 *
 * The kernel reports a slow reader's progress only in steps of megabytes, so at first it looks stalled. The input
 * that a client may have waiting therefore grows with the time for which it has taken nothing, and one that reads keeps
 * its backpressure. That time is counted in ticks, which leaves out a pause of the server itself.
 *
 * At a limit, the server stops reading from a client but keeps it connected, because it may only have paused.
 * clients/clients.ts closes it if it takes no reply in time.
 *
 * A client that waits for a key is read without delay, or it could take an element after it has gone. For the same
 * reason it is closed at a limit.
 *
 * Next: connection/pending-input.ts keeps the input.
 */
import { CONN_AUTHENTICATED } from '../../engine/layout/connection.js';
import { collectGarbage } from '../../shards/wasm/collect-garbage.js';
import type { Connection } from '../connection/connection.js';
import type { ConnectionRecords } from '../connection/connection-records.js';
import { CHUNK_BYTES, type InputTotal } from '../connection/input-queue.js';
import { takenBy } from '../connection/output-limit.js';
import type { Steps } from '../scheduling/slices.js';

const TICK_MS = 10;
/** A client that keeps up takes some of its replies within this many ticks. */
const STALL_TICKS = 2;
/** What each further tick adds to the input that may wait: 150 MB a second. */
const TICK_BYTES = 1536 * 1024;
/** After this much input has gone, a collection frees its buffers. An idle server would otherwise keep them. */
const COLLECTED_BYTES = 32 * 1024 ** 2;

/** The options that limit the input of one client, and that of all together. */
export type InputLimit = 'client-query-buffer-limit' | 'client-query-buffer-total';

export interface ReadAheadOptions {
  readonly inputLimit: () => number;
  readonly inputTotalLimit: () => number;
  /** Called when a client that takes no replies closes, with requests that have not run. */
  readonly onLostInput: (connection: Connection) => void;
  /** Must close a client that waits for a key, and can no longer be read. */
  readonly onBlockedAtLimit: (connection: Connection, limit: InputLimit) => void;
}

interface Stall {
  /** The result of `takenBy` since the tick `since`. */
  taken: number;
  since: number;
  /** The input that the client may have waiting. The connection is watched unless this is 0. */
  allowed: number;
  /** Its input at the last tick. */
  seen: number;
}

export class ReadAhead {
  readonly total: InputTotal = { bytes: 0 };
  readonly #options: ReadAheadOptions;
  readonly #records: ConnectionRecords;
  /** The clients that wait and have unread replies. */
  readonly #stalls = new Map<Connection, Stall>();
  #ticks = 0;
  /** The most input since the last collection. */
  #peakBytes = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: ReadAheadOptions, records: ConnectionRecords) {
    this.#options = options;
    this.#records = records;
  }

  /** Call for a client that may have begun to wait for the server, while the server waits for it. */
  note(connection: Connection): void {
    if (this.#stalls.has(connection) || !isStuck(connection)) return;
    if (!isOrdinary(connection)) return;
    if ((this.#records.flags(connection) & CONN_AUTHENTICATED) === 0) return;
    this.#stalls.set(connection, { taken: takenBy(connection), since: this.#ticks, allowed: 0, seen: 0 });
    this.#timer ??= setInterval(() => this.tick(), TICK_MS).unref();
  }

  /** Call when a client with pending input begins to wait for a key. That input may have paused its socket. */
  noteAsleep(connection: Connection): void {
    if (!hasShortInput(connection) && this.hasRoom(connection)) connection.readOn();
  }

  /** Call periodically with the active clients, to find those whose command waits for them to read. */
  *noteAll(clients: Iterable<{ readonly connection: Connection }>): Steps<void> {
    for (const { connection } of clients) {
      this.note(connection);
      connection.unframed.unpool();
      yield;
    }
    if (this.total.bytes !== 0 || this.#peakBytes < COLLECTED_BYTES) return;
    this.#peakBytes = 0;
    collectGarbage();
  }

  /** Call before a connection's input is dropped at its close. */
  noteClosed(connection: Connection): void {
    if (connection.unframed.bytes !== 0 && this.#stalls.has(connection)) this.#options.onLostInput(connection);
  }

  /** Whether a waiting connection may be read beyond its first read. */
  hasRoom(connection: Connection): boolean {
    if (connection.command.isAsleep && isOrdinary(connection)) return this.#hasRoomAsleep(connection);
    const allowed = this.#stalls.get(connection)?.allowed ?? 0;
    return connection.unframed.bytes < allowed && this.total.bytes < this.#options.inputTotalLimit();
  }

  #hasRoomAsleep(connection: Connection): boolean {
    this.#peakBytes = Math.max(this.#peakBytes, this.total.bytes);
    const limit = this.#reachedLimit(connection);
    if (limit === undefined) return true;
    // The caller may be framing the client's input.
    queueMicrotask(() => {
      if (connection.command.isAsleep && !connection.closed) this.#options.onBlockedAtLimit(connection, limit);
    });
    return false;
  }

  /** The limit because of which a client is not read. */
  limitOf(connection: Connection): InputLimit | undefined {
    return this.#stalls.has(connection) && !hasShortInput(connection) ? this.#reachedLimit(connection) : undefined;
  }

  #reachedLimit(connection: Connection): InputLimit | undefined {
    if (connection.unframed.bytes >= this.#options.inputLimit()) return 'client-query-buffer-limit';
    return this.total.bytes >= this.#options.inputTotalLimit() ? 'client-query-buffer-total' : undefined;
  }

  tick(): void {
    this.#ticks++;
    this.#peakBytes = Math.max(this.#peakBytes, this.total.bytes);
    for (const [connection, stall] of this.#stalls) {
      if (isStuck(connection)) this.#review(connection, stall);
      else this.#end(connection, stall);
    }
    if (this.total.bytes >= this.#options.inputTotalLimit()) this.#spareAllButLargest();
    if (this.#stalls.size !== 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #review(connection: Connection, stall: Stall): void {
    const inputBytes = connection.unframed.bytes;
    // A client that is still writing a long pipeline has not stalled in the sense of `client-output-buffer-limit`.
    if (inputBytes - stall.seen >= TICK_BYTES) {
      stall.seen = inputBytes;
      connection.output.stalledSince = 0;
    }
    // Asking the socket is the dearest step, and most of these clients send nothing more.
    if (stall.allowed !== 0 && hasShortInput(connection)) return;
    const taken = takenBy(connection);
    if (taken !== stall.taken) {
      if (stall.allowed !== 0) connection.watch(false);
      Object.assign(stall, { taken, since: this.#ticks, allowed: 0, seen: inputBytes });
    }
    const ticks = this.#ticks - stall.since;
    if (ticks < STALL_TICKS) return;
    const isWatched = stall.allowed !== 0;
    stall.allowed = Math.min((ticks - STALL_TICKS + 1) * TICK_BYTES, this.#options.inputLimit());
    if (!isWatched) connection.watch(true);
    if (this.hasRoom(connection)) connection.readOn();
  }

  /** At the total, time runs only for the client that holds most. The others cannot read until it makes room. */
  #spareAllButLargest(): void {
    let largest: Connection | undefined;
    for (const connection of this.#stalls.keys())
      if (connection.unframed.bytes > (largest?.unframed.bytes ?? 0)) largest = connection;
    for (const connection of this.#stalls.keys()) {
      if (connection === largest || this.limitOf(connection) !== 'client-query-buffer-total') continue;
      connection.output.stalledSince = 0;
      connection.output.aboveSince = 0;
    }
  }

  #end(connection: Connection, { allowed }: Stall): void {
    this.#stalls.delete(connection);
    if (allowed !== 0) connection.watch(false);
  }
}

/** Other nodes and in-process clients read while they write, so they cannot deadlock. They also announce their end. */
function isOrdinary({ hops, socket }: Connection): boolean {
  return hops === 0 && socket.inProcess !== true;
}

/** No limit stops the reading of less than one chunk. */
function hasShortInput({ unframed }: Connection): boolean {
  return unframed.queue === undefined && unframed.bytes < CHUNK_BYTES;
}

function isStuck(connection: Connection): boolean {
  return connection.isWaiting && !connection.closed && connection.output.pending !== 0;
}
