/** Runs the server's side of TLS handshakes, on the acceptor or on an I/O thread, and checks client certificates. */

import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { rawSocketOf } from '../../base/socket/handle.js';
import { type FailureReason, reasonOf } from './failures.js';
import type { TlsSettings } from './settings.js';

export interface HandshakeFailure {
  readonly reason: FailureReason;
  /** The message from OpenSSL or the operating system. */
  readonly detail?: string;
}

export type HandshakeResult<Secure> = { readonly socket: Secure; readonly isResumed: boolean } | HandshakeFailure;

export interface Handshake<Secure> {
  /** A socket that nothing has been read from. */
  readonly raw: Socket;
  readonly settings: TlsSettings;
  readonly limitMs: number;
  /** Called once. After a failure the socket is closed. */
  readonly done: (result: HandshakeResult<Secure>) => void;
}

export class Handshakes {
  /** These servers never listen: `run` passes connections to them. */
  readonly #servers = new WeakMap<TlsSettings, Server>();
  /** What to call at the end of each handshake in progress, by raw socket. */
  readonly #pending = new Map<Socket | undefined, Handshake<TLSSocket>['done']>();

  run({ raw, settings, limitMs, done }: Handshake<TLSSocket>): void {
    const limit = setTimeout(() => {
      this.#end(raw, { reason: 'timeout' });
      raw.destroy();
    }, limitMs);
    this.#pending.set(raw, (result) => {
      clearTimeout(limit);
      done(result);
    });
    // Treat a half-close during the handshake as a disconnect.
    raw.allowHalfOpen = false;
    raw.on('error', () => raw.destroy());
    raw.once('close', () => this.#end(raw, { reason: 'gone' }));
    this.#serverFor(settings).emit('connection', raw);
  }

  #serverFor(settings: TlsSettings): Server {
    const known = this.#servers.get(settings);
    if (known !== undefined) return known;
    const server = createServer(settings.options, (socket) => this.#finished(socket, settings));
    // OpenSSL's `reason` is shorter than the message.
    server.on('tlsClientError', (error: Error & { readonly reason?: string }, socket) =>
      this.#fail(socket, { reason: reasonOf(error), detail: error.reason ?? error.message }),
    );
    this.#servers.set(settings, server);
    return server;
  }

  /** Returns false if the handshake has ended before. */
  #end(raw: Socket | undefined, result: HandshakeResult<TLSSocket>): boolean {
    const done = this.#pending.get(raw);
    this.#pending.delete(raw);
    done?.(result);
    return done !== undefined;
  }

  #fail(socket: TLSSocket, failure: HandshakeFailure): void {
    this.#end(rawSocketOf(socket), failure);
    socket.on('error', () => socket.destroy());
    socket.destroy();
  }

  #finished(socket: TLSSocket, { authClients }: TlsSettings): void {
    const problem = problemWith(socket, authClients);
    if (problem !== undefined) this.#fail(socket, { reason: 'certificate', detail: problem });
    else if (!this.#end(rawSocketOf(socket), { socket, isResumed: socket.isSessionReused() })) socket.destroy();
  }
}

/** Returns the reason to reject a missing or invalid client certificate, if any. */
function problemWith(socket: TLSSocket, authClients: TlsSettings['authClients']): string | undefined {
  if (authClients === 'no' || socket.authorized) return undefined;
  if (Object.keys(socket.getPeerCertificate()).length === 0) {
    return authClients === 'optional' ? undefined : 'no certificate';
  }
  return String(socket.authorizationError);
}
