/**
 * Takes the request at which the framer has stopped, because it could not stage it.
 *
 *   the acceptor answers it (PUBLISH, INFO, EVAL, BLPOP)   next: acceptor-requests.ts
 *   it is too large for a staging area                     next: large-requests.ts
 *   its shard has a long lock                              it is parked until that ends (long-locks.ts)
 *   the staging area or the reply budget is full           the staged requests are dispatched
 *   it is malformed                                        the client gets an error, and is closed
 */

import { performance } from 'node:perf_hooks';
import {
  BROKEN_TOO_LARGE,
  CONN_SINGLE,
  FRAMED_BROKEN,
  FRAMED_FULL,
  FRAMED_LOCAL,
  FRAMED_PARKED,
  FRAMED_REMOTE,
  LOCAL_SPREAD,
  LOCAL_UNROUTED,
} from '../../engine/layout/connection.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Connection, WaitReason } from '../connection/connection.js';
import type { ConnectionRecords } from '../connection/connection-records.js';
import { type AcceptorCommands, AcceptorRequests } from './acceptor-requests.js';
import type { Dispatcher } from './dispatcher.js';
import { LargeRequests } from './large-requests.js';
import { ShardWaiter } from './long-locks.js';
import { protocolErrorReply } from './protocol-errors.js';
import type { ReplyBudget } from './reply-budget.js';
import type { UnitReplies } from './unit-replies.js';

export interface FramerStopsOptions {
  readonly engine: Engine;
  readonly dispatcher: Dispatcher;
  readonly commands: AcceptorCommands;
  /** Called on a protocol error, with its text. */
  readonly onBroken: (connection: Connection, error: string, isTooLarge: boolean) => void;
}

export interface StopParts {
  readonly records: ConnectionRecords;
  readonly replyBudget: ReplyBudget;
  readonly units: UnitReplies;
}

/** A long read yields to other clients after BUDGET_MS. The clock is read once in CHECK_EVERY stops. */
const BUDGET_MS = 0.5;
const CHECK_EVERY = 16;
/** The socket is corked from this stop of a read on, even if fast paths take the requests. */
const CORK_FROM = 2;

