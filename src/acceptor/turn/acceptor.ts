/**
 * The acceptor's connections: opens and closes them, and builds the objects that take their input.
 *
 * Next: input.ts.
 */

import { performance } from 'node:perf_hooks';
import { debugAssert } from '../../base/assert.js';
import type { ClientSocket } from '../../base/socket/client-socket.js';
import { PROTOCOL_MEMCACHED_BINARY } from '../../engine/layout/batch.js';
import { CONN_MEMCACHED } from '../../engine/layout/connection.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { Connection, type ConnectionHost, type WaitReason } from '../connection/connection.js';
import { ConnectionRecords } from '../connection/connection-records.js';
import type { Exchange } from '../connection/exchange.js';
import { ServerStates } from '../connection/special-states.js';
import { WritePool } from '../connection/write-pool.js';
import { AcceptBursts } from './accept-bursts.js';
import type { Dispatcher } from './dispatcher.js';
import { Input, type InputOptions } from './input.js';
import { Intake } from './intake.js';
import { ReadAhead, type ReadAheadOptions } from './read-ahead.js';
import { ReplyBudget } from './reply-budget.js';
import { UnitReplies } from './unit-replies.js';

export interface AcceptorOptions extends InputOptions, ReadAheadOptions {
  /** Ends the long reads of a closed connection. Its id is in use until this resolves. */
  readonly abandon: (connection: Connection) => Promise<unknown>;
  /** Memory for the partly received requests of all clients together. */
  readonly requestBudget: number;
  /** A client's further requests wait at this many bytes of pending output, or sooner if many have some. */
  readonly outputPause: () => number;
}

export class Acceptor implements ConnectionHost {
  readonly engine: Engine;
  readonly records: ConnectionRecords;
  readonly states = new ServerStates();
  readonly intake: Intake;
  readonly replyBudget: ReplyBudget;
  readonly readAhead: ReadAhead;
  readonly acceptBursts: AcceptBursts;
  readonly dispatcher: Dispatcher;
  readonly units: UnitReplies;
  readonly input: Input;
  readonly pool = new WritePool();
  /** Indexed by connection id. Id 0 is reserved for internal requests. */
  readonly connections: (Connection | undefined)[];
  readonly #freeIds: number[] = [];
  readonly #abandon: AcceptorOptions['abandon'];
  #pausesAll = false;
  readonly #pause: WaitReason = { name: 'pause', willEnd: () => this.#pausesAll };
  readonly #exempt = new WeakSet<Connection>();
  /** A cached reading of the monotonic clock, in milliseconds. */
  time = 0;
  /** Counts the reads from all clients. It orders their arrival exactly, which `time` does not. */
  reads = 0;

  constructor(options: AcceptorOptions) {
    const { dispatcher } = options;
    this.engine = options.engine;
    this.records = new ConnectionRecords(options.engine);
    const usedBytes = (): number => options.engine.exports.usedBytes();
    this.intake = new Intake({ records: this.records, usedBytes, budget: options.requestBudget });
    this.readAhead = new ReadAhead(options, this.records);
    this.replyBudget = new ReplyBudget(dispatcher.ports, options.outputPause, this.pool, this.readAhead);
    this.acceptBursts = new AcceptBursts(dispatcher.order, () => performance.now());
    this.units = new UnitReplies(this.records, dispatcher.awaited, dispatcher.gatherer);
    this.input = new Input(options, this);
    this.dispatcher = dispatcher;
    this.connections = dispatcher.connections;
    this.#abandon = options.abandon;
  }

  isBinary(connection: Connection): boolean {
    return this.records.protocol(connection) === PROTOCOL_MEMCACHED_BINARY;
  }

