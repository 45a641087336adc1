/**
 * The HTTP server: listening, connection limits, pipelining order and graceful shutdown. Next: router.ts, or upgrade.ts
 * for a WebSocket, or upstash/router.ts on Upstash's port. Without TLS, a connection begins in plain/connection.ts.
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { setTimeout as after } from 'node:timers/promises';
import type { Connection } from '../acceptor/connection/connection.js';
import { takenBy } from '../acceptor/connection/output-limit.js';
import type { Address } from '../acceptor/lifecycle.js';
import { isTaken, listenOn } from '../acceptor/sockets/listen-on.js';
import { RejectedSockets } from '../acceptor/sockets/rejected-sockets.js';
import type { TlsHandshaker } from '../acceptor/tls/handshaker.js';
import { monotonic } from '../base/system/clocks.js';
import { TIMER_MAX_MS, timerMs } from '../base/timer.js';
import { plainPortOf } from '../config/plain-ports.js';
import { expectBody } from './body.js';
import type { HttpParts } from './context.js';
import { HttpContext } from './context.js';
import type { HttpRequest, HttpResponse } from './messages.js';
import { KEEP_ALIVE_EXTRA_MS, openConnection, type PlainConnection, type PlainPort } from './plain/connection.js';
import { Problem, type ProblemFormat, problemOf, sendProblem } from './problem.js';
import { Router } from './router.js';
import { type Backed, StalledPipelines } from './stalled-pipelines.js';
import { shouldUpgrade, Upgrades } from './upgrade.js';

/** The port for `http-port auto`. */
const DEFAULT_PORT = 8080;
/** How often time limits are checked. */
const CHECK_MS = 1000;
const MAX_HEADERS = 100;
/** How often shutdown checks for unfinished responses. */
const DRAIN_POLL_MS = 5;
/** A client that has kept its connection is taken to be at work for this long. */
const BUSY_MS = 500;
const TOO_MANY = 'HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nRetry-After: 1\r\nContent-Length: 0\r\n\r\n';
const ENDING = 'the server is ending';

/** What a port serves. */
interface Protocol {
  /** Sends the response. On rejection, the service sends the error. */
  serve(req: IncomingMessage, res: ServerResponse): Promise<void>;
  /** Whether `servePlain` can serve the request. */
  isPlain(method: string, url: string): boolean;
  /** Like `serve`, but needs no `node:http`, and may also throw. */
  servePlain(req: HttpRequest, res: HttpResponse): Promise<void>;
  readonly errors: ProblemFormat;
  /** Whether a URL may contain a token, and must stay out of the server log. */
  readonly hasSecretUrls: boolean;
}

/** Removes a listener's handlers of new connections, and returns a function that runs them. */
function detachHandlers(listener: Server): (socket: Socket) => void {
  const handlers = listener.listeners('connection');
  listener.removeAllListeners('connection');
  return (socket) => {
    for (const handler of handlers) handler.call(listener, socket);
  };
}

export class HttpService {
  readonly #server: HttpParts;
  readonly #context: HttpContext;
  readonly #own: Protocol;
  readonly #upgrades: Upgrades;
  readonly #stalled: StalledPipelines;
  #checkedAt = 0;
  readonly #listeners: Server[] = [];
  readonly #tlsEndpoints: TlsHandshaker[] = [];
  readonly #rejected = new RejectedSockets();
  /** Connection count and limit over all listeners. `http-max-connections` also limits each listener. */
  #connections = 0;
  maxConnections = Number.POSITIVE_INFINITY;
  #isUnref = false;
  /** The acceptor's time at the last response that has kept its connection open. */
  #keptAt = Number.NEGATIVE_INFINITY;
  #addresses: readonly Address[] = [];
  #secureAddresses: readonly Address[] = [];
  #upstashAddresses: readonly Address[] = [];
  /** The response to each connection's latest request, until it has been sent. */
  readonly #last = new WeakMap<Socket, ServerResponse>();
  /** Responses in progress. Excludes pipelined requests that are still queued. */
  readonly #open = new Map<ServerResponse, Protocol>();
  /** The connections that `node:http` does not know. */
  readonly #plain = new Set<PlainConnection>();

