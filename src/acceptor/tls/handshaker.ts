/**
 * Limits and counts the TLS handshakes of one port, and passes on the sockets that are authorized. Settings can be
 * replaced at any time; established connections keep the old ones.
 */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { TlsFailures } from './failures.js';
import { type Handshake, Handshakes } from './handshakes.js';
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

interface Abortable {
  destroy(): unknown;
}

export class TlsHandshaker {
  readonly #options: HandshakerOptions;
  readonly #local = new Handshakes();
  #settings: TlsSettings;
  readonly #pending = new Set<Abortable>();
  /** Completed handshakes, and how many of them resumed a session. */
  handshakes = 0;
  resumed = 0;

  constructor(options: HandshakerOptions) {
    this.#options = options;
    this.#settings = options.settings;
  }

  /** Sets the settings for future handshakes. */
  use(settings: TlsSettings): void {
    this.#settings = settings;
  }

  /** Begins the handshake of a socket that nothing has been read from. */
  admit(raw: Socket): void {
    const run = (handshake: Handshake<TLSSocket>): Socket => {
      this.#local.run(handshake);
      return raw;
    };
    this.admitWith(raw, run, this.#options.opened);
  }

  /** Like `admit`, but `run` performs the handshake, which must not end before it returns. */
  admitWith<Secure>(
    raw: Socket,
    run: (handshake: Handshake<Secure>) => Abortable,
    opened: (socket: Secure) => void,
  ): void {
    const { failures, handshakeMs, isFull } = this.#options;
    const { remoteAddress: address } = raw;
    if (isFull(this.#pending.size)) {
      failures.note('full', address);
      raw.destroy();
      return;
    }
    const done: Handshake<Secure>['done'] = (result) => {
      this.#pending.delete(pending);
      if ('reason' in result) {
        failures.note(result.reason, address, result.detail);
        return;
      }
      this.handshakes++;
      if (result.isResumed) this.resumed++;
      opened(result.socket);
    };
    const pending = run({ raw, settings: this.#settings, limitMs: handshakeMs(), done });
    this.#pending.add(pending);
  }

  /** Aborts all handshakes in progress. */
  close(): void {
    for (const socket of this.#pending) socket.destroy();
  }
}
