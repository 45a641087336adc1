/**
 * `createServer`: a server inside a program or a test. It installs no signal handlers, never exits the process, and
 * prints nothing by default.
 */

import { InProcessClient } from '../../acceptor/clients/in-process/client.js';
import { ConfigError } from '../../config/error.js';
import type { ConfigOptions } from '../../config/index.js';
import type { Source } from '../../coordinator/search/definition.js';
import type { Address, Server } from '../../lifecycle/server.js';
import { Client, type ClientOptions } from './client.js';
import { ServerTime } from './clock.js';
import type { Clock, Faults, Snapshot } from './controls.js';
import { faultsOf } from './faults.js';
import { KeepAlive } from './keep-alive.js';
import { checkOptionNames } from './option-names.js';
import { MemorySnapshot } from './snapshot.js';
import type { StartedNode } from './start-node.js';
import { testChanges } from './test-changes.js';
import { Transport } from './transport.js';

/**
 * The command line's options in camelCase: `maxmemoryPolicy`, `httpPort`. Values are typed, or strings as on the
 * command line. Some defaults differ: a free port on 127.0.0.1, one shard, no HTTP, no memcached, no server log.
 */
export interface CreateServerOptions extends ConfigOptions {
  /** Receives each line of the server log. */
  readonly onLog?: (line: string) => void;
  /** Called when the server stops by itself: after SHUTDOWN (exit code 0) or a fatal error. */
  readonly onEnd?: (exitCode: number, reason?: string) => void;
}

export interface EmbeddedServer extends AsyncDisposable {
  /** The plaintext port, or the TLS port if that is the only one. 0 if there is only a Unix socket. */
  readonly port: number;
  /** `redis://127.0.0.1:6379`. With `port: 0`, `rediss://` if there is a `tlsPort`, or else `unix://` and `unixsocket`. */
  readonly url: string;
  /** `rediss://127.0.0.1:6380`; undefined without `tlsPort`. */
  readonly tlsUrl: string | undefined;
  /** `http://127.0.0.1:8080`; undefined without HTTP (`httpPort: 'any'` enables it on a free port). */
  readonly httpUrl: string | undefined;
  /** `https://127.0.0.1:8443`; undefined without `httpTlsPort`. */
  readonly httpsUrl: string | undefined;
  /** The URL for Upstash's clients; undefined without `upstashPort` (`'any'` takes a free port). */
  readonly upstashUrl: string | undefined;
  /** Their token: the option `upstashToken`, or else a random one. */
  readonly upstashToken: string;
  readonly clock: Clock;
  readonly faults: Faults;
  /** Creates an in-process client, which needs no socket. It is closed with the server. */
  client(options?: ClientOptions): Client;
  /**
   * Removes all keys, functions, indexes and faults, and lets the clock run at the machine's time. Clients and settings
   * stay.
   */
  reset(): Promise<void>;
  /** Copies the keys, functions and indexes. Writes that arrive meanwhile may be included or not. */
  snapshot(): Promise<Snapshot>;
  /** Replaces the keys, functions and indexes. Each key has the time left that it had in the snapshot. */
  restore(snapshot: Snapshot): Promise<void>;
  /** Reloads certificates and keys, as SIGHUP does. If they are unusable, throws and keeps the old ones. */
  reloadTls(): void;
  /** Finishes the requests received, saves the data if save points are set, and stops. Rejects if that save fails. */
  close(): Promise<void>;
}

/**
 * Starts a server. Rejects if it cannot listen, or with a `ConfigError` for invalid options. With `join`, it resolves
 * only when a member has given this node a place.
 */
export function createServer(options: CreateServerOptions = {}): Promise<EmbeddedServer> {
  return startServer(options, {});
}

interface Purpose {
  /** It serves only clients within the process. */
  readonly hasNoPort?: boolean;
  /** It neither keeps the process alive, nor closes at its end, which would make open clients reconnect. */
  readonly isForTests?: boolean;
}

/** @internal */
export async function startServer(
  options: CreateServerOptions,
  { hasNoPort = false, isForTests = false }: Purpose,
): Promise<Embedded> {
  const { onLog, onEnd, ...given } = options;
  let embedded: Embedded | undefined;
  const ended: CreateServerOptions['onEnd'] = (...how) => {
    embedded?.ended();
    onEnd?.(...how);
  };
  const { startNode } = await import('./start-node.js');
  const node = await startNode(given, { hasNoPort, onLog, onEnd: ended }).catch(rethrow);
  embedded = new Embedded(node, isForTests);
  return embedded;
}

/** An error from outside the program's sandbox gets the class that the program knows. */
function rethrow(error: unknown): never {
  if (error instanceof Error) throw error;
  throw Object.setPrototypeOf(error, ((error as Error).name === 'ConfigError' ? ConfigError : Error).prototype);
}

