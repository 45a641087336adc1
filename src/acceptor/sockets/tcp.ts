/**
 * The first step of a request: accepts TCP and Unix socket connections and reads from them. All connections share
 * one read buffer (turn/read-window.ts), which is free again when the read callback returns. TLS clients first pass
 * through tls/handshaker.ts.
 *
 * Next: `received` in turn/framing.ts. A short read may first wait in turn/short-reads.ts.
 */
import {
  type AddressInfo,
  createServer,
  type ListenOptions,
  type OnReadOpts,
  type Server,
  Socket,
  type SocketConstructorOpts,
} from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { ClientSocket } from '../connection/client-socket.js';
import type { Connection } from '../connection/connection.js';
import { MEASURE_ON_DEMAND_MAX } from '../connection/output-limit.js';
import type { TlsHandshaker } from '../tls/handshaker.js';
import { beginsTls } from '../tls/hello.js';
import type { Acceptor } from '../turn/acceptor.js';
import { ReadWindow } from '../turn/read-window.js';
import { PlainSocket } from './plain-socket.js';
import type { RejectedSockets } from './rejected-sockets.js';

export interface TcpOptions {
  readonly backlog: number;
  /** Seconds, 0: off. */
  readonly keepAlive: () => number;
  /** Returns the error to reject a client with, or undefined to accept it. */
  readonly refuse: (socket: Socket) => string | undefined;
  /** Creates the handshaker of a TLS port. Throws if the TLS configuration is invalid. */
  readonly handshaker?: (opened: (socket: TLSSocket) => void) => TlsHandshaker;
  /** Called before closing a client that speaks TLS to a plaintext port. */
  readonly unwantedTls: (socket: Socket) => void;
  /** Encodes an error from `refuse` in the port's protocol. */
  readonly refusal: (error: string) => string;
  readonly rejected: RejectedSockets;
  /** Called when accepting fails, for example for lack of file descriptors. */
  readonly failed: (error: Error) => void;
  readonly opened: (connection: Connection) => void;
  /** The client has closed its sending side, but may still read. */
  readonly ended: (connection: Connection) => void;
  /** The address is passed because a closed socket no longer has it. */
  readonly closed: (connection: Connection, address: string | undefined) => void;
  /** CONN_... of a new connection. */
  readonly flags: () => number;
}

/**
 * Node's undocumented socket handle. An accepted socket needs it to read into an existing buffer (`onread`) instead of
 * allocating one per read. Without it, sockets fall back to 'data' events.
 */
interface WithHandle {
  readonly _handle?: object | null;
}

interface Opened {
  readonly socket: Socket;
  /** `socket.bytesWritten` when it was last counted. */
  counted: number;
  /** This listener's own handlers of the socket's events. */
  readonly data: (bytes: Buffer) => void;
  readonly end: () => void;
  readonly close: () => void;
}

export class TcpListener {
  readonly #acceptor: Acceptor;
  readonly #options: TcpOptions;
  readonly #servers: Server[] = [];
  readonly #window: ReadWindow;
  bytesRead = 0;
  reads = 0;
  #bytesWritten = 0;
  readonly #opened = new Map<Connection, Opened>();
  #handshaker: TlsHandshaker | undefined;

  constructor(acceptor: Acceptor, options: TcpOptions) {
    this.#acceptor = acceptor;
    this.#options = options;
    this.#window = new ReadWindow(acceptor.readBuffer);
  }

