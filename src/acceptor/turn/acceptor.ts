/**
 * The acceptor: has framed what clients send, and passes the requests on: to the dispatcher, which takes them to the
 * shards, or to the commands that are answered here.
 */
import { performance } from 'node:perf_hooks';
import {
  CONN_MEMCACHED,
  CONN_SINGLE,
  FRAMED_ALL,
  FRAMED_BROKEN,
  FRAMED_FULL,
  FRAMED_LOCAL,
  FRAMED_REMOTE,
} from '../../engine/layout/connection.js';
import { DIRECT_IN } from '../../engine/layout/memory.js';
import { PUBLISH_COMMAND, PUBLISH_COUNT } from '../../engine/layout/publish.js';
import type { Engine } from '../../wasm/engine.js';
import type { ClientSocket } from '../connection/client-socket.js';
import { Connection } from '../connection/connection.js';
import { ConnectionRecords } from '../connection/connection-records.js';
import type { Exchange } from '../connection/exchange.js';
import { PendingInput } from '../connection/pending-input.js';
import { WritePool } from '../connection/write-pool.js';
import { AcceptorRequests, type LocalCommands } from './acceptor-requests.js';
import type { Dispatcher } from './dispatcher.js';
import { LargeRequests } from './large-requests.js';
import { brokenText } from './protocol-errors.js';

export interface AcceptorOptions {
  readonly engine: Engine;
  readonly dispatcher: Dispatcher;
  readonly commands: LocalCommands;
  /** Bytes of replies that a client has not read at which it is no longer read from. */
  readonly outputPause: () => number;
  /** A client has sent something that is no request, and was told so with this error. */
  readonly onBroken: (connection: Connection, error: string) => void;
}

/** Bytes that one read takes at the most. */
export const READ_BYTES = 64 * 1024;
/** Milliseconds that those requests in one read may take that are answered here, and how many of them between two looks at the clock. */
const SHARE_MS = 0.5;
const LOOK_EVERY = 16;
/** From that one on, their replies are sent together. */
const GATHER_FROM = 2;
/** Bytes of requests that one client may have under way. */
const UNANSWERED_MAX = 128 * 1024;

export class Acceptor {
  readonly engine: Engine;
  /** What the engine knows of each client. */
  readonly records: ConnectionRecords;
  readonly pool = new WritePool();
  /** By number; 0 is nobody. */
  readonly connections: (Connection | undefined)[] = [undefined];
  readonly #freeIds: number[] = [];
  /** Where sockets put what they read, in the engine's memory: READ_BYTES, free again when `received` returns. */
  readonly readBuffer: Uint8Array;
  readonly #dispatcher: Dispatcher;
  readonly #commands: LocalCommands;
  readonly #local: AcceptorRequests;
  readonly #large: LargeRequests;
  readonly #kept: PendingInput;
  readonly #outputPause: () => number;
  readonly #onBroken: AcceptorOptions['onBroken'];
  /** Whose input is being framed, and how many bytes of it came in this read. */
  #framed: Connection | undefined;
  #framedBytes = 0;
  #holdsAll = false;
  /** How often framing has stopped in this read for a request that is answered here, and when first. */
  #stops = 0;
  #firstStop = 0;
  /** Milliseconds of the clock that nobody sets, as of the last look at it. */
  time = 0;

