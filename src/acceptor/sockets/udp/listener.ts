/** memcached over UDP. A request is one datagram; a reply may be several. Next: turn/input.ts. */

import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { CONN_AUTHENTICATED, CONN_MEMCACHED, CONN_UNDECIDED } from '../../../engine/layout/connection.js';
import { isLoopback } from '../../../rings/messages/client-address.js';
import type { Connection } from '../../connection/connection.js';
import type { Acceptor } from '../../turn/acceptor.js';
import { READ_BYTES } from '../../turn/input.js';
import { datagramsOf, HEADER_BYTES, readHeader, sizeOfReply } from './datagram.js';
import type { UdpGuard } from './guard.js';
import { type Requester, UdpSession } from './session.js';

export interface UdpOptions {
  readonly acceptor: Acceptor;
  readonly guard: UdpGuard;
  /** Whether to refuse all datagrams, for example because a password is required and UDP cannot authenticate. */
  readonly isClosed: () => boolean;
  /** Called for each new pooled connection, to assign its user. */
  readonly opened: (connection: Connection) => void;
  /** Whether only this machine is served. */
  readonly isProtected: () => boolean;
}

/** Maximum number of datagrams in flight. */
const SESSIONS_MAX = 1024;
const FLAGS = CONN_AUTHENTICATED | CONN_MEMCACHED | CONN_UNDECIDED;
/** Socket buffer size, large enough to absorb bursts. */
const BUFFER_BYTES = 1024 * 1024;

const SEVERAL = Buffer.from('SERVER_ERROR multi-packet request not supported\r\n');
const TOO_LONG = Buffer.from('SERVER_ERROR too long\r\n');

export class UdpListener {
  readonly #options: UdpOptions;
  readonly #sockets: Socket[] = [];
  readonly #free: UdpSession[] = [];
  readonly #busy = new Map<UdpSession, Socket>();
  readonly counts: UdpCounts = { received: 0, malformed: 0, refused: 0, shortened: 0, dropped: 0 };
  bytesRead = 0;
  bytesWritten = 0;

  constructor(options: UdpOptions) {
    this.#options = options;
  }

