/**
 * An in-process connection: request bytes in, reply bytes out. It uses the same framer, turn and reply ordering as a
 * TCP connection, and counts as an ordinary client.
 *
 * Next: `received` in turn/input.ts. Replies return through socket.ts.
 */

import { CONN_AUTHENTICATED } from '../../../engine/layout/connection.js';
import { copyBytes } from '../../../shards/wasm/copy.js';
import type { Connection } from '../../connection/connection.js';
import type { Acceptor } from '../../turn/acceptor.js';
import type { Dispatcher } from '../../turn/dispatcher.js';
import type { Client } from '../client.js';
import type { Clients } from '../clients.js';
import { InProcessSocket } from './socket.js';

/** The server parts that an in-process connection uses. */
export interface InProcessParts {
  readonly acceptor: Acceptor;
  readonly dispatcher: Dispatcher;
  readonly clients: Clients;
}

export interface InProcessEvents {
  /** Receives reply bytes, which are valid only during the call. */
  readonly received: (bytes: Buffer) => void;
  /** Called when the input queue has emptied after `write` returned false. */
  readonly drained?: () => void;
  /** Called at the start of a turn that `expectInput` has asked for. What it writes runs in that turn. */
  readonly collect?: () => void;
  readonly closed: () => void;
}

/** High-water mark of the input queue, in bytes. */
const WAITING_MAX = 1024 * 1024;

export class InProcessConnection {
  readonly #parts: InProcessParts;
  readonly #events: InProcessEvents;
  readonly #socket: InProcessSocket;
  readonly #connection: Connection;
  readonly client: Client;
  /** Chunks not yet passed to the acceptor. `#at` is the read offset in the first. */
  #waiting: Uint8Array[] = [];
  #at = 0;
  #waitingBytes = 0;
  #isScheduled = false;
  #isFull = false;
  /** Nothing more will be written. */
  #ending = false;

  /** Throws if there are too many clients, unless the connection is the server's own (`isOwn`). */
  constructor(parts: InProcessParts, events: InProcessEvents, isOwn = false) {
    const { acceptor, clients } = parts;
    this.#parts = parts;
    this.#events = events;
    this.#socket = new InProcessSocket({
      received: events.received,
      resumed: () => this.#scheduleFeed(),
      closed: () => this.#closed(),
    });
    const refusal = isOwn ? undefined : clients.refuse(this.#socket);
    if (refusal !== undefined) throw new Error(refusal.replace(/^ERR /, ''));
    // In-process clients need no password.
    this.#connection = acceptor.open(this.#socket, CONN_AUTHENTICATED);
    clients.opened(this.#connection, isOwn);
    this.client = clients.of(this.#connection);
  }

  get isClosed(): boolean {
    return this.#socket.isClosed;
  }

  /** Whether there are unanswered requests or undelivered replies. */
  get isBusy(): boolean {
    const connection = this.#connection;
    return this.#waiting.length !== 0 || connection.isBusy || connection.isWaiting || this.#socket.writableLength !== 0;
  }

  /** The protocol that replies are written in (PROTOCOL_...). */
  setProtocol(protocol: number): void {
    this.#parts.acceptor.records.setProtocol(this.#connection, protocol);
  }

  setDatabase(database: number): void {
    this.#parts.acceptor.records.setDatabase(this.#connection, database);
  }

  /**
   * Queues request bytes for the next turn. They must not change until their replies arrive. Returns false if the
   * caller should wait for `drained`.
   */
  write(bytes: Uint8Array): boolean {
    if (this.isClosed || bytes.byteLength === 0) return true;
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.byteLength;
    this.#scheduleFeed();
    if (this.#waitingBytes < WAITING_MAX) return true;
    this.#isFull = true;
    return false;
  }

  /** Pauses the delivery of replies. */
  stopReading(): void {
    this.#socket.stopReading();
  }

  startReading(): void {
    this.#socket.startReading();
  }

  #scheduleFeed(): void {
    if (this.#waiting.length !== 0) this.expectInput();
  }

  /** Asks for a turn, so that the requests until then can be written in one piece. */
  expectInput(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#parts.dispatcher.beforeTurn(this.#feed);
  }

  readonly #feed = (): void => {
    this.#events.collect?.();
    this.#isScheduled = false;
    if (this.#socket.isPaused || this.isClosed) return;
    // One read buffer per turn, as for any other client.
    if (this.#waiting.length !== 0) this.#parts.acceptor.input.received(this.#connection, this.#fill());
    if (this.#waiting.length !== 0 || this.isClosed) {
      this.#scheduleFeed();
      return;
    }
    if (this.#ending) this.#parts.acceptor.end(this.#connection);
    if (!this.#isFull) return;
    this.#isFull = false;
    this.#events.drained?.();
  };

  /** Fills the read buffer from the queue and returns the byte count. */
  #fill(): number {
    const { readBuffer } = this.#parts.acceptor.input;
    const { length } = readBuffer;
    let filled = 0;
    while (filled < length) {
      const first = this.#waiting[0];
      if (first === undefined) break;
      const bytes = Math.min(first.byteLength - this.#at, length - filled);
      copyBytes(readBuffer, filled, first, this.#at, bytes);
      filled += bytes;
      this.#at += bytes;
      if (this.#at !== first.byteLength) break;
      this.#waiting.shift();
      this.#at = 0;
    }
    this.#waitingBytes -= filled;
    return filled;
  }

  /** Closes the connection once all its requests are answered. */
  end(): void {
    if (this.isClosed || this.#ending) return;
    this.#ending = true;
    if (this.#waiting.length === 0) this.#parts.acceptor.end(this.#connection);
  }

  /** Closes the connection immediately. */
  destroy(): void {
    this.#socket.destroy();
  }

  #closed(): void {
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#parts.acceptor.close(this.#connection);
    this.#parts.clients.closed(this.#connection);
    this.#events.closed();
  }
}