  constructor(server: HttpParts) {
    this.#server = server;
    this.#context = new HttpContext(server);
    this.#own = new Router(this.#context);
    this.#stalled = new StalledPipelines(server);
    this.#upgrades = new Upgrades(this.#context, (req, res) => this.#serve(req, res, this.#own));
  }

  get addresses(): readonly Address[] {
    return this.#addresses;
  }

  get secureAddresses(): readonly Address[] {
    return this.#secureAddresses;
  }

  get upstashAddresses(): readonly Address[] {
    return this.#upstashAddresses;
  }

  /** Rejects if an address cannot be bound. */
  async listen(): Promise<void> {
    const { httpTlsPort, upstashPort, httpBind } = this.#server.config.current;
    const httpPort = plainPortOf(this.#server.config.current, 'httpPort');
    if (upstashPort !== 0) {
      const upstash = new (await import('./upstash/router.js')).UpstashRouter(this.#context);
      const listen = (host: string, at: number) => this.#listen(this.#newListener(upstash), host, at);
      this.#upstashAddresses = await listenOn(listen, httpBind, upstashPort === 'any' ? 0 : upstashPort);
    }
    if (httpTlsPort !== 0) {
      const port = httpTlsPort === 'any' ? 0 : httpTlsPort;
      this.#secureAddresses = await listenOn((host, at) => this.#listenSecurely(host, at), httpBind, port);
    }
    if (httpPort === 0) return;
    const port = httpPort === 'auto' ? DEFAULT_PORT : httpPort === 'any' ? 0 : httpPort;
    try {
      this.#addresses = await listenOn((host, at) => this.#listenPlainly(host, at), httpBind, port);
    } catch (error) {
      if (httpPort !== 'auto' || !isTaken(error)) throw error;
      const why = (error as NodeJS.ErrnoException).code === 'EACCES' ? 'not allowed' : 'taken';
      const hint = 'option http-port names another one, or 0 for none';
      this.#server.log.warning(`No HTTP: port ${port} is ${why} (${hint})`);
    }
  }

  #listenPlainly(host: string, port: number): Promise<number> {
    return this.#listen(this.#newListener(this.#own), host, port);
  }

  /** Runs the listener's connection handlers after the TLS handshake, on the decrypted socket. */
  #listenSecurely(host: string, port: number): Promise<number> {
    const listener = this.#newListener(this.#own);
    const endpoint = this.#server.tls.handshaker(() => false, detachHandlers(listener));
    this.#tlsEndpoints.push(endpoint);
    listener.on('connection', (socket: Socket) => endpoint.admit(socket));
    return this.#listen(listener, host, port);
  }