  /** Adds a client; `flags` are CONN_... */
  open(socket: ClientSocket, flags: number): Connection {
    const id = this.#freeIds.pop() ?? this.connections.length;
    const connection = new Connection(id, socket, this.pool, (flags & CONN_MEMCACHED) !== 0, this);
    this.replyBudget.open(connection);
    this.connections[id] = connection;
    this.engine.exports.openConnection(id, flags);
    if (this.#pausesAll) this.#setPaused(connection, true);
    return connection;
  }

  /** Makes all connections wait, including new ones, until it is called with false. */
  pauseAll(on: boolean): void {
    if (this.#pausesAll === on) return;
    this.#pausesAll = on;
    for (const connection of this.connections)
      if (connection !== undefined && !this.#exempt.has(connection)) this.#setPaused(connection, on);
    this.input.stops.requests.pause(on);
  }

  /** An exempt connection is read even while all others wait, or all that write. */
  exempt(connection: Connection, isExempt: boolean): void {
    if (isExempt === this.#exempt.has(connection)) return;
    this.#exempt[isExempt ? 'add' : 'delete'](connection);
    connection.resetWritten(isExempt);
    if (this.#pausesAll) this.#setPaused(connection, !isExempt);
  }

  #setPaused(connection: Connection, isPaused: boolean): void {
    connection.watch(isPaused);
    if (isPaused) connection.wait(this.#pause);
    else connection.endWait(this.#pause);
  }

  fellAsleep(connection: Connection): void {
    this.readAhead.noteAsleep(connection);
  }

  readAnswered(connection: Connection): void {
    this.dispatcher.log?.proposeDeferred(connection);
  }

  exchangeEnded(connection: Connection, exchange: Exchange): void {
    this.dispatcher.awaited.count--;
    debugAssert(this.dispatcher.awaited.count >= 0, 'an exchange ends once');
    if (exchange.frame !== 0) this.engine.exports.releaseRequest(exchange.frame);
    this.intake.passTurnIfDone(connection);
    connection.onAnswered?.();
    this.dispatcher.log?.finishExchange(connection, exchange);
    if (connection.exchanges.length !== 0) return;
    connection.noteAllAnswered();
    this.#closeIfDone(connection);
  }

  /** Handles a half-close: the connection closes once all its requests are answered. */
  end(connection: Connection): void {
    connection.noteEnded();
    // The connection's last requests are dispatched at the end of this turn.
    setImmediate(() => this.#closeIfDone(connection));
  }

  #closeIfDone(connection: Connection): void {
    if (!connection.ended || connection.closed || connection.isWaiting) return;
    // An exchange may end while the rest of its read is still to be framed, or dispatched.
    if (connection.staged !== 0) this.end(connection);
    else if (connection.exchanges.length === 0 && this.input.unframed(connection) === 0) connection.endAfterReply();
  }

  /** Handles a disconnect. The socket must not be read again, because this frees its `argumentSpace`. */
  close(connection: Connection): void {
    if (connection.closed) return;
    this.readAhead.noteClosed(connection);
    connection.noteClosed();
    this.input.stops.parked.delete(connection);
    this.intake.forget(connection);
    // Otherwise its replies would go to the next connection with this id.
    this.dispatcher.accountFor(connection);
    this.#forgetWhenDone(connection, connection.exchanges.length === 0 ? undefined : this.#abandon(connection));
  }

  /** Frees the id once no request is in flight. Running commands use it to find the client and its database. */
  #forgetWhenDone(connection: Connection, abandoned?: Promise<unknown>): void {
    if (connection.exchanges.length !== 0 || connection.command.isRunning) {
      connection.onceIdle(() => this.#forgetWhenDone(connection, abandoned));
      return;
    }
    if (connection.command.waitingFrame !== 0) this.engine.exports.releaseRequest(connection.command.waitingFrame);
    connection.queue?.free();
    connection.setQueue(undefined);
    debugAssert(connection.staged === 0 && connection.log.deferred.length === 0, 'a freed id has no requests left');
    this.engine.exports.closeConnection(connection.id);
    this.connections[connection.id] = undefined;
    if (abandoned === undefined) this.#freeIds.push(connection.id);
    else void abandoned.then(() => this.#freeIds.push(connection.id));
  }

  resume(connection: Connection): void {
    if (connection.unframed.head === undefined) this.#closeIfDone(connection);
    else this.input.resume(connection);
  }
}
