/**
 * Requests too large for a staging area, each sent as its own batch. The frame stays in the acceptor's memory, and the
 * shard fetches it in slices (wasm/loader.ts). If it takes only one slice, the acceptor does that for an idle shard. With
 * a log, a write is proposed instead (replication/log-lane.ts).
 */

import { commandById } from '../../config/commands/table.js';
import {
  ARG_EXTERNAL,
  ARG_LENGTH,
  BATCH_TRACK,
  FRAME_ARGC,
  FRAME_COMMAND,
  FRAME_HEADER,
  FRAME_SIZE,
} from '../../engine/layout/batch.js';
import { CONN_TRACKED } from '../../engine/layout/connection.js';
import { writeRemoteBatch } from '../../rings/messages/frames.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { ConnectionRecords } from '../connection/connection-records.js';
import { Exchange } from '../connection/exchange.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { Dispatcher } from './dispatcher.js';
import type { LogRoute } from './log-route.js';

/** The most arguments, and bytes in them, that the acceptor fetches itself. Other clients wait meanwhile. */
const DIRECT_ARGUMENTS = 32;
const DIRECT_BYTES = 512 * 1024;

export class LargeRequests {
  readonly #engine: Engine;
  readonly #records: ConnectionRecords;
  readonly #dispatcher: Dispatcher;

  /** `engine` is the acceptor's. */
  constructor(engine: Engine, records: ConnectionRecords, dispatcher: Dispatcher) {
    this.#engine = engine;
    this.#records = records;
    this.#dispatcher = dispatcher;
  }

  /** Sends a frame to its shard, after the connection's earlier requests. */
  send(connection: Connection, frame: number, shard: number): void {
    const { log } = this.#dispatcher;
    const { muted } = connection.replyMode;
    this.#dispatcher.turn();
    if (log !== undefined && (this.#isWrite(frame) || log.logsReads(connection))) {
      this.#propose(log, connection, frame, shard, muted);
      return;
    }
    const send = () => {
      connection.command.keepFrame(0);
      this.#sendByReference(connection, frame, shard, muted);
    };
    if (connection.logged + connection.units.count === 0 && log?.waitsForPause(connection) !== true) {
      send();
      return;
    }
    // The connection's earlier requests are in the log or parked, not in the request ring, so this one could overtake
    // them.
    connection.command.keepFrame(frame);
    connection.whenIdle(send);
  }

  #isWrite(frame: number): boolean {
    return commandById(this.#engine.halves[(frame + FRAME_COMMAND) >> 1] as number)?.flags.has('write') === true;
  }

  #takesOneSlice(frame: number): boolean {
    const { unsigned } = this.#engine;
    const count = unsigned[(frame + FRAME_ARGC) >>> 2] as number;
    if (count > DIRECT_ARGUMENTS) return false;
    let bytes = 0;
    for (let i = 0, at = frame + FRAME_HEADER; i < count; i++) {
      const word = unsigned[at >>> 2] as number;
      bytes += word & ARG_LENGTH;
      at += (word & ARG_EXTERNAL) === 0 ? (word + 7) & ~3 : 8;
    }
    return bytes <= DIRECT_BYTES;
  }

  #sendByReference(connection: Connection, frame: number, shard: number, muted: boolean): void {
    const dispatcher = this.#dispatcher;
    const isTracked = (this.#records.flags(connection) & CONN_TRACKED) !== 0;
    const exchange = this.#open(connection, shard, muted, false);
    exchange.frame = frame;
    exchange.changes = this.#isWrite(frame);
    const header = this.#headerOf(connection, exchange, isTracked ? BATCH_TRACK : 0);
    const size = this.#engine.unsigned[(frame + FRAME_SIZE) >> 2] as number;
    const port = dispatcher.ports[shard] as ShardPort;
    const batch = writeRemoteBatch(header, 0, frame, size);
    const { log } = dispatcher;
    // With a log this may be called during the delivery of a reply, when no shard may be run.
    if (log === undefined && this.#takesOneSlice(frame)) {
      dispatcher.sendLarge(port, batch);
      return;
    }
    const send = () => dispatcher.send(port, batch);
    if (log === undefined || log.mayRead(connection)) {
      send();
      return;
    }
    const settle = (error: string | undefined): void => {
      if (error === undefined) send();
      else dispatcher.failShard(connection, shard, Buffer.from(`-${error}\r\n`), exchange.id);
    };
    log.reads.park([connection], settle, log.readBarrier());
    log.proposals.publish();
  }

  #propose(log: LogRoute, connection: Connection, frame: number, shard: number, muted: boolean): void {
    connection.command.keepFrame(frame);
    const propose = (): void => {
      connection.command.keepFrame(0);
      const exchange = this.#open(connection, shard, muted, true);
      exchange.changes = true;
      log.proposeLarge(connection, { shard, frame, exchange, header: this.#headerOf(connection, exchange, 0) });
      this.#dispatcher.awaited.arm();
    };
    if (log.isPipelined && connection.isInOrder) propose();
    else connection.whenIdle(propose);
  }

  /** Opens an exchange of a single request. */
  #open(connection: Connection, shard: number, muted: boolean, isLogged: boolean): Exchange {
    const id = this.#records.beginExchange(connection);
    const low = shard < 32 ? 1 << shard : 0;
    const exchange = new Exchange(id, 1, low, low === 0 ? 1 << (shard - 32) : 0, muted, connection.isMemcached);
    exchange.isLogged = isLogged;
    connection.open(exchange);
    this.#dispatcher.awaited.count++;
    return exchange;
  }

  #headerOf(connection: Connection, exchange: Exchange, flags: number) {
    const database = this.#records.database(connection);
    const protocol = this.#records.protocol(connection);
    return { connection: connection.id, exchange: exchange.id, flags, database, protocol };
  }
}