  /** Listens on an address; resolves to the port (0 asks for any). */
  async listen(host: string, port: number): Promise<number> {
    this.#handshaker ??= this.#options.handshaker?.((socket) => this.#admitSecure(socket));
    const server = createServer({ pauseOnConnect: this.#handshaker === undefined, noDelay: true }, (socket) => {
      const seconds = this.#options.keepAlive();
      if (seconds > 0) socket.setKeepAlive(true, seconds * 1000);
      if (this.#handshaker === undefined) this.#admit(socket);
      else this.#handshaker.admit(socket);
    });
    await this.#start(server, { host, port, ipv6Only: true });
    return (server.address() as AddressInfo | null)?.port ?? port;
  }

  /** Listens on a Unix socket. Its clients get the `path` of a ClientSocket. */
  listenAt(path: string): Promise<void> {
    const server = createServer({ pauseOnConnect: true }, (socket) => this.#admit(Object.assign(socket, { path })));
    return this.#start(server, { path });
  }

  #start(server: Server, where: ListenOptions): Promise<void> {
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ ...where, backlog: this.#options.backlog }, () => {
        server.off('error', reject);
        server.on('error', this.#options.failed);
        this.#servers.push(server);
        resolve();
      });
    });
  }

  /** Exact with few clients. With many, it has what `count` has seen. */
  get bytesWritten(): number {
    if (this.#opened.size <= MEASURE_ON_DEMAND_MAX)
      for (const connection of this.#opened.keys()) this.count(connection);
    return this.#bytesWritten;
  }

  /** Ignores the connections of other listeners. */
  count(connection: Connection): void {
    const opened = this.#opened.get(connection);
    if (opened === undefined) return;
    const { bytesWritten } = connection.socket;
    this.#bytesWritten += bytesWritten - opened.counted;
    opened.counted = bytesWritten;
  }

  /** Closes an idle connection, but leaves its socket open for `adopt`. Ignores the connections of other listeners. */
  release(connection: Connection): Socket | undefined {
    const opened = this.#opened.get(connection);
    if (opened === undefined) return undefined;
    const { socket, data, end, close } = opened;
    socket.pause().off('data', data).off('end', end).off('close', close);
    close();
    return socket;
  }

  /** Serves a socket that another server's listener has released. */
  adopt(socket: Socket): Connection {
    return 'encrypted' in socket ? this.#openSecure(socket as TLSSocket) : this.#openPlain(socket);
  }

  /** Stops the listener from keeping the process alive. Open connections still do. */
  unref(): void {
    for (const server of this.#servers) server.unref();
  }

  /** Stops accepting connections. Existing ones stay open. */
  close(): void {
    for (const server of this.#servers) server.close();
    this.#servers.length = 0;
    this.#handshaker?.close();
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
    this.#options.rejected.add(socket, this.#options.refusal(reason));
    return true;
  }

  #openPlain(accepted: Socket): Connection {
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
      if (connection !== undefined && this.#acceptor.shortReads.offer(connection, this.#window.words, length)) {
        this.#countRead(length);
      } else {
        this.#window.pass(length);
        received(length);
      }
      return true;
    };
    const { bytes } = this.#window;
    const buffer = bytes.subarray(0, this.#acceptor.intake.readBytes(this.#opened.size, bytes.length));
    const socket = takeOver(accepted, { buffer, callback }) ?? accepted;
    connection = this.#open(socket, new PlainSocket(socket), received);
    return connection;
  }

  #openSecure(socket: TLSSocket): Connection {
    const connection: Connection = this.#open(socket, socket, (length) => this.#received(connection, length));
    return connection;
  }

  /** Called with `length` new bytes in the engine's read buffer. */
  #received(connection: Connection, length: number): void {
    this.#countRead(length);
    this.#acceptor.received(connection, length);
  }

  #countRead(length: number): void {
    this.bytesRead += length;
    this.reads++;
  }

  /** Starts reading. A socket with `onread` emits no 'data' events. */
  #open(socket: Socket, client: ClientSocket, received: (length: number) => void): Connection {
    socket.allowHalfOpen = true;
    const connection = this.#acceptor.open(client, this.#options.flags());
    const address = socket.remoteAddress;
    this.#options.opened(connection);
    const data = (bytes: Buffer): void => {
      this.#acceptor.shortReads.run();
      this.#window.passAll(bytes, received);
    };
    const end = (): void => {
      this.#acceptor.shortReads.run();
      this.#options.ended(connection);
    };
    const close = (): void => {
      this.count(connection);
      this.#opened.delete(connection);
      this.#acceptor.close(connection);
      this.#options.closed(connection, address);
    };
    this.#opened.set(connection, { socket, counted: 0, data, end, close });
    socket.on('error', () => socket.destroy());
    socket.on('data', data).on('end', end).on('close', close);
    if (connection.isHeld && !connection.isWatched) socket.pause();
    else socket.resume();
    return connection;
  }
}

/** Wraps the handle in a new socket with `onread`. Returns undefined if Node.js does not support that. */
function takeOver(accepted: Socket, onread: OnReadOpts): Socket | undefined {
  const { _handle: handle, path } = accepted as WithHandle & Pick<ClientSocket, 'path'>;
  if (handle === undefined || handle === null) return undefined;
  try {
    const socket = new Socket({ handle, allowHalfOpen: true, onread } as SocketConstructorOpts);
    return (socket as WithHandle)._handle === handle ? Object.assign(socket, { path }) : undefined;
  } catch {
    return undefined;
  }
}
