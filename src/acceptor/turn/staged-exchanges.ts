/**
 * What connections have asked for in this turn: for each of them one exchange or several, whose requests lie in the staging
 * areas of the shards. Those that will be answered later are opened when the turn ends; to open one costs something, and
 * most are answered before it is needed.
 */

import type { Engine } from '../../wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import { Exchange } from '../connection/exchange.js';
import type { LostBatch } from '../shards/shard-view.js';
import type { AwaitedReplies } from './awaited-replies.js';

export interface StagedExchange {
  connection: Connection;
  exchange: number;
  /** Replies, and shards that give them: bit k for shard k, in two words. */
  count: number;
  shards: number;
  low: number;
  high: number;
  hasArrays: boolean;
  /** Some of its requests change data. */
  changes: boolean;
  isLogged: boolean;
  /** Its reads wait until it is sure that they find the newest. */
  isParked: boolean;
}

export class StagedExchanges {
  readonly #engine: Engine;
  readonly #shards: number;
  readonly #awaited: AwaitedReplies;
  /** Used again in each turn. */
  readonly #entries: StagedExchange[] = [];
  /** How many there are now. */
  count = 0;

  /** `engine` is the acceptor's. */
  constructor(engine: Engine, shards: number, awaited: AwaitedReplies) {
    this.#engine = engine;
    this.#shards = shards;
    this.#awaited = awaited;
  }

  at(index: number): StagedExchange {
    return this.#entries[index] as StagedExchange;
  }

  /** Adds what the framer has just staged of a connection. */
  add(connection: Connection): StagedExchange {
    const { exports } = this.#engine;
    const entry = this.#entries[this.count] ?? this.#newEntry(connection);
    this.count++;
    connection.staged++;
    entry.connection = connection;
    entry.exchange = exports.exchangeOpened() >>> 0;
    entry.count = exports.replyCount();
    entry.shards = exports.touchedCount();
    entry.hasArrays = connection.isMemcached;
    entry.changes = exports.stagedWrites() !== 0;
    entry.isLogged = false;
    entry.isParked = false;
    if (this.#shards === 1) {
      entry.low = 1;
    } else {
      entry.low = exports.touchedLow();
      entry.high = exports.touchedHigh();
      entry.hasArrays ||= exports.hasArrays() !== 0;
    }
    return entry;
  }

  #newEntry(connection: Connection): StagedExchange {
    const entry: StagedExchange = {
      connection,
      exchange: 0,
      count: 0,
      shards: 0,
      low: 0,
      high: 0,
      hasArrays: false,
      changes: false,
      isLogged: false,
      isParked: false,
    };
    this.#entries.push(entry);
    return entry;
  }

  /** Opens all but those that the shards in `low` and `high`, which are about to run here, will have answered then. */
  open(low: number, high: number): void {
    for (let i = 0; i < this.count; i++) {
      const staged = this.at(i);
      if (!this.#isAnsweredAtOnce(staged, low, high)) this.#open(staged);
    }
    for (let i = 0; i < this.count; i++) this.at(i).connection.staged = 0;
  }

  /** Whether all its replies will be there, in order, when these shards have run. */
  #isAnsweredAtOnce(staged: StagedExchange, low: number, high: number): boolean {
    if (staged.isLogged || staged.isParked || staged.shards > 1) return false;
    const { connection } = staged;
    const isDirect = (staged.low & ~low) === 0 && (staged.high & ~high) === 0;
    // Two exchanges of one turn may be answered by two shards, the second one first.
    const inOrder = connection.staged === 1 || this.#shards === 1;
    return isDirect && inOrder && connection.exchanges.length === 0;
  }

  #open(staged: StagedExchange): void {
    this.#awaited.count++;
    const { connection, exchange: id, count, low, high, hasArrays } = staged;
    const exchange = new Exchange(id, count, low, high, connection.muted, hasArrays);
    exchange.isLogged = staged.isLogged;
    exchange.changes = staged.changes;
    exchange.logBytes = connection.logBytes;
    connection.logBytes = 0;
    connection.open(exchange);
  }

  /** A shard that has run here has not finished all batches at once: their replies will come through the ring. */
  openSuspended(shard: number): void {
    for (let i = 0; i < this.count; i++) {
      const staged = this.at(i);
      const bit = shard < 32 ? staged.low >>> shard : staged.high >>> (shard - 32);
      if ((bit & 1) !== 0) this.#openLate(staged);
    }
  }

  /** A shard that was to run here will not answer these: only an exchange can be answered with an error. */
  openLost(lost: readonly LostBatch[]): void {
    for (let i = 0; i < this.count; i++) {
      const staged = this.at(i);
      const { id } = staged.connection;
      if (lost.some(({ connection, exchange }) => connection === id && exchange === staged.exchange))
        this.#openLate(staged);
    }
  }

  /** Opens one that was to be answered at once and has not been, though some of its replies may have been sent. */
  #openLate(staged: StagedExchange): void {
    const { connection, exchange } = staged;
    if (connection.hasDelivered(exchange) || connection.find(exchange) !== undefined) return;
    this.#open(staged);
    (connection.find(exchange) as Exchange).answered = connection.deliveredPart;
    connection.deliveredPart = 0;
  }

  /** The turn has been dispatched. */
  clear(): void {
    this.count = 0;
  }
}
