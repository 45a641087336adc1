/**
 * TCP: listens, accepts, and reads. All connections share one read buffer, which is free again when the call that announces its
 * bytes returns. Over TLS, clients get this far after their handshake.
 */
import { createServer, type OnReadOpts, type Server, Socket, type SocketConstructorOpts } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { ClientSocket } from '../connection/client-socket.js';
import type { Connection } from '../connection/connection.js';
import { atOnce, type Steps } from '../scheduling/slices.js';
import { FEW } from '../stats/client-memory.js';
import type { TlsDoor } from '../tls/door.js';
import { beginsTls } from '../tls/hello.js';
import type { Acceptor } from '../turn/acceptor.js';
import { ReadWindow } from '../turn/read-window.js';
import { PlainSocket } from './plain-socket.js';
import type { RejectedSockets } from './rejected-sockets.js';

export interface TcpOptions {
  readonly backlog: number;
  /** Seconds, 0: off. */
  readonly keepAlive: () => number;
  /** Says why a client may not come in, as an error reply; undefined lets it in. */
  readonly refuse: (socket: Socket) => string | undefined;
  /** What sees clients through their handshake and hands them on, if the port has TLS. Throws when it can't. */
  readonly door?: (opened: (socket: TLSSocket) => void) => TlsDoor;
  /** A client speaks TLS to a port without; it is closed. */
  readonly unwantedTls: (socket: Socket) => void;
  /** That error as the client's protocol says it. */
  readonly refusal: (error: string) => string;
  readonly turnedAway: RejectedSockets;
  /** A client could not be accepted: the system has no more open files, for example. */
  readonly failed: (error: Error) => void;
  readonly opened: (connection: Connection) => void;
  /** The client sends no more, but may still read. */
  readonly ended: (connection: Connection) => void;
  /** With the client's address, which its socket has forgotten. */
  readonly closed: (connection: Connection, address: string | undefined) => void;
  /** CONN_... of a new connection. */
  readonly flags: () => number;
}

/**
 * What Node.js keeps a socket's handle in. Only with it an accepted socket reads into a buffer that is there already (`onread`),
 * instead of a new one for each read. It is nobody's promise: where it is missing, sockets read as usual.
 */
interface WithHandle {
  readonly _handle?: object | null;
}

export class TcpListener {
  readonly #acceptor: Acceptor;
  readonly #options: TcpOptions;
  readonly #servers: Server[] = [];
  readonly #window: ReadWindow;
  bytesRead = 0;
  reads = 0;
  #bytesWritten = 0;
  /** Bytes that each client had been sent when it was last looked at. */
  readonly #sockets = new Map<Socket, number>();
  #door: TlsDoor | undefined;

  constructor(acceptor: Acceptor, options: TcpOptions) {
    this.#acceptor = acceptor;
    this.#options = options;
    this.#window = new ReadWindow(acceptor.readBuffer);
  }

  /** Listens on an address; resolves to the port (0 asks for any). */
  listen(host: string, port: number): Promise<number> {
    this.#door ??= this.#options.door?.((socket) => this.#admitSecure(socket));
    const server = createServer({ pauseOnConnect: this.#door === undefined, noDelay: true }, (socket) => {
      const seconds = this.#options.keepAlive();
      if (seconds > 0) socket.setKeepAlive(true, seconds * 1000);
      if (this.#door === undefined) this.#admit(socket);
      else this.#door.admit(socket);
    });
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host, port, backlog: this.#options.backlog, ipv6Only: true }, () => {
        server.off('error', reject);
        server.on('error', this.#options.failed);
        this.#servers.push(server);
        const address = server.address();
        resolve(typeof address === 'object' && address !== null ? address.port : port);
      });
    });
  }

  /** With many clients, what they had been sent when they were last counted. */
  get bytesWritten(): number {
    if (this.#sockets.size <= FEW) atOnce(this.count());
    return this.#bytesWritten;
  }

  *count(): Steps<void> {
    for (const socket of this.#sockets.keys()) {
      this.#countOne(socket);
      yield;
    }
  }

  #countOne(socket: Socket): void {
    const { bytesWritten } = socket;
    this.#bytesWritten += bytesWritten - (this.#sockets.get(socket) ?? 0);
    this.#sockets.set(socket, bytesWritten);
  }

  /** Waiting for clients does not keep the process alive; those that there are do. */
  unref(): void {
    for (const server of this.#servers) server.unref();
  }

  /** Takes no more connections; those that there are stay. */
  close(): void {
    for (const server of this.#servers) server.close();
    this.#servers.length = 0;
    this.#door?.close();
  }

  #admit(accepted: Socket): void {
    if (!this.#isRefused(accepted) && !accepted.destroyed) this.#openPlain(accepted);
  }

  #admitSecure(socket: TLSSocket): void {
    if (!this.#isRefused(socket)) this.#openSecure(socket);
  }

  #isRefused(socket: Socket): boolean {
    const reason = this.#options.refuse(socket);
    if (reason === undefined) return false;
    this.#options.turnedAway.add(socket, this.#options.refusal(reason));
    return true;
  }

  #openPlain(accepted: Socket): void {
    let connection: Connection | undefined;
    let isFirst = true;
    const received = (length: number): void => {
      if (isFirst) {
        isFirst = false;
        if (beginsTls(this.#acceptor.readBuffer, length)) {
          this.#options.unwantedTls(socket);
          socket.destroy();
          return;
        }
      }
      if (connection !== undefined) this.#received(connection, length);
    };
    const callback = (length: number): boolean => {
      this.#window.pass(length);
      received(length);
      return true;
    };
    const socket = takeOver(accepted, { buffer: this.#window.bytes, callback }) ?? accepted;
    connection = this.#open(socket, new PlainSocket(socket));
    this.#read(socket, connection, received);
  }

  #openSecure(socket: TLSSocket): void {
    const connection = this.#open(socket, socket);
    this.#read(socket, connection, (length) => this.#received(connection, length));
  }

  /** Begins to read. What comes by `onread` brings no 'data'. */
  #read(socket: Socket, connection: Connection, received: (length: number) => void): void {
    socket.on('data', (bytes: Buffer) => this.#window.passAll(bytes, received));
    if (connection.isHeld && !connection.isWatched) socket.pause();
    else socket.resume();
  }

  /** The engine's read buffer holds so many bytes of a client. */
  #received(connection: Connection, length: number): void {
    this.bytesRead += length;
    this.reads++;
    this.#acceptor.received(connection, length);
  }

  #open(socket: Socket, client: ClientSocket): Connection {
    socket.allowHalfOpen = true;
    const connection = this.#acceptor.open(client, this.#options.flags());
    const address = socket.remoteAddress;
    this.#options.opened(connection);
    socket.on('error', () => socket.destroy());
    socket.on('end', () => this.#options.ended(connection));
    this.#sockets.set(socket, 0);
    socket.on('close', () => {
      this.#countOne(socket);
      this.#sockets.delete(socket);
      this.#acceptor.close(connection);
      this.#options.closed(connection, address);
    });
    return connection;
  }
}

/** The same connection as a socket with `onread`; undefined where Node.js has no such way. */
function takeOver(accepted: Socket, onread: OnReadOpts): Socket | undefined {
  const { _handle: handle } = accepted as WithHandle;
  if (handle === undefined || handle === null) return undefined;
  try {
    const socket = new Socket({ handle, allowHalfOpen: true, onread } as SocketConstructorOpts);
    return (socket as WithHandle)._handle === handle ? socket : undefined;
  } catch {
    return undefined;
  }
}