  /** Listens on an address; resolves to the port (0 asks for any). */
  listen(host: string, port: number): Promise<number> {
    const isV6 = host.includes(':');
    const socket = createSocket({
      type: isV6 ? 'udp6' : 'udp4',
      ipv6Only: isV6,
      // Sender addresses are numeric, so skip the DNS lookup.
      lookup: (address, _options, callback) => callback(null, address, isV6 ? 6 : 4),
    });
    socket.on('message', (datagram, sender) => this.#receive(socket, datagram, sender));
    return new Promise((resolve, reject) => {
      socket.once('error', reject);
      socket.bind({ port, address: host, exclusive: true }, () => {
        socket.off('error', reject);
        // Treat a failed send as packet loss.
        socket.on('error', () => {});
        enlarge(socket);
        this.#sockets.push(socket);
        resolve(socket.address().port);
      });
    });
  }

  unref(): void {
    for (const socket of this.#sockets) socket.unref();
  }

  close(): void {
    for (const socket of this.#sockets) socket.close();
    this.#sockets.length = 0;
    for (const session of [...this.#busy.keys(), ...this.#free]) this.#discard(session);
    this.#busy.clear();
    this.#free.length = 0;
  }

  /** Whether datagrams are being answered. */
  get isBusy(): boolean {
    return [...this.#busy.keys()].some((session) => !session.isDone);
  }

  #receive(socket: Socket, datagram: Buffer, { address, port }: RemoteInfo): void {
    const { guard, isClosed, isProtected } = this.#options;
    this.counts.received++;
    this.bytesRead += datagram.length;
    const header = readHeader(datagram);
    if (header === undefined || datagram.length - HEADER_BYTES > READ_BYTES) {
      this.counts.malformed++;
      return;
    }
    const verified = guard.isVerified(address);
    if (isClosed() || (isProtected() && !isLoopback(address)) || (!verified && !guard.admits(address))) {
      this.counts.refused++;
      return;
    }
    const maxBytes = verified ? Number.POSITIVE_INFINITY : guard.maxReplyBytes(datagram.length);
    const requester: Requester = { address, port, id: header.id, maxBytes };
    if (!header.isWhole) {
      this.counts.malformed++;
      this.#sendError(socket, requester, SEVERAL);
      return;
    }
    const session = this.#takeSession();
    if (session === undefined) {
      this.counts.dropped++;
      return;
    }
    this.#busy.set(session, socket);
    this.#submit(session, requester, datagram);
  }

  #submit(session: UdpSession, requester: Requester, datagram: Buffer): void {
    const { acceptor } = this.#options;
    const connection = session.connection as Connection;
    session.requester = requester;
    acceptor.records.setFlag(connection, CONN_UNDECIDED, true);
    this.#options.acceptor.input.readBuffer.set(datagram.subarray(HEADER_BYTES));
    acceptor.input.received(connection, datagram.length - HEADER_BYTES);
    // A quiet request writes nothing.
    session.checkDone();
  }

  /** Returns an idle pseudo-socket, or undefined if too many are busy. */
  #takeSession(): UdpSession | undefined {
    if (this.#free.length === 0) for (const session of this.#busy.keys()) if (session.isDone) this.#finish(session);
    const free = this.#free.pop();
    if (free !== undefined) return free;
    if (this.#busy.size >= SESSIONS_MAX) return undefined;
    const session = new UdpSession((done) => this.#finish(done));
    session.connection = this.#options.acceptor.open(session, FLAGS);
    this.#options.opened(session.connection);
    return session;
  }

  #finish(session: UdpSession): void {
    const socket = this.#busy.get(session);
    if (socket === undefined) return;
    this.#busy.delete(session);
    const { requester } = session;
    session.requester = undefined;
    const reply = session.take();
    if (session.isOverfull) this.#tooLong(socket, requester as Requester);
    else if (reply !== undefined) this.#send(socket, requester as Requester, reply);
    session.isOverfull = false;
    if (this.#options.acceptor.records.isAmidRequest(session.connection as Connection)) {
      // The rest will never come.
      this.counts.malformed++;
      session.isEnded = true;
    }
    if (session.isEnded) this.#discard(session);
    else this.#free.push(session);
  }

  #discard(session: UdpSession): void {
    this.#options.acceptor.close(session.connection as Connection);
  }

  #send(socket: Socket, requester: Requester, reply: Buffer): void {
    if (sizeOfReply(reply.length - HEADER_BYTES) > requester.maxBytes) {
      this.#tooLong(socket, requester);
      return;
    }
    for (const datagram of datagramsOf(requester.id, reply)) {
      this.bytesWritten += datagram.length;
      socket.send(datagram, requester.port, requester.address);
    }
  }

  #tooLong(socket: Socket, requester: Requester): void {
    this.counts.shortened++;
    this.#sendError(socket, requester, TOO_LONG);
  }

  /** The reply size limit also applies to errors. */
  #sendError(socket: Socket, requester: Requester, text: Buffer): void {
    if (sizeOfReply(text.length) > requester.maxBytes) return;
    this.#send(socket, requester, Buffer.concat([Buffer.alloc(HEADER_BYTES), text]));
  }
}

function enlarge(socket: Socket): void {
  try {
    socket.setRecvBufferSize(BUFFER_BYTES);
    socket.setSendBufferSize(BUFFER_BYTES);
  } catch {
    // Keep the system's default size.
  }
}

/** Datagram counts by outcome. */
export interface UdpCounts {
  received: number;
  /** Not a memcached datagram, or only part of a request. */
  malformed: number;
  /** The source address is not allowed or exceeded its rate limit. */
  refused: number;
  /** The reply was too long, so an error or nothing was sent instead. */
  shortened: number;
  /** Too many requests were in flight. */
  dropped: number;
}
