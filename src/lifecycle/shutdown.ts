/**
 * Graceful shutdown. Acknowledged writes are persisted without waiting for slow clients:
 *
 *   finish    stop reading and run the requests already received, for a limited time
 *   persist   hold new writes and save the data, or sync and close the log
 *   drain     send the remaining replies, closing each connection when it is done
 *
 * If saving fails, the shutdown is cancelled, because memory holds the only copy of the data.
 */

import type { Client } from '../acceptor/clients/client.js';
import type { ClientParts } from '../acceptor/clients/parts.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import type { ShutdownOptions } from '../acceptor/lifecycle.js';
import type { PubSubParts } from '../acceptor/pubsub/parts.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { IoThreads } from '../acceptor/sockets/threads/io-threads.js';
import type { UdpListener } from '../acceptor/sockets/udp/listener.js';
import { monotonic } from '../base/system/clocks.js';
import { pollWhile } from '../base/system/poll.js';
import type { HttpService } from '../http/index.js';
import type { Durability } from './durability/durability.js';
import { isInChange } from './durability/without-changes.js';
import type { Saves } from './snapshot/save/saves.js';

/** Deadlines for finishing and draining, as fractions of `shutdown-timeout`. The rest is for the process to exit. */
const RECEIVED_PART = 0.2;
const CLIENTS_PART = 0.9;

export interface ShutdownParts {
  readonly server: RequestParts & SchedulingParts & ClientParts & PubSubParts;
  readonly saves: Saves;
  readonly udp: UdpListener;
  readonly threads: IoThreads;
  readonly http: () => HttpService | undefined;
  readonly durability: () => Durability | undefined;
  /** Stops accepting connections. */
  readonly stopAccepting: () => void;
}

export class Shutdown {
  readonly #parts: ShutdownParts;
  /** True while exiting would lose acknowledged writes. */
  isPersisting = false;
  /** The shutdown can still be cancelled. */
  #isCancellable = false;
  /** Writes are being held. */
  #isHolding = false;
  /** Requests that still wait for the log will get no reply. */
  #isLogClosed = false;

  constructor(parts: ShutdownParts) {
    this.#parts = parts;
  }

  /**
   * Resolves when all clients are disconnected. If saving fails, resolves to the reason, and clients stay connected
   * unless the shutdown is forced.
   */
  async run(
    { saves = false, isForced = false, isHurried = false }: ShutdownOptions,
    limitMs: number,
  ): Promise<string | undefined> {
    const { server, stopAccepting } = this.#parts;
    const durability = this.#parts.durability();
    const began = monotonic();
    const soon = began + limitMs * RECEIVED_PART;
    const until = isHurried ? soon : began + limitMs * CLIENTS_PART;
    const handedOver = durability?.handOver();
    const isLogged = durability !== undefined;
    if (isLogged || !saves) stopAccepting();
    server.pause.end();
    // Include calls that in-process clients make in the current tick.
    await Promise.resolve();
    server.dispatcher.readAllFeeds();
    server.dispatcher.turn();
    if (isLogged) {
      this.isPersisting = true;
      await this.#finish(soon);
      server.publisher.finish();
      const relayed = pollWhile(() => server.publisher.relay?.isSending === true, soon);
      await Promise.all([this.#closeLog(durability, saves, handedOver), this.#drain(until), relayed]);
      return undefined;
    }
    this.#isCancellable = saves && !isForced;
    const problem = saves ? await this.#save(soon) : undefined;
    const stays = problem !== undefined && !isForced;
    this.#isCancellable = false;
    if (stays) {
      this.#holdChanges(false);
      return problem;
    }
    stopAccepting();
    await this.#drain(until);
    return problem;
  }

  /** Aborts the final save. Returns false if it has not started or the shutdown cannot be cancelled. */
  abort(): boolean {
    return this.#isCancellable && this.#isHolding && this.#parts.saves.abort();
  }

  /** `handedOver` resolves when the leadership transfer has finished or timed out. */
  async #closeLog(durability: Durability, saves: boolean, handedOver: Promise<void> | undefined): Promise<void> {
    // A failed save loses nothing, because the log has the same data.
    if (saves) await this.#parts.saves.saveLast().catch(() => {});
    await handedOver;
    await durability.stop();
    this.#isLogClosed = true;
    this.isPersisting = false;
  }

  /** Saves all acknowledged writes. Returns the reason if that fails. */
  async #save(soon: number): Promise<string | undefined> {
    const { clients, dispatcher } = this.#parts.server;
    this.isPersisting = true;
    await this.#finish(soon);
    this.#holdChanges(true);
    dispatcher.turn();
    await pollWhile(() => [...clients].some((client) => this.#isChanging(client)), soon);
    // Writes still in progress may miss the snapshot, so they must not be acknowledged.
    for (const client of clients) if (this.#isChanging(client)) clients.close(client);
    // Reads are served during the save.
    for (const { connection } of clients) connection.startReading();
    try {
      await this.#parts.saves.saveLast();
      return undefined;
    } catch (error) {
      return (error as Error).message;
    } finally {
      this.isPersisting = false;
    }
  }

  #holdChanges(on: boolean): void {
    const { pause, longChanges } = this.#parts.server;
    this.#isHolding = on;
    pause.hold(on);
    longChanges.hold(on);
  }

  /** Stops reading and runs the requests already received, except those that wait for a client. */
  async #finish(until: number): Promise<void> {
    this.#stopReading();
    await pollWhile(() => {
      this.#parts.server.blocked.recall();
      return this.#isWorking();
    }, until);
  }

  /** Exempts the in-process connections that carry requests which have already been received. */
  #stopReading(): void {
    this.#parts.server.acceptor.input.scripts.runKept();
    const lanes = this.#parts.http()?.internalConnections;
    for (const { connection, isInternal } of this.#parts.server.clients) {
      if (!isInternal && lanes?.has(connection) !== true) connection.stopReading();
    }
  }