  #listen(listener: Server, host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      listener.once('error', reject);
      listener.listen({ host, port, ipv6Only: true, backlog: this.#server.config.current.tcpBacklog }, () => {
        listener.off('error', reject);
        listener.on('error', (error) => this.#server.clients.failed(error));
        listener.on('connection', () => this.#server.acceptor.acceptBursts.note());
        this.#listeners.push(listener);
        const address = listener.address();
        resolve(typeof address === 'object' && address !== null ? address.port : port);
      });
    });
  }

  #newListener(protocol: Protocol): Server {
    const { current } = this.#server.config;
    const options = {
      maxHeaderSize: current.httpHeaderLimit,
      // Node refuses a header timeout above the request timeout.
      headersTimeout: timerMs(Math.min(current.httpHeaderTimeout, current.httpRequestTimeout)),
      requestTimeout: timerMs(current.httpRequestTimeout),
      keepAliveTimeout: Math.min(timerMs(current.httpKeepAlive), TIMER_MAX_MS - KEEP_ALIVE_EXTRA_MS),
      connectionsCheckingInterval: CHECK_MS,
      noDelay: true,
      shouldUpgradeCallback: shouldUpgrade,
    };
    const listener = createServer(options, (req, res) => this.#serve(req, res, protocol));
    listener.maxHeadersCount = MAX_HEADERS;
    // Node would otherwise drop the responses of a client that has closed its sending side. There is no option for it.
    Object.assign(listener, { httpAllowHalfOpen: true });
    // `close` calls this too. Node takes a connection for idle while its response is still being sent.
    const closeIdle = listener.closeIdleConnections.bind(listener);
    listener.closeIdleConnections = () => {
      if (![...this.#open.keys()].some(({ writableEnded }) => writableEnded)) closeIdle();
    };
    this.#limit(listener, this.#plainPort(listener, protocol));
    listener.on('checkContinue', (req: IncomingMessage, res: ServerResponse) => {
      expectBody(req, res);
      this.#serve(req, res, protocol);
    });
    listener.on('checkExpectation', (_req, res: ServerResponse) =>
      sendProblem(res, new Problem(417, 'unknown expectation'), protocol.errors),
    );
    // Without a handler, Node treats a request to upgrade like any other.
    if (protocol !== this.#own) return listener;
    listener.on('upgrade', (req: IncomingMessage, socket: Socket, head: Buffer) => {
      void this.#upgrades.serve(req, socket, head);
    });
    return listener;
  }

  #plainPort(listener: Server, protocol: Protocol): PlainPort {
    return {
      headerLimit: this.#server.config.current.httpHeaderLimit,
      keepAliveMs: listener.keepAliveTimeout,
      connections: this.#plain,
      takes: (method, url) => protocol.isPlain(method, url),
      serve: (res) => {
        const fail = (error: unknown): void => this.#fail(error, res.req, res, protocol);
        try {
          protocol.servePlain(res.req, res).catch(fail);
        } catch (error) {
          fail(error);
        }
      },
      keepsAlive: () => this.#keepsAlive(),
      handOver: detachHandlers(listener),
    };
  }

  /** Answers connections over the limit with 503, and serves the others. */
  #limit(listener: Server, port: PlainPort): void {
    let count = 0;
    listener.on('connection', (socket: Socket) => {
      const { httpMaxConnections } = this.#server.config.current;
      if (count >= httpMaxConnections || this.#connections >= this.maxConnections) {
        this.#rejected.add(socket, TOO_MANY);
        return;
      }
      if (this.#isUnref) socket.unref();
      socket.allowHalfOpen = true;
      count++;
      this.#connections++;
      openConnection(socket, port).once('close', () => {
        count--;
        this.#connections--;
      });
    });
  }

  #serve(req: IncomingMessage, res: ServerResponse, protocol: Protocol): void {
    // Node drops the bytes that arrive with an offer to upgrade, behind it. The client must learn that they do not run.
    if (req.headers.upgrade !== undefined) res.shouldKeepAlive = false;
    // Pipelined requests run one at a time, so that each sees the effects of the earlier ones, and a client
    // that does not read makes the server hold only one response.
    const before = this.#last.get(req.socket);
    this.#last.set(req.socket, res);
    if (before === undefined) this.#route(req, res, protocol);
    else before.once('close', () => this.#route(req, res, protocol));
  }

  #route(req: IncomingMessage, res: ServerResponse, protocol: Protocol): void {
    const { socket } = req;
    // Nobody would learn the outcome.
    if (socket.destroyed || socket.writableEnded) return;
    // The requests that are queued behind this one are still answered.
    if (res.shouldKeepAlive && !this.#keepsAlive() && this.#last.get(socket) === res) res.shouldKeepAlive = false;
    this.#open.set(res, protocol);
    res.once('close', () => {
      this.#open.delete(res);
      if (this.#last.get(socket) === res) this.#last.delete(socket);
    });
    protocol.serve(req, res).catch((error: unknown) => this.#fail(error, req, res, protocol));
  }

  /** A server that stops ends each connection with a response, because a close between two requests may fail the second. */
  #keepsAlive(): boolean {
    if (this.#server.isLeaving()) return false;
    this.#keptAt = this.#server.acceptor.time;
    return true;
  }

  /** Whether clients that are at work may have connections that a response has yet to end. */
  get hasBusyConnections(): boolean {
    return this.#connections !== 0 && this.#server.elapsed() - this.#keptAt < BUSY_MS;
  }

  #fail(error: unknown, { method, url }: HttpRequest, res: HttpResponse, protocol: Protocol): void {
    const problem = problemOf(error);
    if (problem === undefined && !this.#server.isStopping()) {
      this.#server.log.bug('an HTTP request failed unexpectedly', error, {
        method,
        ...(protocol.hasSecretUrls ? {} : { url }),
      });
    }
    if (this.#server.isStopping()) sendProblem(res, problem ?? new Problem(503, ENDING), protocol.errors);
    else sendProblem(res, problem ?? new Problem(500, 'internal error'), protocol.errors);
  }

  /** Called periodically. For `lateMs`, see `History.review`. */
  review(lateMs: number): void {
    this.#context.history.review(lateMs);
    if (this.#server.elapsed() - this.#checkedAt < CHECK_MS) return;
    this.#checkedAt = this.#server.elapsed();
    this.#stalled.review(this.#backedUp());
  }

  *#backedUp(): Generator<Backed, void> {
    for (const { backedUp } of this.#plain) if (backedUp !== undefined) yield backedUp;
    for (const res of this.#open.keys()) {
      const { socket } = res.req;
      if (socket.writableLength !== 0 && this.#last.get(socket) !== res) yield { socket, taken: takenBy({ socket }) };
    }
  }

  /** Ends the event streams and WebSockets. */
  endListeners(): void {
    this.#context.listeners.end();
  }

  /** The in-process connections that carry requests to the acceptor. */
  get internalConnections(): ReadonlySet<Connection> {
    return this.#context.connections;
  }

  /** Whether a fully received request is still waiting for its response. */
  get isAnswering(): boolean {
    for (const { req, headersSent } of this.#open.keys()) if (req.complete && !headersSent) return true;
    for (const { isAnswering } of this.#plain) if (isAnswering) return true;
    return false;
  }

  /** Stops the sockets from keeping the process alive: `fetch` leaves its idle ones open for a minute. */
  unref(): void {
    this.#isUnref = true;
    for (const listener of this.#listeners) listener.unref();
  }

  get ports(): readonly Server[] {
    return this.#listeners;
  }

  dropConnections(): void {
    for (const endpoint of this.#tlsEndpoints) endpoint.close();
    for (const listener of this.#listeners) listener.closeAllConnections();
    for (const connection of this.#plain) connection.destroy();
    this.#context.listeners.destroy();
  }

  /** Stops accepting connections. */
  stopAccepting(): void {
    for (const endpoint of this.#tlsEndpoints) endpoint.close();
    for (const connection of this.#plain) connection.windDown();
    for (const listener of this.#listeners) listener.close();
  }

  /**
   * Stops accepting connections, and lets fully received requests finish by `until` (monotonic clock, ms). Incomplete
   * uploads get 503 at once.
   */
  async stop(until: number): Promise<void> {
    this.stopAccepting();
    this.#context.listeners.end();
    for (const [res, { errors }] of this.#open) {
      if (!res.req.complete && !res.headersSent) sendProblem(res, new Problem(503, ENDING), errors);
    }
    for (;;) {
      for (const connection of this.#plain) connection.windDown();
      for (const listener of this.#listeners) listener.closeIdleConnections();
      if ((this.#open.size + this.#plain.size === 0 && this.#context.listeners.isEmpty) || monotonic() >= until) break;
      await after(DRAIN_POLL_MS);
    }
    this.dropConnections();
    await this.#context.close();
    // Bun never frees a listener, whose handlers would keep the whole server and its memories.
    for (const listener of this.#listeners) {
      listener.removeAllListeners();
      Reflect.deleteProperty(listener, 'closeIdleConnections');
    }
  }
}
