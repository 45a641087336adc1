/**
 * Opens the configured client ports: RESP and memcached, each with and without TLS, RESP on a Unix socket, and
 * memcached over UDP.
 *
 * Next: acceptor/sockets/tcp.ts or udp/listener.ts.
 */

import { chmodSync } from 'node:fs';
import type { ClientParts } from '../acceptor/clients/parts.js';
import type { Connection } from '../acceptor/connection/connection.js';
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import type { Address, Lifecycle } from '../acceptor/lifecycle.js';
import type { Steps } from '../acceptor/scheduling/slices.js';
import { SILENT_MAX } from '../acceptor/sockets/greeting.js';
import { isTaken, listenOn } from '../acceptor/sockets/listen-on.js';
import { RejectedSockets } from '../acceptor/sockets/rejected-sockets.js';
import { type Stream, TcpListener, type TcpOptions } from '../acceptor/sockets/tcp.js';
import { IoThreads } from '../acceptor/sockets/threads/io-threads.js';
import { UdpGuard } from '../acceptor/sockets/udp/guard.js';
import { UdpListener } from '../acceptor/sockets/udp/listener.js';
import { clearSocketPath } from '../acceptor/sockets/unix.js';
import type { Traffic } from '../acceptor/stats/counters.js';
import type { TlsParts } from '../acceptor/tls/parts.js';
import { ANY, AUTO, type Config, resolveOutputPath } from '../config/index.js';
import { isPlainPortOff, plainPortOf } from '../config/plain-ports.js';
import { connectionErrorText } from '../coordinator/handlers/memcached/connection-error.js';
import type { ClusterParts } from '../coordinator/topology/parts.js';
import { CONN_MEMCACHED, CONN_UNDECIDED } from '../engine/layout/connection.js';

type Parts = Environment & Lifecycle & RequestParts & ClientParts & ClusterParts & TlsParts;

/** memcached's default port. */
const MEMCACHED_PORT = 11211;

/** The maximum that Linux accepts. */
const KEEPALIVE_MAX_S = 32_767;

interface Listener {
  listen(host: string, port: number): Promise<number>;
  close(): void;
}

export class Listeners {
  readonly #server: Parts;
  readonly #resp: TcpListener;
  readonly #respTls: TcpListener;
  readonly #memcached: TcpListener;
  readonly #memcachedTls: TcpListener;
  readonly udp: UdpListener;
  readonly threads: IoThreads;
  /** The bound addresses, per protocol. */
  addresses: readonly Address[] = [];
  tlsAddresses: readonly Address[] = [];
  memcachedAddresses: readonly Address[] = [];
  memcachedTlsAddresses: readonly Address[] = [];
  /** The absolute path of the Unix socket, if it is open. */
  socketPath: string | undefined;

  constructor(server: Parts) {
    const { config, acceptor, access, clients, blocked, redirects, tls, elapsed, isStopping } = server;
    const { users } = access;
    this.#server = server;
    this.threads = new IoThreads(server, () => server.dispatcher.awaited.count !== 0);
    const guard = new UdpGuard({
      replyFactor: () => config.current.udpReplyFactor,
      rate: () => config.current.udpRate,
      trustLoopback: () => config.current.udpTrustLoopback,
      now: elapsed,
    });
    this.udp = new UdpListener({
      acceptor,
      guard,
      opened: (connection) => access.attach(connection, users.default),
      isClosed: () => !users.default.isOpen || isStopping(),
      isProtected: () => config.current.protectedMode,
    });
    const common: Omit<TcpOptions, 'flags' | 'refusal'> = {
      unwantedTls: ({ remoteAddress }) => tls.failures.note('unwanted', remoteAddress),
      backlog: config.current.tcpBacklog,
      keepAlive: () => Math.min(config.current.tcpKeepalive, KEEPALIVE_MAX_S),
      refuse: (socket, isNode) => clients.refuse(socket, isNode),
      rejected: new RejectedSockets(),
      threads: this.threads,
      failed: (error) => clients.failed(error),
      opened: (connection, isNode) => {
        access.begin(connection);
        clients.opened(connection);
        if (isNode) clients.markGreeted(clients.of(connection));
        acceptor.exempt(connection, isNode);
        redirects.apply(clients.of(connection));
        guard.opened(connection.socket.remoteAddress);
      },
      ended: (connection) => {
        const client = clients.find(connection);
        // A forwarded wait ends like a timeout, at both nodes, so that what an attempt in progress takes is delivered.
        const isForwarded = connection.hops !== 0 || connection.command.isDiverted;
        if (client !== undefined && isForwarded) blocked.forbid(client);
        if (client !== undefined && !isForwarded && blocked.has(client)) clients.close(client);
        else acceptor.end(connection);
      },
      closed: (connection, address) => {
        clients.closed(connection);
        guard.closed(address);
      },
    };
    // A guest has no ports. Its host has admitted the connections that it gets.
    const servesNodes = (): boolean =>
      config.current.clusterEnabled && this.addresses.length + this.tlsAddresses.length !== 0;
    const resp: TcpOptions = {
      ...common,
      needsGreeting: () => (clients.isAtLimit || server.pause.mode === 'all') && servesNodes(),
      refusal: (error) => `-${error}\r\n`,
      flags: () => clients.flags(),
    };
    const memcached: TcpOptions = {
      ...common,
      refusal: connectionErrorText,
      flags: () => clients.flags() | CONN_MEMCACHED | CONN_UNDECIDED,
    };
    const handshaker: NonNullable<TcpOptions['handshaker']> = (opened) =>
      tls.handshaker((underWay) => clients.isFull(underWay - (servesNodes() ? SILENT_MAX : 0)), opened);
    this.#resp = new TcpListener(acceptor, resp);
    this.#respTls = new TcpListener(acceptor, { ...resp, handshaker });
    this.#memcached = new TcpListener(acceptor, memcached);
    this.#memcachedTls = new TcpListener(acceptor, { ...memcached, handshaker });
  }

