/** TLS of all protocols: what the settings are now, the doors that use them, and what has come of it. */
import type { TLSSocket } from 'node:tls';
import { timerMs } from '../../base/timer.js';
import type { LiveConfig, OptionName } from '../../config/index.js';
import type { Logger } from '../../logger/index.js';
import { TlsDoor } from './door.js';
import { TlsFailures } from './failures.js';
import { readTlsSettings, type TlsSettings } from './settings.js';

/** Options that the settings are made of. */
export const TLS_OPTIONS = [
  'tls-cert-file',
  'tls-key-file',
  'tls-key-file-pass',
  'tls-ca-cert-file',
  'tls-ca-cert-dir',
  'tls-auth-clients',
  'tls-dh-params-file',
  'tls-protocols',
  'tls-ciphers',
  'tls-ciphersuites',
  'tls-prefer-server-ciphers',
  'tls-session-caching',
  'tls-session-cache-timeout',
] as const satisfies readonly OptionName[];

export interface TlsOptions {
  readonly config: LiveConfig;
  readonly log: Logger;
  readonly now: () => number;
  readonly shown: (at: number) => number;
}

export class Tls {
  readonly #parts: TlsOptions;
  #settings: TlsSettings | undefined;
  readonly #doors: TlsDoor[] = [];
  readonly failures: TlsFailures;

  constructor(parts: TlsOptions) {
    this.#parts = parts;
    this.failures = new TlsFailures(parts.log, parts.now);
  }

  /** A door for one port; throws when the options can't be served with. Whoever uses it closes it. */
  door(isFull: (underWay: number) => boolean, opened: (socket: TLSSocket) => void): TlsDoor {
    const { config } = this.#parts;
    this.#settings ??= this.#begin();
    const door = new TlsDoor({
      settings: this.#settings,
      failures: this.failures,
      handshakeMs: () => timerMs(config.current.tlsHandshakeTimeout),
      isFull,
      opened,
    });
    this.#doors.push(door);
    return door;
  }

  #begin(): TlsSettings {
    const { config } = this.#parts;
    const settings = this.#read();
    for (const name of TLS_OPTIONS) {
      config.on(name, () => {
        try {
          this.#use(this.#read());
        } catch (error) {
          throw new Error(`Unable to update TLS configuration: ${(error as Error).message}`, { cause: error });
        }
      });
    }
    return settings;
  }

  #read(): TlsSettings {
    const { config, log, now, shown } = this.#parts;
    const settings = readTlsSettings(config.current);
    if (settings.expires < shown(now())) {
      log.warning(`the server's certificate has expired: ${config.current.tlsCertFile}`);
    }
    return settings;
  }

  #use(settings: TlsSettings): void {
    this.#settings = settings;
    for (const door of this.#doors) door.use(settings);
  }

  /** Reads the files again. Throws when they can't be served with: then all stays as it is. */
  reload(): void {
    if (this.#settings !== undefined) this.#use(this.#read());
  }

  /** Whether any port has it. */
  get isOn(): boolean {
    return this.#settings !== undefined;
  }

  /** Until when the certificate is valid, in milliseconds since 1970; 0 without one. */
  get expires(): number {
    return this.#settings?.expires ?? 0;
  }

  /** Handshakes that were finished, and those of them that took up an older session. */
  get handshakes(): number {
    return this.#doors.reduce((sum, door) => sum + door.handshakes, 0);
  }

  get resumed(): number {
    return this.#doors.reduce((sum, door) => sum + door.resumed, 0);
  }
}
