/**
 * Requests too large for a staging area, each sent as its own batch. The frame stays in the acceptor's memory, and the
 * shard fetches it in slices (shard/loader.ts). With a log, a write is proposed instead (replicated/log-lane.ts).
 */

import { commandById } from '../../commands/table.js';
import { BATCH_TRACK, FRAME_COMMAND, FRAME_HASH, FRAME_SIZE } from '../../engine/layout/batch.js';
import { CONN_TRACKED } from '../../engine/layout/connection.js';
import {
  type BatchHeader,
  batchOfFrame,
  isWhole,
  readFrame,
  writeBatch,
  writeBatchHeader,
  writeRemoteBatch,
} from '../../message/frames.js';
import type { Engine } from '../../wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { ConnectionRecords } from '../connection/connection-records.js';
import { Exchange } from '../connection/exchange.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { Dispatcher } from './dispatcher.js';
import type { LogRoute } from './log-route.js';

/** Used until the real header is written. */
const PLACEHOLDER_HEADER: BatchHeader = { connection: 0, exchange: 0, flags: 0, database: 0, protocol: 0 };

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
    const { muted } = connection;
    this.#dispatcher.turn();
    if (log !== undefined && this.#isWrite(frame)) {
      this.#propose(log, connection, frame, shard, muted);
      return;
    }
    const send = () => {
      connection.waitingFrame = 0;
      this.#sendByReference(connection, frame, shard, muted);
    };
    if (connection.logged === 0) {
      send();
      return;
    }
    // Wait for the logged requests: a shard does not order its request ring against its commit ring.
    connection.waitingFrame = frame;
    connection.whenIdle(send);
  }

  #isWrite(frame: number): boolean {
    return commandById(this.#engine.halves[(frame + FRAME_COMMAND) >> 1] as number)?.flags.has('write') === true;
  }

  #sendByReference(connection: Connection, frame: number, shard: number, muted: boolean): void {
    const dispatcher = this.#dispatcher;
    const isTracked = (this.#records.flags(connection) & CONN_TRACKED) !== 0;
    const exchange = this.#open(connection, shard, muted, false);
    exchange.frame = frame;
    exchange.changes = this.#isWrite(frame);
    const header = this.#headerOf(connection, exchange, isTracked ? BATCH_TRACK : 0);
    const size = this.#engine.unsigned[(frame + FRAME_SIZE) >> 2] as number;
    const send = () => dispatcher.send(dispatcher.ports[shard] as ShardPort, writeRemoteBatch(header, 0, frame, size));
    const { log } = dispatcher;
    if (log === undefined || log.mayRead(connection)) {
      send();
      return;
    }
    log.reads.park([], (error) => {
      if (error === undefined) send();
      else dispatcher.failShard(connection, shard, Buffer.from(`-${error}\r\n`), exchange.id);
    });
    log.proposals.publish();
  }

  #propose(log: LogRoute, connection: Connection, frame: number, shard: number, muted: boolean): void {
    const { exports, bytes } = this.#engine;
    const batch = isWhole(bytes, frame) ? batchOfFrame(bytes, frame) : this.#gather(frame);
    exports.releaseRequest(frame);
    connection.whenIdle(() => {
      const exchange = this.#open(connection, shard, muted, true);
      const header = this.#headerOf(connection, exchange, 0);
      writeBatchHeader(new DataView(batch.buffer), header, batch.byteLength);
      exchange.logBytes = batch.byteLength;
      log.proposeLarge(shard, batch);
      this.#dispatcher.awaited.arm();
    });
  }

  /** Builds a contiguous batch from a frame whose long arguments are stored outside it. */
  #gather(frame: number): Uint8Array {
    const { bytes } = this.#engine;
    const { command, args } = readFrame(bytes, frame);
    const hash = new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(frame + FRAME_HASH, true);
    return writeBatch(PLACEHOLDER_HEADER, command, args, hash);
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
