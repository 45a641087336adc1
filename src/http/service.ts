/** The HTTP service: listens, has limits, hands requests to the router, and ends in order. */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';
import type { Connection } from '../acceptor/connection/connection.js';
import type { Address } from '../acceptor/lifecycle.js';
import { isTaken, listenOn } from '../acceptor/sockets/listen-on.js';
import { RejectedSockets } from '../acceptor/sockets/rejected-sockets.js';
import type { TlsDoor } from '../acceptor/tls/door.js';
import { TIMER_MAX_MS, timerMs } from '../base/timer.js';
import { expectBody } from './body.js';
import type { HttpParts } from './context.js';
import { HttpContext } from './context.js';
import { Problem, problemOf, sendProblem } from './problem.js';
import { Router } from './router.js';
import { Upgrades } from './upgrade.js';

/** The port that is meant by `auto`. */
const USUAL_PORT = 8080;
/** How often connections are looked at that take too long. */
const CHECK_MS = 1000;
const MOST_HEADERS = 100;
/** How often it is looked whether all is answered when the server ends. */
const LOOK_MS = 5;
const TOO_MANY = 'HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nRetry-After: 1\r\nContent-Length: 0\r\n\r\n';
const ENDING = 'the server is ending';

export class HttpService {
  readonly #server: HttpParts;
  readonly #context: HttpContext;
  readonly #router: Router;
  readonly #upgrades: Upgrades;
  readonly #listeners: Server[] = [];
  readonly #doors: TlsDoor[] = [];
  readonly #turnedAway = new RejectedSockets();
  /** Of all listeners, and how many there may be: each of them has a limit of its own. */
  #connections = 0;
  most = Number.POSITIVE_INFINITY;
  #addresses: readonly Address[] = [];
  #secureAddresses: readonly Address[] = [];
  /** The answer to the request that came last on a connection. */
  readonly #last = new WeakMap<Socket, ServerResponse>();
  /** Answers that have not been sent in full. Those behind them on the same connection are not begun. */
  readonly #open = new Set<ServerResponse>();

  constructor(server: HttpParts) {
    this.#server = server;
    this.#context = new HttpContext(server);
    this.#router = new Router(this.#context);
    this.#upgrades = new Upgrades(this.#context, (req, res) => this.#serve(req, res));
  }

  get addresses(): readonly Address[] {
    return this.#addresses;
  }

  get secureAddresses(): readonly Address[] {
    return this.#secureAddresses;
  }

  /** Rejects when an address can't be listened on. */
  async listen(): Promise<void> {
    const { httpPort, httpTlsPort, httpBind } = this.#server.config.current;
    if (httpTlsPort !== 0) {
      const port = httpTlsPort === 'any' ? 0 : httpTlsPort;
      this.#secureAddresses = await listenOn((host, at) => this.#listenSecurely(host, at), httpBind, port);
    }
    if (httpPort === 0) return;
    const port = httpPort === 'auto' ? USUAL_PORT : httpPort === 'any' ? 0 : httpPort;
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
    return this.#listen(this.#newListener(), host, port);
  }

