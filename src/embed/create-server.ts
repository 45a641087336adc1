/** Servers inside a program or a test: no signal handlers, no end of the process, nothing on the console unless asked for. */
import { LocalClient } from '../acceptor/in-process/local-client.js';
import { ANY, type Config, type ConfigOptions, configOf, LiveConfig, placeToWrite } from '../config/index.js';
import { Logger, type LogLevel } from '../logger/index.js';
import { howKept } from '../server/durability/stored-data.js';
import { machineWithData } from '../server/durability/stored-shards.js';
import { type Address, Server } from '../server/server.js';
import { Client, type ClientOptions } from './client.js';
import { KeepAlive } from './keep-alive.js';
import { msOf, type Span } from './span.js';

/**
 * The options of the command line by their names in camel case: `maxmemoryPolicy`, `httpPort`. Values are those of the
 * option's type, or the text that the command line takes. Other defaults than there: any free port of 127.0.0.1, one
 * shard, no HTTP, no memcached, no log.
 */
export interface CreateServerOptions extends ConfigOptions {
  /** Takes the lines of the log. */
  readonly onLog?: (line: string) => void;
  /** The server has ended by itself, because of SHUTDOWN (exit code 0) or because it could not go on. */
  readonly onEnd?: (exitCode: number, reason?: string) => void;
}

/** A clock that stands where it was moved, and goes on from there. */
export interface Clock {
  /** Milliseconds since 1970. */
  now(): number;
  /** Moves the clock on: by milliseconds, or by a text such as `1h`. */
  advance(span: Span): void;
}

export interface EmbeddedServer extends AsyncDisposable {
  /** The port without TLS; that with TLS if there is no other. */
  readonly port: number;
  /** `redis://127.0.0.1:6379`, or `rediss://` if there is only a port with TLS (`port: 0, tlsPort: 'any'`). */
  readonly url: string;
  /** `rediss://127.0.0.1:6380`; undefined without `tlsPort`. */
  readonly tlsUrl: string | undefined;
  /** `http://127.0.0.1:8080`; undefined without HTTP (`httpPort: 'any'` has it on a free port). */
  readonly httpUrl: string | undefined;
  /** `https://127.0.0.1:8443`; undefined without `httpTlsPort`. */
  readonly httpsUrl: string | undefined;
  readonly clock: Clock;
  /** A client that needs no socket. It ends with the server. */
  client(options?: ClientOptions): Client;
  /** Reads certificates and keys again, as SIGHUP does. Throws when they can't be used: then the old ones stay. */
  reloadTls(): void;
  /**
   * Finishes what was received, saves the data if there are save points, and ends. If that fails there is a warning (`process.on('warning')`):
   * whoever can do something about it calls `SAVE` before.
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
} satisfies Partial<Config>;

/** Starts a server. Rejects with a `ConfigError` for wrong options, and when it can't listen. */
export async function createServer(options: CreateServerOptions = {}): Promise<EmbeddedServer> {
  const { onLog, onEnd, ...given } = options;
  const { config } = configOf(given, machineWithData(), DEFAULTS);
  const isLogged = onLog !== undefined || given.loglevel !== undefined || given.logfile !== undefined;
  const log = new Logger({
    level: isLogged ? config.loglevel : 'nothing',
    format: config.logFormat,
    ...(onLog === undefined ? { file: placeToWrite(config, config.logfile) } : { write: onLog }),
  });
  const live = new LiveConfig(config);
  live.on('loglevel', (level: LogLevel | 'nothing') => {
    log.level = level;
  });
  try {
    // What lies in a program's working directory is not meant for it.
    const isFresh = given.dir === undefined && given.dbfilename === undefined && given.save === undefined;
    let embedded: Embedded | undefined;
    const ended: CreateServerOptions['onEnd'] = (...how) => {
      embedded?.ended();
      onEnd?.(...how);
    };
    const server = await Server.start({ config: live, log, isFresh, onEnd: ended });
    log.notice(`Ready: ${howKept(config)}`);
    embedded = new Embedded(server, log, isFound(config));
    return embedded;
  } catch (error) {
    log.close();
    throw error;
  }
}

/** Whether others know where it is without being told. */
function isFound(config: Config): boolean {
  const { port, tlsPort, httpPort, httpTlsPort, memcachedPort, memcachedTlsPort, clusterEnabled } = config;
  const ports = [port, tlsPort, httpPort, httpTlsPort, memcachedPort, memcachedTlsPort];
  return clusterEnabled || ports.some((one) => one !== 0 && one !== ANY);
}

class Embedded implements EmbeddedServer {
  readonly #server: Server;
  readonly #log: Logger;
  readonly #alive = new KeepAlive(() => this.close());
  readonly clock: Clock;

  constructor(server: Server, log: Logger, isFound: boolean) {
    this.#server = server;
    this.#log = log;
    server.unref();
    if (isFound) this.#alive.known();
    const { now, shown } = server.clock;
    this.clock = { now: () => Math.floor(shown(now())), advance: (span) => server.advance(msOf(span)) };
  }

  /** The server has ended by itself. */
  ended(): void {
    this.#alive.end();
  }

  /** Whoever asks for an address may tell others. */
  get #told(): Server {
    this.#alive.known();
    return this.#server;
  }

  get port(): number {
    const { addresses, tlsAddresses } = this.#told.listeners;
    return (addresses[0] ?? tlsAddresses[0])?.port ?? 0;
  }

  get url(): string {
    return urlOf('redis', this.#told.listeners.addresses) ?? this.tlsUrl ?? '';
  }

  get tlsUrl(): string | undefined {
    return urlOf('rediss', this.#told.listeners.tlsAddresses);
  }

  get httpUrl(): string | undefined {
    return urlOf('http', this.#told.httpAddresses);
  }

  get httpsUrl(): string | undefined {
    return urlOf('https', this.#told.httpsAddresses);
  }

  reloadTls(): void {
    this.#server.reloadTls();
  }

  client(options: ClientOptions = {}): Client {
    if (this.#server.parts.isStopping()) throw new Error('the server is closed');
    const onBusy = (isBusy: boolean) => this.#alive.need(isBusy);
    return new Client(new LocalClient(this.#server.parts, { ...options, onBusy }));
  }

  async close(): Promise<void> {
    this.#alive.need(true);
    const problem = await this.#server.stop({ isForced: true });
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

/** As it stands in a URL; where the server listens everywhere, this machine. */
function hostOf(host = '127.0.0.1'): string {
  if (host === '0.0.0.0' || host === '::' || host === '*') return '127.0.0.1';
  return host.includes(':') ? `[${host}]` : host;
}