  constructor({ engine, dispatcher, commands, outputPause, onBroken }: AcceptorOptions) {
    this.engine = engine;
    this.records = new ConnectionRecords(engine);
    this.readBuffer = new Uint8Array(engine.memory.buffer, engine.exports.readBuffer() >>> 0, READ_BYTES);
    this.#dispatcher = dispatcher;
    this.#commands = commands;
    this.#local = new AcceptorRequests(engine, dispatcher, commands);
    this.#large = new LargeRequests(engine, this.records, dispatcher);
    this.#kept = new PendingInput({
      readBuffer: this.readBuffer,
      frame: (connection, length) => this.#frame(connection, length),
      tried: (connection) => connection.ended && this.end(connection),
    });
    this.#outputPause = outputPause;
    this.#onBroken = onBroken;
  }

  /** Adds a client; `flags` are CONN_... */
  open(socket: ClientSocket, flags: number): Connection {
    const id = this.#freeIds.pop() ?? this.connections.length;
    const connection = new Connection(id, socket, this.pool, (flags & CONN_MEMCACHED) !== 0);
    connection.lastActive = this.time;
    this.connections[id] = connection;
    this.engine.exports.openConnection(id, flags);
    connection.onEnd = (exchange) => this.#endExchange(connection, exchange);
    connection.onReleased = () => this.#goOn(connection);
    if (this.#holdsAll) {
      connection.watch(true);
      connection.hold();
    }
    return connection;
  }

  /** Takes nothing from any client, also from those yet to come, until it is called with false. */
  holdAll(hold: boolean): void {
    if (this.#holdsAll === hold) return;
    this.#holdsAll = hold;
    for (const connection of this.connections) {
      if (connection === undefined) continue;
      connection.watch(hold);
      if (hold) connection.hold();
      else connection.release();
    }
    this.#local.pause(hold);
  }

  #endExchange(connection: Connection, exchange: Exchange): void {
    this.#dispatcher.awaited.count--;
    if (exchange.frame !== 0) this.engine.exports.releaseRequest(exchange.frame);
    connection.onAnswered?.();
    this.#dispatcher.log?.noteEnded(connection, exchange);
    if (connection.exchanges.length !== 0) return;
    connection.unanswered = 0;
    if (connection.awaitsAnswers) {
      connection.awaitsAnswers = false;
      connection.release();
    }
    this.#closeIfDone(connection);
  }

  /** A client sends no more: it is closed when all that it has sent has been answered. */
  end(connection: Connection): void {
    connection.ended = true;
    // What it has sent last is dispatched at the end of this turn.
    setImmediate(() => this.#closeIfDone(connection));
  }

  #closeIfDone(connection: Connection): void {
    if (!connection.ended || connection.closed || connection.isHeld) return;
    if (connection.exchanges.length === 0 && connection.input === undefined) connection.endAfterReply();
  }

  /** A client is gone. */
  close(connection: Connection): void {
    if (connection.closed) return;
    connection.closed = true;
    connection.input = undefined;
    connection.output.abandon();
    // What it has asked for last must be on its way, or its replies would be taken for those of the number's next owner.
    if (connection.staged !== 0) this.#dispatcher.turn();
    this.#forgetWhenDone(connection);
  }

  /** The number is used again when nobody works for the client any more: the work knows it, and its database, by that. */
  #forgetWhenDone(connection: Connection): void {
    if (connection.exchanges.length !== 0 || connection.isInCommand) {
      connection.onIdle = () => this.#forgetWhenDone(connection);
      return;
    }
    if (connection.waitingFrame !== 0) this.engine.exports.releaseRequest(connection.waitingFrame);
    this.engine.exports.closeConnection(connection.id);
    this.connections[connection.id] = undefined;
    this.#freeIds.push(connection.id);
  }

  /** A client has sent `length` bytes, which lie in the read buffer. */
  received(connection: Connection, length: number): void {
    connection.lastActive = this.time;
    if (connection.isHeld || connection.input !== undefined || this.#mustPause(connection)) {
      this.#kept.keep(connection, 0, length);
      return;
    }
    this.#frame(connection, length);
  }

  #frame(connection: Connection, length: number): void {
    this.#framed = connection;
    this.#framedBytes = length;
    this.#frameAll(connection, length);
    if (this.#stops >= GATHER_FROM) connection.socket.uncork?.();
    this.#framed = undefined;
    connection.unanswered += length;
    this.#dispatcher.endLongTurn();
    if (connection.unanswered >= UNANSWERED_MAX) this.#awaitAnswers(connection);
  }

  /** Takes no more of a client that has sent much: short requests may have long replies. */
  #awaitAnswers(connection: Connection): void {
    this.#dispatcher.turn();
    if (connection.exchanges.length === 0) {
      connection.unanswered = 0;
    } else if (!connection.awaitsAnswers) {
      connection.awaitsAnswers = true;
      connection.hold();
    }
  }

  /** Takes all requests in the first `length` bytes of the read buffer, or as many as can be taken now. */
  #frameAll(connection: Connection, length: number): void {
    const { exports } = this.engine;
    const dispatcher = this.#dispatcher;
    const record = exports.recordOf(connection.id) >>> 0;
    const start = this.readBuffer.byteOffset;
    const end = start + length;
    this.#stops = 0;
    let at = start;
    for (;;) {
      const skipping = connection.skips !== 0;
      const { afterRequest } = connection;
      if (skipping) connection.muted = true;
      const result = this.#frameSome(connection, record, at, end);
      if (exports.touchedCount() !== 0) dispatcher.noteStaged(connection);
      if (result === FRAMED_ALL) return;
      at = exports.stoppedAt() >>> 0;
      if (result === FRAMED_BROKEN) {
        this.#endBroken(connection);
        return;
      }
      // What was framed before goes first.
      if (result === FRAMED_LOCAL) this.#local.take(connection);
      else if (result === FRAMED_REMOTE)
        this.#large.send(connection, exports.stoppedFrame() >>> 0, exports.stoppedReason());
      else dispatcher.turn();
      if (skipping) this.#endSkip(connection);
      afterRequest?.();
      if (connection.closed) return;
      if (this.#isLong(connection, result)) this.#letOthers(connection);
      if (connection.isHeld || this.#mustPause(connection)) {
        this.#kept.keep(connection, at - start, length);
        return;
      }
    }
  }

  /** Whether a read's requests have taken long so far; asked wherever framing has stopped. */
  #isLong(connection: Connection, result: number): boolean {
    if (result === FRAMED_FULL) return true;
    if (++this.#stops === 1) this.#firstStop = performance.now();
    // The replies to the next ones are sent together: to write each takes longer than to answer it.
    if (this.#stops === GATHER_FROM) connection.socket.cork?.();
    return this.#stops % LOOK_EVERY === 0 && performance.now() - this.#firstStop >= SHARE_MS;
  }

  /** A client that has sent very many requests at once has had its share: it goes on when others have been read. */
  #letOthers(connection: Connection): void {
    connection.hold();
    setImmediate(() => connection.release());
  }

  /** Up to the next request that the engine can't take; returns FRAMED_... */
  #frameSome(connection: Connection, record: number, start: number, end: number): number {
    const { exports } = this.engine;
    if (connection.isMemcached) return exports.frameMemcached(record, connection.id, start, end);
    if (!connection.publishes) return exports.frameResp(record, connection.id, start, end);
    const { unsigned } = this.engine;
    // They are answered past all others: so no other may be under way.
    const isNext = connection.staged === 0 && connection.exchanges.length === 0;
    unsigned[(DIRECT_IN + PUBLISH_COMMAND) >> 2] = isNext ? this.#commands.gathered(connection) : 0;
    const result = exports.frameResp(record, connection.id, start, end);
    unsigned[(DIRECT_IN + PUBLISH_COMMAND) >> 2] = 0;
    if (unsigned[(DIRECT_IN + PUBLISH_COUNT) >> 2] !== 0) {
      this.#commands.runGathered(connection, result === FRAMED_ALL);
      unsigned[(DIRECT_IN + PUBLISH_COUNT) >> 2] = 0;
    }
    return result;
  }

  /** The request whose reply was to be skipped has been taken, unless it was one that has ended the skipping. */
  #endSkip(connection: Connection): void {
    if (connection.skips === 0 || --connection.skips !== 0) return;
    connection.muted = false;
    if (connection.afterRequest === undefined) this.records.setFlag(connection, CONN_SINGLE, false);
  }

  /** Whether a client that does not read its replies must wait; then it does, until it has read them. */
  #mustPause(connection: Connection): boolean {
    if (connection.output.pending < this.#outputPause() || connection.output.isDrained) return false;
    connection.hold();
    connection.output.whenDrained(() => connection.release());
    return true;
  }

  /** A client may be read from again. */
  #goOn(connection: Connection): void {
    if (connection.input === undefined) this.#closeIfDone(connection);
    else this.#kept.goOn(connection);
  }

  /** The client sent something that is no request: says what, and ends the connection. */
  #endBroken(connection: Connection): void {
    const { exports } = this.engine;
    // memcached says nothing to those who don't speak its protocols.
    const text = connection.isMemcached ? '' : brokenText(exports.brokenReason(), exports.brokenByte());
    this.#dispatcher.turn();
    this.#onBroken(connection, text === '' ? 'not memcached' : text.slice(1).trimEnd());
    connection.whenIdle(() => {
      connection.reply([Buffer.from(text, 'latin1')]);
      connection.endAfterReply();
    });
  }

  /** Bytes received from a client of which no request has been made yet; all of a read counts until it is done. */
  unframed(connection: Connection): number {
    return (connection.input?.length ?? 0) + (this.#framed === connection ? this.#framedBytes : 0);
  }
}
