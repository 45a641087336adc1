/** Opens TCP or TLS connections to the server. */
import {
  connect as connectPlain,
  isIP,
  type Socket,
  type SocketConstructorOpts,
  type TcpSocketConnectOpts,
} from 'node:net';
import { checkServerIdentity, connect as connectSecure, createSecureContext, type SecureContext } from 'node:tls';

/** Server verification and client certificate. Certificates and keys are PEM text. */
export interface TlsSettings {
  /** Skip verification of the server's certificate. */
  readonly insecure: boolean;
  /** Trusted CA certificates; Node's defaults if undefined. */
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  /** Overrides the host name for SNI and certificate verification. */
  readonly name?: string;
}

export interface Address {
  readonly host: string;
  readonly port: number;
  /** The host name to check the certificate against, when `host` is an already resolved address. */
  readonly name?: string;
}

type DialOptions = Pick<SocketConstructorOpts & TcpSocketConnectOpts, 'noDelay' | 'onread'>;

export class Dialer {
  readonly #tls: TlsSettings | undefined;
  /** Shared by all connections, so that certificates are parsed once. */
  readonly #context: SecureContext | undefined;

  constructor(tls: TlsSettings | undefined) {
    this.#tls = tls;
    if (tls !== undefined) this.#context = createSecureContext({ ca: tls.ca, cert: tls.cert, key: tls.key });
  }

  get isSecure(): boolean {
    return this.#tls !== undefined;
  }

  /** The event that signals a writable socket. With TLS it follows the handshake. */
  get ready(): 'connect' | 'secureConnect' {
    return this.isSecure ? 'secureConnect' : 'connect';
  }

  dial({ host, port, name: known = host }: Address, options: DialOptions = {}): Socket {
    if (this.#tls === undefined) return connectPlain({ ...options, host, port });
    const { insecure, name = known } = this.#tls;
    return connectSecure({
      ...options,
      host,
      port,
      secureContext: this.#context,
      rejectUnauthorized: !insecure,
      // SNI must not be an IP address (RFC 6066), but the certificate may still be issued for one.
      servername: isIP(name) === 0 ? name : '',
      checkServerIdentity: (_, cert) => checkServerIdentity(name, cert),
    });
  }

  /** Like `dial`, but destroys the socket when `signal` aborts. */
  dialUntil(signal: AbortSignal, address: Address): Socket {
    const socket = this.dial(address);
    const abort = (): void => void socket.destroy(signal.reason as Error);
    if (signal.aborted) abort();
    // Node's own `signal` option never removes its listener.
    signal.addEventListener('abort', abort);
    return socket.on('close', () => signal.removeEventListener('abort', abort));
  }
}
