/**
 * Restarts failed shards. A shard's memory outlives its thread: finished replies are delivered, the request in progress
 * gets an error, and a new thread takes over. Only a thread that died in the middle of a write leaves data that cannot
 * be trusted. That shard is emptied, which only a cache survives.
 */

import type { Connection } from '../acceptor/connection/connection.js';
import type { InternalRequests } from '../acceptor/internal/internal-requests.js';
import type { DirectFailure } from '../acceptor/shards/direct-lane.js';
import { INTERNAL } from '../acceptor/shards/internal-connection.js';
import type { ShardPort } from '../acceptor/shards/shard-port.js';
import type { Dispatcher } from '../acceptor/turn/dispatcher.js';
import type { Logger } from '../base/logger/index.js';
import { loseSnapshot } from '../rings/snapshot-queue.js';

export interface SupervisorOptions {
  readonly log: Logger;
  readonly dispatcher: Dispatcher;
  readonly internal: InternalRequests;
  readonly connections: () => readonly (Connection | undefined)[];
  /** Whether there is a log. A replica that has lost a write would diverge, so the server must stop. */
  readonly isReplica: () => boolean;
  /** Reinitializes a shard's memory. */
  readonly empty: (shard: number) => void;
  /** Called before a shard is emptied. */
  readonly onLoss: (shard: number) => void;
  /** Starts a shard's thread. */
  readonly start: (shard: number) => void;
  /** Restarts of one shard within a minute before the server gives up. */
  readonly restartLimit: () => number;
  readonly giveUp: (reason: string) => void;
  readonly now: () => number;
}

const MINUTE_MS = 60_000;

export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #restarts = new Map<number, number[]>();
  /** Number of recoveries, and how many of them emptied the shard. */
  restarts = 0;
  emptied = 0;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** A shard's thread has died. */
  onFailure(shard: number, error: Error): void {
    const { log, dispatcher, start, isReplica, giveUp } = this.#options;
    const port = dispatcher.ports[shard] as ShardPort;
    if (port.isLongLocked && !isReplica()) {
      void dispatcher.longLocks.whenFree([port]).then(() => this.onFailure(shard, error));
      return;
    }
    log.bug('a shard has failed', error, { shard });
    if (isReplica()) {
      giveUp(`shard ${shard} has failed: ${error.message}. What it had is in the log`);
      return;
    }
    port.lock.seize();
    this.recover(port);
    port.lock.release();
    if (this.#tooMany(shard)) return;
    this.restarts++;
    start(shard);
    log.notice('the shard has been restarted', { shard });
  }

  /** Handles an engine failure on a locked shard. The shard's thread was asleep and needs no restart. */
  onDirectFailure(port: ShardPort, { error, changing, lost }: DirectFailure): void {
    const { log, isReplica, giveUp } = this.#options;
    const { shard } = port;
    port.failures++;
    log.bug('a shard has failed in the hands of the acceptor', error, { shard });
    if (isReplica() && changing) {
      giveUp(`shard ${shard} has failed: ${error.message}. What it had is in the log`);
      return;
    }
    const failed = changing ? [...port.unanswered(), ...lost] : lost;
    if (changing) {
      this.#empty(port);
      this.#forgetBlobs(port);
    }
    const message = changing ? emptiedError(shard) : lostError(shard);
    for (const { connection, exchange } of failed) this.#failExchange(shard, message, connection, exchange);
    if (!this.#tooMany(shard)) this.restarts++;
  }

  /** Repairs the state of a shard whose thread died, so that a new thread can continue. */
  recover(port: ShardPort): void {
    const { dispatcher, internal, connections } = this.#options;
    const { shard } = port;
    port.failures++;
    if (port.engine.exports.isChanging() === 0) {
      port.recoverReplies();
      const lost = port.recoverRequests();
      dispatcher.drain();
      const error = lostError(shard);
      for (const { connection, exchange } of lost) this.#failExchange(shard, error, connection, exchange);
      return;
    }
    port.recoverReplies();
    dispatcher.drain();
    this.#empty(port);
    port.reset();
    this.#forgetBlobs(port);
    const error = emptiedError(shard);
    internal.fail(shard, error);
    for (const connection of connections()) {
      if (connection !== undefined) dispatcher.failShard(connection, shard, error);
    }
  }

  /** Drops pending output that refers to blobs of the emptied shard. */
  #forgetBlobs(port: ShardPort): void {
    port.forgetBlobs();
    for (const connection of this.#options.connections()) connection?.output.lose(port);
  }

  #empty({ shard, engine }: ShardPort): void {
    this.emptied++;
    this.#options.onLoss(shard);
    loseSnapshot(engine.words, engine.exports.snapshotNumber());
    this.#options.empty(shard);
  }

  /** Replaces a shard's outstanding replies for one exchange with an error. */
  #failExchange(shard: number, error: Buffer, id: number, exchange: number): void {
    const { dispatcher, internal, connections } = this.#options;
    if (id === INTERNAL) {
      internal.failExchange(exchange, error);
      return;
    }
    const connection = connections()[id];
    if (connection !== undefined) dispatcher.failShard(connection, shard, error, exchange);
  }

  #tooMany(shard: number): boolean {
    const { restartLimit, giveUp, now } = this.#options;
    const recent = (this.#restarts.get(shard) ?? []).filter((at) => now() - at < MINUTE_MS);
    recent.push(now());
    this.#restarts.set(shard, recent);
    if (recent.length <= restartLimit()) return false;
    giveUp(`shard ${shard} has failed ${recent.length} times within a minute`);
    return true;
  }
}

function lostError(shard: number): Buffer {
  return Buffer.from(`-ERR shard ${shard} was restarted while it ran this command\r\n`);
}

function emptiedError(shard: number): Buffer {
  return Buffer.from(`-ERR shard ${shard} failed and was emptied\r\n`);
}