  /** What is done with a connection is done with what comes out of the door. */
  #listenSecurely(host: string, port: number): Promise<number> {
    const listener = this.#newListener();
    const serve = listener.listeners('connection');
    listener.removeAllListeners('connection');
    const door = this.#server.tls.door(
      () => false,
      (socket) => {
        for (const each of serve) each.call(listener, socket);
      },
    );
    this.#doors.push(door);
    listener.on('connection', (socket: Socket) => door.admit(socket));
    return this.#listen(listener, host, port);
  }

  #listen(listener: Server, host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      listener.once('error', reject);
      listener.listen({ host, port, ipv6Only: true, backlog: this.#server.config.current.tcpBacklog }, () => {
        listener.off('error', reject);
        listener.on('error', (error) => this.#server.clients.failed(error));
        this.#listeners.push(listener);
        const address = listener.address();
        resolve(typeof address === 'object' && address !== null ? address.port : port);
      });
    });
  }

  #newListener(): Server {
    const { current } = this.#server.config;
    const options = {
      maxHeaderSize: current.httpHeaderLimit,
      // Node refuses to give headers longer than the whole request.
      headersTimeout: timerMs(Math.min(current.httpHeaderTimeout, current.httpRequestTimeout)),
      requestTimeout: timerMs(current.httpRequestTimeout),
      // Node waits a second longer than it tells clients.
      keepAliveTimeout: Math.min(timerMs(current.httpKeepAlive), TIMER_MAX_MS - 1000),
      connectionsCheckingInterval: CHECK_MS,
      noDelay: true,
    };
    const listener = createServer(options, (req, res) => this.#serve(req, res));
    listener.maxHeadersCount = MOST_HEADERS;
    this.#limit(listener);
    listener.on('checkContinue', (req: IncomingMessage, res: ServerResponse) => {
      expectBody(req, res);
      this.#serve(req, res);
    });
    listener.on('checkExpectation', (_req, res: ServerResponse) =>
      sendProblem(res, new Problem(417, 'unknown expectation')),
    );
    listener.on('upgrade', (req: IncomingMessage, socket: Socket, head: Buffer) => {
      void this.#upgrades.serve(req, socket, head);
    });
    return listener;
  }

  /** One more than there may be is told so. */
  #limit(listener: Server): void {
    const serve = listener.listeners('connection');
    listener.removeAllListeners('connection');
    let count = 0;
    listener.on('connection', (socket: Socket) => {
      const { httpMaxConnections } = this.#server.config.current;
      if (count >= httpMaxConnections || this.#connections >= this.most) {
        this.#turnedAway.add(socket, TOO_MANY);
        return;
      }
      count++;
      this.#connections++;
      socket.once('close', () => {
        count--;
        this.#connections--;
      });
      for (const each of serve) each.call(listener, socket);
    });
  }

  #serve(req: IncomingMessage, res: ServerResponse): void {
    // A client may send requests without waiting for answers: each sees what those before it have done.
    const before = this.#last.get(req.socket);
    this.#last.set(req.socket, res);
    if (before === undefined || before.writableEnded) this.#route(req, res);
    else before.once('close', () => this.#route(req, res));
  }

  #route(req: IncomingMessage, res: ServerResponse): void {
    this.#open.add(res);
    res.once('close', () => this.#open.delete(res));
    this.#router.serve(req, res).catch((error: unknown) => this.#fail(error, req, res));
  }

  #fail(error: unknown, { method, url }: IncomingMessage, res: ServerResponse): void {
    const problem = problemOf(error);
    if (problem === undefined && !this.#server.isStopping()) {
      this.#server.log.warning('an HTTP request failed unexpectedly', { method, url, error: String(error) });
    }
    if (this.#server.isStopping()) sendProblem(res, problem ?? new Problem(503, ENDING));
    else sendProblem(res, problem ?? new Problem(500, 'internal error'));
  }

  /** The connections that bring requests to the acceptor. */
  get lanes(): ReadonlySet<Connection> {
    return this.#context.lanes;
  }

  /** Whether requests that have come in full are being worked on. */
  get isAnswering(): boolean {
    for (const { req, headersSent } of this.#open) if (req.complete && !headersSent) return true;
    return false;
  }

  /** Waiting for clients does not keep the process alive. */
  unref(): void {
    for (const listener of this.#listeners) listener.unref();
  }

  /** Takes no more connections. */
  closeDoors(): void {
    for (const door of this.#doors) door.close();
    for (const listener of this.#listeners) listener.close();
  }

  /**
   * Takes no more requests, and gives those that have come in full until a time of the monotonic clock. Uploads that have not would
   * come to nothing.
   */
  async stop(until: number): Promise<void> {
    this.closeDoors();
    this.#context.listeners.end();
    for (const res of this.#open) if (!res.req.complete && !res.headersSent) sendProblem(res, new Problem(503, ENDING));
    for (;;) {
      for (const listener of this.#listeners) listener.closeIdleConnections();
      if ((this.#open.size === 0 && this.#context.listeners.isEmpty) || performance.now() >= until) break;
      await after(LOOK_MS);
    }
    for (const listener of this.#listeners) listener.closeAllConnections();
    this.#context.listeners.destroy();
    await this.#context.close();
  }
}
