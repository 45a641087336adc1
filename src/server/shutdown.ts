/**
 * The server's end. What clients were told is safe before any of them is waited for:
 *
 *   finish    what has been received is run, and nothing more is read; for a limited time
 *   keep      writes wait from here on, and all data is saved; or the log is synced and closed
 *   part      clients take the rest of their replies, and are let go one by one
 *
 * When the data can't be saved, the server goes on as if nobody had asked it to end: the memory is the only place that has it.
 */

import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';
import type { Client } from '../acceptor/clients/client.js';
import type { ClientParts } from '../acceptor/clients/parts.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import type { HowToEnd } from '../acceptor/lifecycle.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { UdpListener } from '../acceptor/sockets/udp/listener.js';
import type { HttpService } from '../http/index.js';
import type { Saves } from '../snapshot/save/saves.js';
import type { Durability } from './durability/durability.js';
import { isInChange } from './durability/without-changes.js';

/** Parts of `shutdown-timeout`: for what has been received, and for all. The rest is for the process to end. */
const RECEIVED_PART = 0.2;
const CLIENTS_PART = 0.9;
/** How often it is looked whether all is done. */
const LOOK_MS = 5;

export interface ShutdownParts {
  readonly server: RequestParts & SchedulingParts & ClientParts;
  readonly saves: Saves;
  readonly udp: UdpListener;
  readonly http: () => HttpService | undefined;
  readonly durability: () => Durability | undefined;
  /** Takes no more connections. */
  readonly closeDoors: () => void;
}

export class Shutdown {
  readonly #parts: ShutdownParts;
  /** The process must not end yet: something that was acknowledged would be lost. */
  isKeeping = false;
  /** It may go on after all. */
  #mayStay = false;
  /** Changes wait for the end. */
  #isHolding = false;
  /** The log answers nothing any more. */
  #isLogClosed = false;

  constructor(parts: ShutdownParts) {
    this.#parts = parts;
  }

  /** Resolves when all clients have gone: to nothing, or to the reason why the data could not be saved. Then they may all be there. */
  async run(
    { saves = false, isForced = false, isHurried = false }: HowToEnd,
    limitMs: number,
  ): Promise<string | undefined> {
    const { server, closeDoors } = this.#parts;
    const durability = this.#parts.durability();
    const began = performance.now();
    const soon = began + limitMs * RECEIVED_PART;
    const until = isHurried ? soon : began + limitMs * CLIENTS_PART;
    const handedOver = durability?.handOver();
    const isLogged = durability !== undefined;
    if (isLogged || !saves) closeDoors();
    server.pause.end();
    // Calls of this very turn have been made too.
    await Promise.resolve();
    server.dispatcher.readAllFeeds();
    server.dispatcher.turn();
    if (isLogged) {
      this.isKeeping = true;
      await this.#finish(soon);
      await Promise.all([this.#closeLog(durability, saves, handedOver), this.#part(until)]);
      return undefined;
    }
    this.#mayStay = saves && !isForced;
    const problem = saves ? await this.#save(soon) : undefined;
    const stays = problem !== undefined && !isForced;
    this.#mayStay = false;
    if (stays) {
      this.#holdChanges(false);
      return problem;
    }
    closeDoors();
    await this.#part(until);
    return problem;
  }

  /** Gives up the save that would have been the last thing before the end; false if it has not begun, or the server must end. */
  abort(): boolean {
    return this.#mayStay && this.#isHolding && this.#parts.saves.abort();
  }

  /** `handedOver`: others need not wait for an election. */
  async #closeLog(durability: Durability, saves: boolean, handedOver: Promise<void> | undefined): Promise<void> {
    // The log has all that the file would have.
    if (saves) await this.#parts.saves.saveLast().catch(() => {});
    await handedOver;
    await durability.stop();
    this.#isLogClosed = true;
    this.isKeeping = false;
  }

  /** Saves all that clients have been told is done. The reason if that can't be done. */
  async #save(soon: number): Promise<string | undefined> {
    const { clients, dispatcher } = this.#parts.server;
    this.isKeeping = true;
    await this.#finish(soon);
    this.#holdChanges(true);
    dispatcher.turn();
    await waitUntil(soon, () => ![...clients].some((client) => this.#isChanging(client)));
    // These may come too late for the file: nobody may be told that they are done.
    for (const client of clients) if (this.#isChanging(client)) clients.close(client);
    // Reads go on meanwhile.
    for (const { connection } of clients) connection.startReading();
    try {
      await this.#parts.saves.saveLast();
      return undefined;
    } catch (error) {
      return (error as Error).message;
    } finally {
      this.isKeeping = false;
    }
  }

  #holdChanges(on: boolean): void {
    const { pause, longChanges } = this.#parts.server;
    this.#isHolding = on;
    pause.hold(on);
    longChanges.hold(on);
  }

  /** Runs what has been received, as far as no client has to do something for it. Reads nothing more. */
  async #finish(until: number): Promise<void> {
    this.#stopReading();
    await waitUntil(until, () => !this.#isWorking());
  }

  /** HTTP has clients within the process, which bring what it has received. */
  #stopReading(): void {
    const lanes = this.#parts.http()?.lanes;
    for (const { connection } of this.#parts.server.clients) {
      if (lanes?.has(connection) !== true) connection.stopReading();
    }
  }

  #isWorking(): boolean {
    const { server, udp, http } = this.#parts;
    const { clients, dispatcher, blocked } = server;
    if (dispatcher.awaited.count !== 0 || udp.isBusy || http()?.isAnswering === true) return true;
    for (const client of clients) {
      const { connection } = client;
      if (blocked.has(client) || asksForEnd(client)) continue;
      if (connection.exchanges.length !== 0 || connection.isInCommand) return true;
      // Else it waits until the client has read replies.
      if (connection.input !== undefined && connection.output.isDrained) return true;
    }
    return false;
  }