  #isWorking(): boolean {
    const { server, udp, http } = this.#parts;
    const { clients, dispatcher, blocked } = server;
    if (dispatcher.awaited.count !== 0 || udp.isBusy || http()?.isAnswering === true) return true;
    for (const client of clients) {
      const { connection } = client;
      if (blocked.isIdle(client) || awaitsShutdown(client)) continue;
      if (connection.exchanges.length !== 0 || connection.command.isRunning) return true;
      // While output is pending, buffered input waits for the client to read and does not count as work.
      if (connection.unframed.head !== undefined && connection.output.isDrained) return true;
    }
    return false;
  }

  /** Whether one of the client's writes is in progress. */
  #isChanging(client: Client): boolean {
    return client.connection.exchanges.some(({ changes }) => changes) || isInChange(this.#parts.server, client);
  }

  /** Gives clients until the deadline to read their replies, then closes all connections. */
  async #drain(until: number): Promise<void> {
    const { udp, server } = this.#parts;
    const { clients, pause } = server;
    pause.end();
    this.#stopReading();
    const http = this.#parts.http();
    let hasWeb = http !== undefined;
    const web = http?.stop(until).then(() => {
      hasWeb = false;
    });
    await pollWhile(() => this.#closeFinished() || hasWeb, until);
    udp.close();
    for (const { connection } of clients) connection.socket.destroy();
    await Promise.all([web, this.#parts.threads.stop(Math.max(until - monotonic(), 0))]);
    await this.#parts.saves.stop();
  }

  /** Closes the connections that have all their replies. Returns whether any replies are outstanding. */
  #closeFinished(): boolean {
    const { server, udp } = this.#parts;
    const { clients, dispatcher, blocked } = server;
    let isOwing = !this.#isLogClosed && (dispatcher.awaited.count !== 0 || udp.isBusy);
    for (const client of clients) {
      const { connection } = client;
      const { exchanges, unframed, command, output, socket } = connection;
      // A stuck client's request will never be answered.
      const isStuck = this.#isLogClosed || blocked.isIdle(client) || (this.#isHolding && this.#isChanging(client));
      if (output.pending !== 0) isOwing = true;
      else if (awaitsShutdown(client)) continue;
      else if (isStuck) clients.close(client);
      else if (exchanges.length !== 0 || unframed.head !== undefined || command.isRunning) isOwing = true;
      else if (!socket.inProcess) clients.close(client);
    }
    return isOwing;
  }
}

/** Such a client is closed last, because it takes the close to mean that the server has stopped. */
function awaitsShutdown({ connection, lastLocal }: Client): boolean {
  return connection.command.isRunning && lastLocal?.name === 'shutdown';
}
