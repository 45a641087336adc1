/**
 * The first step of a request: accepts TCP and Unix socket connections, and passes on what they receive. TLS clients
 * first pass through tls/handshaker.ts. A TCP socket may be handed to an I/O thread (threads/io-threads.ts), and its
 * bytes then arrive here from that thread's ring.
 *
 * Next: `readSocket` in turn/input.ts.
 */
import type { EventEmitter } from 'node:events';
import { type AddressInfo, createServer, type ListenOptions, type Server, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { ClientSocket } from '../../base/socket/client-socket.js';
import { PlainSocket } from '../../base/socket/plain-socket.js';
import { asReadBuffer, canReadShared } from '../../base/socket/shared-reads.js';
import { takeOver } from '../../base/socket/take-over.js';
import { RUNTIME } from '../../base/system/runtime.js';
import type { Connection } from '../connection/connection.js';
import { MEASURE_ON_DEMAND_MAX } from '../connection/output-limit.js';
import type { TlsHandshaker } from '../tls/handshaker.js';
import type { Handshake } from '../tls/handshakes.js';
import { beginsTls } from '../tls/hello.js';
import type { Acceptor } from '../turn/acceptor.js';
import { READ_BYTES } from '../turn/input.js';
import { isNodeGreeting, SilentConnections } from './greeting.js';
import type { RejectedSockets } from './rejected-sockets.js';
import type { IoThreads } from './threads/io-threads.js';
import { ThreadSocket } from './threads/thread-socket.js';

export interface TcpOptions {
  readonly backlog: number;
  /** Seconds, 0: off. */
  readonly keepAlive: () => number;
  /** Returns the error to reject a client with, or undefined to accept it. */
  readonly refuse: (socket: ClientSocket, isNode: boolean) => string | undefined;
  /** Whether a node would be treated otherwise than a client now. A new connection is then judged by its first bytes. */
  readonly needsGreeting?: () => boolean;
  /** Creates the handshaker of a TLS port. Throws if the TLS configuration is invalid. */
  readonly handshaker?: (opened: (socket: TLSSocket) => void) => TlsHandshaker;
  /** Called before closing a client that speaks TLS to a plaintext port. */
  readonly unwantedTls: (socket: ClientSocket) => void;
  /** Encodes an error from `refuse` in the port's protocol. */
  readonly refusal: (error: string) => string;
  readonly rejected: RejectedSockets;
  readonly threads: IoThreads;
  /** Called when accepting fails, for example for lack of file descriptors. */
  readonly failed: (error: Error) => void;
  readonly opened: (connection: Connection, isNode: boolean) => void;
  /** The client has closed its sending side, but may still read. */
  readonly ended: (connection: Connection) => void;
  /** The address is passed because a closed socket no longer has it. */
  readonly closed: (connection: Connection, address: string | undefined) => void;
  /** CONN_... of a new connection. */
  readonly flags: () => number;
}

/** A socket, or the stand-in for one that is on an I/O thread. */
export type Stream = Socket | ThreadSocket;

interface Opened {
  readonly socket: Stream;
  readonly connection: Connection;
  /** Its first bytes have passed `#check`. */
  isChecked: boolean;
  /** `TcpOptions.opened` has been called. */
  isAdmitted: boolean;
  /** `socket.bytesWritten` when it was last counted. */
  counted: number;
  /** This listener's own handlers of the socket's events. */
  readonly data: (bytes: Buffer) => void;
  readonly end: () => void;
  readonly close: () => void;
}

/** A client yields after this many long reads in a row that filled their buffer: Node.js would make up to 32. */
const LONG_READS_MAX = 4;
const LONG_READ_BYTES = 256 * 1024;
/**
 * The size of the read after a long argument. The next request probably has one too, whose start is copied twice. This
 * much fills its first chunk (engine/wire/request.ts), so one more read can take the rest.
 */
const HEAD_BYTES = 9 * 1024;

/** Bun ignores `allowHalfOpen` on a socket that exists already. */
const HALF_OPEN = { allowHalfOpen: RUNTIME === 'Bun' };

export class TcpListener {
  readonly #acceptor: Acceptor;
  readonly #options: TcpOptions;
  readonly #servers: Server[] = [];
  bytesRead = 0;
  reads = 0;
  #bytesWritten = 0;
  readonly #opened = new Map<Connection, Opened>();
  readonly #silent = new SilentConnections<Opened>((opened) => this.#judge(opened, false));
  #handshaker: TlsHandshaker | undefined;

  constructor(acceptor: Acceptor, options: TcpOptions) {
    this.#acceptor = acceptor;
    this.#options = options;
  }

  /** Listens on an address; resolves to the port (0 asks for any). */
  async listen(host: string, port: number): Promise<number> {
    this.#handshaker ??= this.#options.handshaker?.((socket) => this.#isRefused(socket) || this.#open(socket, socket));
    const server = createServer(
      { ...HALF_OPEN, pauseOnConnect: this.#handshaker === undefined, noDelay: true },
      (socket) => this.#accept(socket),
    );
    await this.#start(server, { host, port, ipv6Only: true });
    return (server.address() as AddressInfo | null)?.port ?? port;
  }

  /** Listens on a Unix socket. Its clients get the `path` of a ClientSocket. */
  listenAt(path: string): Promise<void> {
    const server = createServer({ ...HALF_OPEN, pauseOnConnect: true }, (socket) => {
      if (!this.#isRefused(Object.assign(socket, { path })) && !socket.destroyed) this.#openPlain(socket);
    });
    return this.#start(server, { path });
  }

  #start(server: Server, where: ListenOptions): Promise<void> {
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ ...where, backlog: this.#options.backlog }, () => {
        server.off('error', reject);
        server.on('error', this.#options.failed).on('connection', () => this.#acceptor.acceptBursts.note());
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
  release(connection: Connection): Stream | undefined {
    const opened = this.#opened.get(connection);
    if (opened === undefined) return undefined;
    const { socket, data, end, close } = opened;
    socket.pause();
    (socket as EventEmitter).off('data', data).off('end', end).off('close', close);
    close();
    return socket;
  }

  /** Serves a socket that another server's listener has released. */
  adopt(socket: Stream): Connection {
    if (socket instanceof ThreadSocket) return this.#openOnThread(socket).connection;
    return ('encrypted' in socket ? this.#open(socket, socket as TLSSocket) : this.#openPlain(socket)).connection;
  }

  get ports(): readonly Server[] {
    return this.#servers;
  }

  /** Stops the listener from keeping the process alive. Open connections still do. */
  unref(): void {
    for (const server of this.#servers) server.unref();
  }

  /** Stops accepting connections. Existing ones stay open. */
  close(): void {
    for (const server of this.#servers) server.close();
    this.#servers.length = 0;
    this.dropHandshakes();
    for (const { socket, isAdmitted } of this.#opened.values()) if (!isAdmitted) socket.destroy();
  }

  dropHandshakes(): void {
    this.#handshaker?.close();
  }

  #accept(socket: Socket): void {
    const seconds = this.#options.keepAlive();
    if (seconds > 0) socket.setKeepAlive(true, seconds * 1000);
    if (this.#handshaker === undefined) this.#acceptPlain(socket);
    else this.#acceptTls(socket, this.#handshaker);
  }

  #acceptPlain(socket: Socket): void {
    if (this.#isRefused(socket) || socket.destroyed) return;
    const thread = this.#options.threads.choose(false);
    if (thread === undefined) this.#openPlain(socket);
    else this.#openOnThread(thread.adopt(socket, this.#readBytes));
  }

  #acceptTls(socket: Socket, handshaker: TlsHandshaker): void {
    const thread = this.#options.threads.choose(true);
    if (thread === undefined) {
      handshaker.admit(socket);
      return;
    }
    const run = (handshake: Handshake<ThreadSocket>): ThreadSocket => thread.adopt(socket, this.#readBytes, handshake);
    handshaker.admitWith(socket, run, (secure) => this.#isRefused(secure) || this.#openOnThread(secure));
  }

  #isRefused(socket: Stream): boolean {
    const reason = this.#options.refuse(socket, this.#options.needsGreeting?.() === true);
    if (reason === undefined) return false;
    this.#options.rejected.add(socket, this.#options.refusal(reason));
    return true;
  }

  /** Returns whether the connection is admitted. */
  #judge(opened: Opened, isNode: boolean): boolean {
    const { connection } = opened;
    const reason = this.#options.refuse(connection.socket, isNode);
    opened.isAdmitted = reason === undefined;
    if (reason === undefined) this.#options.opened(connection, isNode);
    else {
      connection.reply([Buffer.from(this.#options.refusal(reason))]);
      connection.endAfterReply();
    }
    return opened.isAdmitted;
  }

  /** The size of a new connection's reads. */
  get #readBytes(): number {
    return this.#acceptor.intake.readBytes(this.#opened.size, READ_BYTES);
  }

  #openPlain(accepted: Socket): Opened {
    const { input } = this.#acceptor;
    const usual = input.socketBuffer().subarray(0, this.#readBytes);
    let next: Uint8Array = usual;
    let isInArgument = false;
    let longReads = 0;
    const chooseNext = (connection: Connection, length: number): void => {
      // Memory is set aside only in proportion to what the client has sent.
      const sent = isInArgument ? length : usual.length;
      const expected = Math.min(sent * 4, this.#acceptor.intake.readBytes(this.#opened.size, LONG_READ_BYTES));
      const space = canReadShared() ? input.argumentSpace(connection, expected) : undefined;
      if (length < next.length || space === undefined) longReads = 0;
      else if (isInArgument && ++longReads % LONG_READS_MAX === 0) connection.yieldToOthers();
      if (space !== undefined) next = asReadBuffer(space);
      else next = isInArgument ? usual.subarray(0, HEAD_BYTES) : usual;
      isInArgument = space !== undefined;
    };
    const callback = (length: number): boolean => {
      if (!this.#admitsRead(opened, next, 0, length)) return true;
      if (isInArgument) input.readLong(opened.connection, next.subarray(), 0, length);
      else input.readSocket(opened.connection, length);
      if (length === usual.length || next !== usual) chooseNext(opened.connection, length);
      return true;
    };
    const socket = takeOver(accepted, { buffer: () => next, callback }) ?? accepted;
    const opened = this.#open(socket, new PlainSocket(socket));
    return opened;
  }

  #openOnThread(socket: ThreadSocket): Opened {
    const opened = this.#open(socket, socket);
    socket.onread = (records, at, length) => {
      if (this.#admitsRead(opened, records.bytes, at, length))
        this.#acceptor.input.read(opened.connection, records, at, length);
    };
    return opened;
  }

  /** Counts a read of `length` bytes from the offset `at`. Returns false if they are to be discarded. */
  #admitsRead(opened: Opened, bytes: Uint8Array, at: number, length: number): boolean {
    opened.isChecked ||= this.#check(opened, bytes.subarray(at, at + length));
    if (!opened.isChecked) return false;
    this.bytesRead += length;
    this.reads++;
    return true;
  }

  /** Judges a connection by its first bytes, which tell another node from a client, and TLS from plaintext. */
  #check(opened: Opened, bytes: Uint8Array): boolean {
    const isWelcome =
      opened.isAdmitted || (this.#silent.delete(opened) && this.#judge(opened, isNodeGreeting(bytes, bytes.length)));
    if (!isWelcome) return false;
    if (opened.connection.socket.encrypted === true || !beginsTls(bytes, bytes.length)) return true;
    this.#options.unwantedTls(opened.socket);
    opened.socket.destroy();
    return false;
  }

  /** Starts reading. A socket with `onread` needs no 'data' events. */
  #open(socket: Stream, client: ClientSocket): Opened {
    socket.allowHalfOpen = true;
    const connection = this.#acceptor.open(client, this.#options.flags());
    const address = socket.remoteAddress;
    const isAdmitted = this.#options.needsGreeting?.() !== true;
    if (isAdmitted) this.#options.opened(connection, false);
    const { input } = this.#acceptor;
    const data = (bytes: Buffer): void => {
      if (this.#admitsRead(opened, bytes, 0, bytes.length)) input.readLong(connection, bytes, 0, bytes.length);
    };
    const end = (): void => {
      input.scripts.runKept();
      // The kernel still sends what it has. Other runtimes have buffers of their own.
      if (RUNTIME === 'Node.js' && client instanceof PlainSocket && connection.isSettled) drop();
      else this.#options.ended(connection);
    };
    const close = (): void => {
      if (!this.#opened.has(connection)) return;
      this.count(connection);
      this.#opened.delete(connection);
      this.#acceptor.close(connection);
      if (opened.isAdmitted) this.#options.closed(connection, address);
      else this.#silent.delete(opened);
    };
    // 'close' comes only after the other sockets have been read, whose requests must find this client gone.
    const drop = (): void => {
      socket.destroy();
      if (!this.#opened.has(connection)) return;
      input.scripts.runKept();
      close();
    };
    const opened: Opened = { socket, connection, isAdmitted, isChecked: false, counted: 0, data, end, close };
    this.#opened.set(connection, opened);
    if (!isAdmitted) this.#silent.add(opened);
    (socket as EventEmitter).on('error', drop).on('data', data).on('end', end).on('close', close);
    if (connection.isWaiting && !connection.isWatched) socket.pause();
    else socket.resume();
    return opened;
  }
}
