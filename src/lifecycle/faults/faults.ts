/**
 * The faults that a test gives an embedded server (embed/faults.ts). They are set on each connection of the application
 * (`Client.isExternal`), and taken off again, so a server without faults keeps its fast paths.
 */
import { once } from 'node:events';
import { chmodSync, statSync } from 'node:fs';
import type { AddressInfo, Server as Listener } from 'node:net';
import type { Client } from '../../acceptor/clients/client.js';
import type { Server } from '../server.js';
import { Refusals } from './refusals.js';

export class ServerFaults {
  readonly #server: Server;
  readonly #refusals = new Refusals(() => this.#applyToAll());
  #delayMs = 0;
  /** Each closed listener, and how to open it again. */
  readonly #closed = new Map<Listener, () => Promise<void>>();
  /** The last call of `setDown`. It never rejects. */
  #switching: Promise<void> = Promise.resolve();
  isDown = false;
  /** A fault may have left clients with commands to send, or with replies to await. */
  hasInterrupted = false;
  /** The number of the application's connections so far. */
  arrivals = 0;

  constructor(server: Server) {
    this.#server = server;
    server.parts.clients.onExternal = (client) => {
      this.arrivals++;
      this.#apply(client);
    };
  }

  /** Calls take effect in their order. If a port can't be opened again, rejects and stays down. */
  setDown(isDown: boolean): Promise<void> {
    const switched = this.#switching.then(() => (isDown ? this.#goDown() : this.#comeUp()));
    this.#switching = switched.catch(() => this.#goDown());
    return switched;
  }

  #goDown(): void {
    this.isDown = true;
    const { ports, parts } = this.#server;
    for (const listener of ports) {
      if (listener.listening) this.#closed.set(listener, suspend(listener, parts.config.current.tcpBacklog));
    }
    this.dropConnections();
  }

  async #comeUp(): Promise<void> {
    for (const [listener, reopen] of this.#closed) {
      if (!this.#server.isStopping) await reopen();
      // Shutdown may have begun meanwhile.
      if (this.#server.isStopping) listener.close();
      this.#closed.delete(listener);
    }
    this.isDown = false;
  }

  dropConnections(): void {
    const { clients } = this.#server.parts;
    this.hasInterrupted = true;
    this.#server.dropOtherSockets();
    // An HTTP request whose shared connection closed would be logged as a bug.
    for (const client of clients) if (client.isExternal && !client.isShared) clients.close(client);
  }

  delay(ms: number): void {
    this.hasInterrupted ||= ms !== 0;
    this.#delayMs = ms;
    this.#applyToAll();
  }

  /** Returns false if there is no such command. */
  failNext(error: string, command: string | undefined, times: number): boolean {
    const isKnown = this.#refusals.plan(error, command, times);
    this.#applyToAll();
    return isKnown;
  }

  crossSlot(isOn: boolean): void {
    this.#refusals.hasSlotRules = isOn;
    this.#applyToAll();
  }

  /** Ends all faults but being down. */
  clear(): void {
    this.#refusals.clear();
    this.delay(0);
  }

  #applyToAll(): void {
    for (const client of this.#server.parts.clients) if (client.isExternal) this.#apply(client);
  }

  #apply({ connection, isShared }: Client): void {
    // HTTP awaits the reply to MULTI, which must not make one request late twice.
    const delayMs = (): number => (isShared && connection.queue !== undefined ? 0 : this.#delayMs);
    connection.output.delay(this.#delayMs === 0 ? undefined : delayMs);
    const screen = this.#refusals.isEmpty || connection.isMemcached ? undefined : this.#refusals;
    if (screen !== connection.screen) this.#server.parts.access.setScreen(connection, screen);
  }
}

/** Closes a listener, and returns a function that opens it at the same address. */
function suspend(listener: Listener, backlog: number): () => Promise<void> {
  const at = listener.address() as AddressInfo | string;
  const where = typeof at === 'string' ? { path: at } : { host: at.address, port: at.port, ipv6Only: true };
  const mode = typeof at === 'string' ? statSync(at, { throwIfNoEntry: false })?.mode : undefined;
  listener.close();
  return async () => {
    await once(listener.listen({ ...where, backlog }), 'listening');
    if (mode !== undefined) chmodSync(at as string, mode);
  };
}