export class FramerStops {
  readonly requests: AcceptorRequests;
  /** The connections whose request waits for a shard's long lock. The framer keeps the request. */
  readonly parked = new Map<Connection, ShardWaiter>();
  /** The framer has stopped in the current read, so `endRead` must follow. */
  hasStopped = false;
  readonly #options: FramerStopsOptions;
  readonly #parts: StopParts;
  readonly #large: LargeRequests;
  /** The stops that count against the current read's budget, and the time of the first. */
  #count = 0;
  #firstAt = 0;
  #isCorked = false;
  readonly #lockedShard: WaitReason = {
    name: 'locked-shard',
    willEnd: (one) => this.#options.dispatcher.longLocks.has(this.parked.get(one) as ShardWaiter),
  };

  constructor(options: FramerStopsOptions, parts: StopParts) {
    const { engine, dispatcher, commands } = options;
    this.#options = options;
    this.#parts = parts;
    this.requests = new AcceptorRequests(engine, dispatcher, commands, parts.units, (one) => this.#cork(one));
    this.#large = new LargeRequests(engine, parts.records, dispatcher);
  }

  /**
   * `result` is the framer's FRAMED_... `hasMore`: further input follows in this read. `mayYield`: other clients may go
   * before that. Returns false if the input is malformed.
   */
  handle(connection: Connection, result: number, hasMore: boolean, mayYield: boolean): boolean {
    this.hasStopped = true;
    if (result === FRAMED_BROKEN) this.#refuseMalformed(connection);
    else if (result === FRAMED_PARKED) this.#park(connection, this.#options.engine.exports.stoppedReason());
    else {
      const { afterRequest } = connection;
      const { skips } = connection.replyMode;
      const wasParked = this.parked.size !== 0 && this.parked.delete(connection);
      this.#start(connection, result, hasMore);
      if (result === FRAMED_FULL && mayYield) this.#parts.replyBudget.awaitSample(connection);
      if (skips !== 0) this.#endSkip(connection);
      afterRequest?.();
      // Yielding after a parked request would let only one request pass between two long scripts.
      const isLong =
        !wasParked && !connection.closed && (result === FRAMED_FULL || this.#countStop(connection, hasMore));
      if (isLong && mayYield) connection.yieldToOthers();
    }
    return result !== FRAMED_BROKEN;
  }

  /** Each branch dispatches the connection's staged requests first. */
  #start(connection: Connection, result: number, hasMore: boolean): void {
    const { engine, dispatcher } = this.#options;
    const { exports } = engine;
    if (result === FRAMED_LOCAL) {
      if (hasMore && exports.stoppedReason() === LOCAL_SPREAD) this.#cork(connection);
      this.requests.take(connection, hasMore);
    } else if (result !== FRAMED_REMOTE) {
      dispatcher.turn();
    } else if (connection.forwarded.count === 0) {
      this.#large.send(connection, exports.stoppedFrame() >>> 0, exports.stoppedReason());
    } else {
      // A large request waits for the replies of other groups. Its keys may move meanwhile, so it is routed afterwards.
      this.requests.take(connection, hasMore, LOCAL_UNROUTED);
    }
  }

  /** Returns whether the read has used up its budget. */
  #countStop(connection: Connection, hasMore: boolean): boolean {
    // A read of one request needs no clock.
    if (this.#count === 0 && !hasMore) return false;
    if (++this.#count === 1) this.#firstAt = performance.now();
    if (this.#count >= CORK_FROM && connection.beforeSend === undefined && connection.units.count === 0)
      this.#cork(connection);
    return this.#count % CHECK_EVERY === 0 && performance.now() - this.#firstAt >= BUDGET_MS;
  }

  /** Joins the further replies to this read in one write, because a write costs more than answering a request. */
  #cork(connection: Connection): void {
    if (this.#isCorked) return;
    this.#isCorked = true;
    connection.output.cork();
  }

  endRead(connection: Connection): void {
    if (this.#isCorked) {
      const { dispatcher } = this.#options;
      // The replies to the read's last requests join the write too, unless they would come later anyway.
      if (connection.staged !== 0 && dispatcher.log === undefined && !dispatcher.usesRings) dispatcher.flushStaged();
      connection.output.uncork();
    }
    this.#isCorked = false;
    this.#count = 0;
    this.hasStopped = false;
  }

  /** Counts a request against CLIENT REPLY SKIP, unless that request has cancelled the skipping. */
  #endSkip(connection: Connection): void {
    if (connection.replyMode.endSkip() && connection.afterRequest === undefined)
      this.#parts.records.setFlag(connection, CONN_SINGLE, false);
  }

  #park(connection: Connection, shard: number): void {
    const waiter = this.parked.getOrInsertComputed(
      connection,
      () => new ShardWaiter(() => connection.endWait(this.#lockedShard)),
    );
    // Pending input, even if empty, is framed when the wait ends, and keeps a half-closed connection open.
    connection.unframed.append();
    connection.wait(this.#lockedShard);
    this.#options.dispatcher.longLocks.wait(shard, waiter);
  }

  #refuseMalformed(connection: Connection): void {
    const { engine, dispatcher, onBroken } = this.#options;
    const reason = engine.exports.brokenReason();
    // memcached closes the connection without a reply.
    const text = connection.isMemcached ? '' : protocolErrorReply(reason, engine.exports.brokenByte());
    dispatcher.flushStaged();
    onBroken(connection, text === '' ? 'not memcached' : text.slice(1).trimEnd(), reason === BROKEN_TOO_LARGE);
    connection.whenIdle(() => {
      connection.reply([Buffer.from(text, 'latin1')]);
      connection.endAfterReply();
    });
  }
}