/** @internal */
export class Embedded implements EmbeddedServer {
  readonly #node: StartedNode;
  readonly #alive: KeepAlive;
  readonly #time: ServerTime;
  readonly clock: Clock;
  readonly faults: Faults;
  /** Set where clients are redirected: waits for those that a fault has interrupted (testing/outage.ts). */
  awaitClients: (() => Promise<void>) | undefined;

  constructor(node: StartedNode, isForTests: boolean) {
    this.#node = node;
    this.#alive = new KeepAlive(isForTests ? undefined : () => this.close());
    this.#time = new ServerTime(node.server);
    this.clock = this.#time.clock;
    this.faults = faultsOf(node, rethrow);
    if (node.hasFixedAddress) this.#alive.markExposed();
  }

  get #server(): Server {
    return this.#node.server;
  }

  /** Called when the server has stopped. */
  ended(): void {
    this.#time.stop();
    this.#alive.end();
  }

  /** The server, for the address getters: once an address has been read, it may be passed to other processes. */
  get #exposed(): Server {
    this.#alive.markExposed();
    return this.#server;
  }

  get port(): number {
    const { addresses, tlsAddresses } = this.#exposed.listeners;
    return (addresses[0] ?? tlsAddresses[0])?.port ?? 0;
  }

  get url(): string {
    const { addresses, socketPath } = this.#exposed.listeners;
    return urlOf('redis', addresses) ?? this.tlsUrl ?? (socketPath === undefined ? '' : `unix://${socketPath}`);
  }

  get tlsUrl(): string | undefined {
    return urlOf('rediss', this.#exposed.listeners.tlsAddresses);
  }

  get httpUrl(): string | undefined {
    return urlOf('http', this.#exposed.httpAddresses);
  }

  get httpsUrl(): string | undefined {
    return urlOf('https', this.#exposed.httpsAddresses);
  }

  get upstashUrl(): string | undefined {
    return urlOf('http', this.#exposed.upstashAddresses);
  }

  get upstashToken(): string {
    return this.#server.parts.config.current.upstashToken;
  }

  reloadTls(): void {
    try {
      this.#server.reloadTls();
    } catch (error) {
      rethrow(error);
    }
  }

  get isClosed(): boolean {
    return this.#server.isStopping;
  }

  get hasHadClients(): boolean {
    return this.#server.parts.clients.hasHadAny;
  }

  /** The number of the application's connections so far. */
  get arrivals(): number {
    return this.#node.faults.arrivals;
  }

  /** Leaves the running server to another `Embedded`. */
  release(): StartedNode {
    this.ended();
    return this.#node;
  }

  get refusesConnections(): boolean {
    return this.isClosed || this.#node.faults.isDown;
  }

  /** Throws once the server is closed. */
  get parts(): Server['parts'] {
    if (this.#server.isStopping) throw new Error('the server is closed');
    return this.#server.parts;
  }

  readonly #onBusy = (isBusy: boolean): void => this.#alive.need(isBusy);

  client(options: ClientOptions = {}): Client {
    checkOptionNames(options, { database: true, name: true });
    return new Client(new Transport(this.parts, this.#node.multi, { ...options, onBusy: this.#onBusy }));
  }

  reset(): Promise<void> {
    return this.resetWith([]);
  }

  /** Like `reset`, and then the server has these search indexes. */
  async resetWith(indexes: readonly Source[]): Promise<void> {
    if (this.#node.faults.hasInterrupted && this.awaitClients !== undefined) {
      await this.faults.clear();
      await this.awaitClients();
      this.#node.faults.hasInterrupted = false;
    }
    await Promise.all([this.faults.clear(), this.restore(MemorySnapshot.withoutKeys(indexes))]);
    this.#time.reset();
  }

  snapshot(): Promise<Snapshot> {
    return this.#withOwnClient((client) => MemorySnapshot.take(client, this.#server.parts.config.current.databases));
  }

  async restore(snapshot: Snapshot): Promise<void> {
    if (!(snapshot instanceof MemorySnapshot)) throw new TypeError('restore takes what snapshot has resolved to');
    await this.#withOwnClient((client) => this.parts.saves.replacing(() => snapshot.restore(client)));
    testChanges.restores++;
  }

  async #withOwnClient<T>(use: (client: InProcessClient) => Promise<T>): Promise<T> {
    const client = new InProcessClient(this.parts, { isOwn: true, onBusy: this.#onBusy });
    try {
      return await use(client);
    } finally {
      await client.close();
    }
  }

  async close(): Promise<void> {
    this.#alive.need(true);
    const problem = await this.#node.stop();
    this.ended();
    if (problem !== undefined) throw new Error(`the data was not saved: ${problem}`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function urlOf(scheme: string, [address]: readonly Address[]): string | undefined {
  return address === undefined ? undefined : `${scheme}://${hostOf(address.host)}:${address.port}`;
}

/** The host in URL form. A wildcard address becomes loopback. */
function hostOf(host = '127.0.0.1'): string {
  if (host === '0.0.0.0' || host === '::' || host === '*') return '127.0.0.1';
  return host.includes(':') ? `[${host}]` : host;
}
