/**
 * Runs the TLS handshakes of one port and passes on the sockets that are authorized. Settings can be replaced at any
 * time; established connections keep the old ones.
 */
import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { type FailureReason, reasonOf, type TlsFailures } from './failures.js';
import type { TlsSettings } from './settings.js';

export interface HandshakerOptions {
  readonly settings: TlsSettings;
  readonly failures: TlsFailures;
  /** The handshake timeout, counted from accepting the connection. */
  readonly handshakeMs: () => number;
  /** Whether the client limit is reached, given the handshakes in progress. */
  readonly isFull: (underWay: number) => boolean;
  readonly opened: (socket: TLSSocket) => void;
}

/** Node's link from a TLS socket to its raw socket. Matching by address fails once the peer has disconnected. */
interface WithParent {
  readonly _parent?: Socket;
}

/** A handshake in progress. */
interface Handshake {
  readonly address: string | undefined;
  readonly limit: NodeJS.Timeout;
  /** Its failure has already been reported. */
  isReported: boolean;
}

export class TlsHandshaker {
  readonly #options: HandshakerOptions;
  #server: Server;
  #authClients: TlsSettings['authClients'];
  /** Keyed by raw socket. */
  readonly #pending = new Map<Socket, Handshake>();
  /** Completed handshakes, and how many of them resumed a session. */
  handshakes = 0;
  resumed = 0;

  constructor(options: HandshakerOptions) {
    this.#options = options;
    this.#server = this.#serverFor(options.settings);
    this.#authClients = options.settings.authClients;
  }

  /** Sets the settings for future handshakes. */
  use(settings: TlsSettings): void {
    this.#server = this.#serverFor(settings);
    this.#authClients = settings.authClients;
  }

  /** This server never listens: `admit` passes connections to it. */
  #serverFor(settings: TlsSettings): Server {
    const server = createServer(settings.options, (socket) => this.#finished(socket));
    server.on('tlsClientError', (error, socket) => this.#failed(socket, error));
    return server;
  }

  /** Begins the handshake of a socket that nothing has been read from. */
  admit(raw: Socket): void {
    const { failures, handshakeMs, isFull } = this.#options;
    const { remoteAddress: address } = raw;
    if (isFull(this.#pending.size)) {
      failures.note('full', address);
      raw.destroy();
      return;
    }
    const limit = setTimeout(() => this.#timeOut(raw), handshakeMs());
    this.#pending.set(raw, { address, limit, isReported: false });
    // Treat a half-close during the handshake as a disconnect.
    raw.allowHalfOpen = false;
    raw.on('error', () => raw.destroy());
    raw.once('close', () => {
      const entry = this.#end(raw);
      if (entry !== undefined) this.#report(entry, 'gone');
    });
    this.#server.emit('connection', raw);
  }

  /** Stops tracking a handshake. Returns undefined if it was not in progress. */
  #end(raw: Socket | undefined): Handshake | undefined {
    const entry = raw === undefined ? undefined : this.#pending.get(raw);
    if (raw === undefined || entry === undefined) return undefined;
    clearTimeout(entry.limit);
    this.#pending.delete(raw);
    return entry;
  }

  #timeOut(raw: Socket): void {
    const entry = this.#pending.get(raw);
    if (entry !== undefined) this.#report(entry, 'timeout');
    raw.destroy();
  }

  #report(entry: Handshake, reason: FailureReason, detail?: string): void {
    if (entry.isReported) return;
    entry.isReported = true;
    this.#options.failures.note(reason, entry.address, detail);
  }

  /** Prefers OpenSSL's `reason`, which is shorter than the message. */
  #failed(socket: TLSSocket, error: Error & { readonly reason?: string }): void {
    const entry = this.#end((socket as WithParent)._parent);
    if (entry !== undefined) this.#report(entry, reasonOf(error), error.reason ?? error.message);
    socket.destroy();
  }

  #finished(socket: TLSSocket): void {
    const entry = this.#end((socket as WithParent)._parent);
    // The handshake has timed out or been closed in the meantime.
    if (entry === undefined || entry.isReported) {
      socket.destroy();
      return;
    }
    const problem = this.#problemWith(socket);
    if (problem !== undefined) {
      this.#report(entry, 'certificate', problem);
      socket.on('error', () => socket.destroy());
      socket.destroy();
      return;
    }
    this.handshakes++;
    if (socket.isSessionReused()) this.resumed++;
    this.#options.opened(socket);
  }

  /** Returns the reason to reject a missing or invalid client certificate, if any. */
  #problemWith(socket: TLSSocket): string | undefined {
    if (this.#authClients === 'no' || socket.authorized) return undefined;
    if (Object.keys(socket.getPeerCertificate()).length === 0) {
      return this.#authClients === 'optional' ? undefined : 'no certificate';
    }
    return String(socket.authorizationError);
  }

  /** Aborts all handshakes in progress. */
  close(): void {
    for (const raw of this.#pending.keys()) raw.destroy();
  }
}
