/**
 * `createServer`: a server inside a program or a test. It installs no signal handlers, never exits the process, and
 * prints nothing by default.
 */

import { randomUUID } from 'node:crypto';
import {
  ANY,
  type Config,
  type ConfigOptions,
  configOf,
  LiveConfig,
  resolveOutputPath,
  thisMachine,
} from '../config/index.js';
import { Logger } from '../logger/index.js';
import { describePersistence } from '../server/durability/stored-data.js';
import { Node } from '../server/node.js';
import type { Address, Server } from '../server/server.js';
import { Client, type ClientOptions } from './client.js';
import { KeepAlive } from './keep-alive.js';
import { msOf, type Span } from './span.js';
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

/** The server's clock. It can be advanced, and keeps running from the new time. */
export interface Clock {
  /** Milliseconds since 1970. */
  now(): number;
  /** Advances the clock by milliseconds, or by a duration such as `1h`. */
  advance(span: Span): void;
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
  /** Creates an in-process client, which needs no socket. It is closed with the server. */
  client(options?: ClientOptions): Client;
  /** Reloads certificates and keys, as SIGHUP does. If they are unusable, throws and keeps the old ones. */
  reloadTls(): void;
  /**
   * Finishes the requests received, saves the data if save points are set, and stops. A failed save only emits a
   * warning (`process.on('warning')`); to handle the error, call `SAVE` first.
   */
  close(): Promise<void>;
}

const DEFAULTS = {
  port: 0,
  bind: ['127.0.0.1'],
  httpPort: 0,
  memcachedPort: 0,
  httpBind: ['127.0.0.1'],
  shards: 1,
  ioThreads: 1,
} satisfies Partial<Config>;

/**
 * Starts a server. Rejects if it cannot listen, or with a `ConfigError` for invalid options. With `join`, it resolves
 * only when a member has given this node a place.
 */
export async function createServer(options: CreateServerOptions = {}): Promise<EmbeddedServer> {
  const { onLog, onEnd, ...given } = options;
  const { config } = configOf(given, thisMachine(), { ...DEFAULTS, upstashToken: randomUUID() });
  const isLogged = onLog !== undefined || given.loglevel !== undefined || given.logfile !== undefined;
  const log = new Logger({
    level: isLogged ? config.loglevel : 'nothing',
    format: config.logFormat,
    ...(onLog === undefined ? { file: resolveOutputPath(config, config.logfile) } : { write: onLog }),
  });
  try {
    // Do not load a dump file that merely happens to be in the host program's working directory.
    const isFresh = given.dir === undefined && given.dbfilename === undefined && given.save === undefined;
    let embedded: Embedded | undefined;
    const ended: CreateServerOptions['onEnd'] = (...how) => {
      embedded?.ended();
      onEnd?.(...how);
    };
    const node = await Node.start({ config: new LiveConfig(config), log, isFresh, onEnd: ended });
    const { current } = node.server.parts.config;
    node.server.unref();
    log.notice(`Ready: ${describePersistence(current)}`);
    embedded = new Embedded(node, log, hasFixedAddress(current));
    return embedded;
  } catch (error) {
    log.close();
    throw error;
  }
}

/** Whether other processes can know the server's address in advance. */
function hasFixedAddress(config: Config): boolean {
  const { port, tlsPort, httpPort, httpTlsPort, memcachedPort, memcachedTlsPort, clusterEnabled } = config;
  const ports = [port, tlsPort, httpPort, httpTlsPort, memcachedPort, memcachedTlsPort, config.upstashPort];
  return clusterEnabled || config.unixsocket !== '' || ports.some((one) => one !== 0 && one !== ANY);
}

class Embedded implements EmbeddedServer {
  readonly #node: Node;
  readonly #log: Logger;
  readonly #alive = new KeepAlive(() => this.close());
  readonly clock: Clock;

  constructor(node: Node, log: Logger, hasFixedAddress: boolean) {
    this.#node = node;
    this.#log = log;
    if (hasFixedAddress) this.#alive.markExposed();
    this.clock = {
      now: () => Math.floor(this.#server.clock.toWallClock(this.#server.clock.now())),
      advance: (span) => this.#server.advance(msOf(span)),
    };
  }

  get #server(): Server {
    return this.#node.server;
  }

  /** Called when the server has stopped by itself. */
  ended(): void {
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
    this.#server.reloadTls();
  }

  client(options: ClientOptions = {}): Client {
    if (this.#server.parts.isStopping()) throw new Error('the server is closed');
    const onBusy = (isBusy: boolean) => this.#alive.need(isBusy);
    return new Client(new Transport(this.#server.parts, { ...options, onBusy }));
  }

  async close(): Promise<void> {
    this.#alive.need(true);
    const problem = await this.#node.stop();
    this.#alive.end();
    this.#log.close();
    if (problem !== undefined) process.emitWarning(`the data was not saved: ${problem}`, 'RingshardWarning');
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