  /** Whether a change that a client has asked for is being made. */
  #isChanging(client: Client): boolean {
    return client.connection.exchanges.some(({ changes }) => changes) || isInChange(this.#parts.server, client);
  }

  /** Gives clients time to take their replies; then all are gone. */
  async #part(until: number): Promise<void> {
    const { udp, server } = this.#parts;
    const { clients, pause } = server;
    pause.end();
    this.#stopReading();
    const http = this.#parts.http();
    let hasWeb = http !== undefined;
    const web = http?.stop(until).then(() => {
      hasWeb = false;
    });
    await waitUntil(until, () => !this.#letGo() && !hasWeb);
    udp.close();
    for (const { connection } of clients) connection.socket.destroy();
    await web;
    await this.#parts.saves.stop();
  }

  /** Parts from those who have all that they are owed. Whether somebody has not. */
  #letGo(): boolean {
    const { server, udp } = this.#parts;
    const { clients, dispatcher, blocked } = server;
    let isOwing = !this.#isLogClosed && (dispatcher.awaited.count !== 0 || udp.isBusy);
    for (const client of clients) {
      const { connection } = client;
      const { exchanges, input, isInCommand, output, socket } = connection;
      // It will not be answered any more.
      const isStuck = this.#isLogClosed || blocked.has(client) || (this.#isHolding && this.#isChanging(client));
      if (output.pending !== 0) isOwing = true;
      else if (asksForEnd(client)) continue;
      else if (isStuck) clients.close(client);
      else if (exchanges.length !== 0 || input !== undefined || isInCommand) isOwing = true;
      else if (!socket.inProcess) clients.close(client);
    }
    return isOwing;
  }
}

/** It learns from the end of its connection that the server has ended. */
function asksForEnd({ connection, lastLocal }: Client): boolean {
  return connection.isInCommand && lastLocal?.name === 'shutdown';
}

/** Waits until something is so, or until a time of the monotonic clock. */
async function waitUntil(time: number, isSo: () => boolean): Promise<void> {
  while (!isSo() && performance.now() < time) await after(LOOK_MS);
}