  get tcp(): readonly TcpListener[] {
    return [this.#resp, this.#respTls, this.#memcached, this.#memcachedTls];
  }

  /** Moves an idle RESP connection to another server of this process. Returns it as that server has it. */
  handOver(connection: Connection, to: Listeners): Connection {
    return to.#resp.adopt((this.#resp.release(connection) ?? this.#respTls.release(connection)) as Stream);
  }

  /** Updates the traffic counters. */
  *count(clients: Iterable<{ readonly connection: Connection }>): Steps<void> {
    for (const { connection } of clients) {
      for (const listener of this.tcp) listener.count(connection);
      yield;
    }
  }

  get traffic(): Traffic {
    const { udp } = this;
    const traffic = { in: udp.bytesRead, out: udp.bytesWritten, reads: 0 };
    for (const { bytesRead, bytesWritten, reads } of this.tcp) {
      traffic.in += bytesRead;
      traffic.out += bytesWritten;
      traffic.reads += reads;
    }
    return traffic;
  }

  /** Rejects if a required address cannot be bound. */
  async listen(): Promise<void> {
    const { config, log, access } = this.#server;
    const { port, tlsPort, unixsocket, bind, memcachedTlsPort, memcachedUdpPort, udpBind } = config.current;
    const memcachedPort = plainPortOf(config.current, 'memcachedPort');
    this.threads.enable();
    this.tlsAddresses = await this.#listenIfWanted(this.#respTls, tlsPort);
    this.addresses = await this.#listenIfWanted(this.#resp, isPlainPortOff(config.current) ? 0 : port || ANY);
    const hasPort = this.addresses.length + this.tlsAddresses.length !== 0;
    if (unixsocket !== '') await this.#listenOnSocket();
    else if (!hasPort) throw new Error('none of the addresses to bind to is available');
    this.memcachedTlsAddresses = await this.#listenIfWanted(this.#memcachedTls, memcachedTlsPort);
    this.memcachedAddresses = await this.#listenIfFree(this.#memcached, bind, memcachedPort, MEMCACHED_PORT);
    const tcpPort = this.memcachedAddresses[0]?.port ?? 0;
    // Without memcached over TCP, UDP is off unless configured explicitly.
    const udpPort = memcachedUdpPort === AUTO && tcpPort === 0 ? 0 : memcachedUdpPort;
    const udpAddresses = await this.#listenIfFree(this.udp, udpBind, udpPort, tcpPort);
    if (udpAddresses.length !== 0 && !access.users.default.isOpen) {
      log.notice('UDP requests are refused while there is a password: datagrams have none');
    }
  }

  async #listenOnSocket(): Promise<void> {
    const { config } = this.#server;
    const { unixsocket, unixsocketperm } = config.current;
    const path = resolveOutputPath(config.current, unixsocket);
    try {
      await clearSocketPath(path);
      await this.#resp.listenAt(path);
    } catch (error) {
      throw new Error(`can't listen on the Unix socket ${path}: ${(error as Error).message}`);
    }
    if (unixsocketperm !== 0) chmodSync(path, unixsocketperm);
    this.socketPath = path;
  }

  /** Listens on a port, unless that is 0. */
  async #listenIfWanted(listener: TcpListener, port: number | typeof ANY): Promise<readonly Address[]> {
    if (port === 0) return [];
    const { bind } = this.#server.config.current;
    return listenOn((host, at) => listener.listen(host, at), bind, port === ANY ? 0 : port);
  }

  /** Listens on a port. `auto` means `usual`, and is skipped if that port is taken. */
  async #listenIfFree(
    listener: Listener,
    bind: Config['bind'],
    port: Config['memcachedPort'],
    usual: number,
  ): Promise<readonly Address[]> {
    if (port === 0) return [];
    try {
      const number = port === AUTO ? usual : port === ANY ? 0 : port;
      return await listenOn((host, at) => listener.listen(host, at), bind, number);
    } catch (error) {
      if (port !== AUTO || !isTaken(error)) throw error;
      listener.close();
      const kind = listener === this.udp ? 'UDP port' : 'Port';
      this.#server.log.notice(`${kind} ${usual} is taken: going on without memcached's protocols there`);
      return [];
    }
  }

  /** Stops the listeners from keeping the process alive. */
  unref(): void {
    for (const listener of [...this.tcp, this.udp]) listener.unref();
  }

  /** Stops accepting connections. Existing ones stay open, and `udp` refuses datagrams. */
  close(): void {
    for (const listener of this.tcp) listener.close();
  }
}
