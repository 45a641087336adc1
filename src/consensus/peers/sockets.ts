/** Peer sockets: plain TCP, or mutual TLS with certificates from one CA. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import {
  createServer as createTlsServer,
  type SecureContextOptions,
  type Server as TlsServer,
  connect as tlsConnect,
} from 'node:tls';
import type { Address } from '../../rings/messages/peer-address.js';

const HANDSHAKE_MS = 5000;

export function dial({ host, port }: Address, tls: SecureContextOptions | undefined, connected: () => void): Socket {
  if (tls === undefined) return connect({ host, port }, connected);
  // The certificate proves that the peer belongs to the cluster. The hello says which node it is.
  return tlsConnect({ ...tls, host, port, rejectUnauthorized: true, checkServerIdentity: () => undefined }, connected);
}

export function serve(tls: SecureContextOptions | undefined, accepted: (socket: Socket) => void): Server | TlsServer {
  if (tls === undefined) return createServer(accepted);
  const options = { ...tls, requestCert: true, rejectUnauthorized: true, handshakeTimeout: HANDSHAKE_MS };
  return createTlsServer(options, accepted);
}

/** Affects only future connections. */
export function replaceCertificates(server: Server | TlsServer, tls: SecureContextOptions): void {
  if ('setSecureContext' in server) server.setSecureContext(tls);
}
