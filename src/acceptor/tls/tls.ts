/** TLS state shared by all protocols: the current settings, each port's handshaker, and statistics. */
import type { TLSSocket } from 'node:tls';
import type { Logger } from '../../base/logger/index.js';
import { timerMs } from '../../base/timer.js';
import type { LiveConfig, OptionName } from '../../config/index.js';
import { TlsFailures } from './failures.js';
import { TlsHandshaker } from './handshaker.js';
import { readTlsSettings, type TlsSettings } from './settings.js';

/** Changing one of these options reloads the settings. */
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
  readonly toWallClock: (at: number) => number;
}

export class Tls {
  readonly #parts: TlsOptions;
  #settings: TlsSettings | undefined;
  readonly #handshakers: TlsHandshaker[] = [];
  readonly failures: TlsFailures;

  constructor(parts: TlsOptions) {
    this.#parts = parts;
    this.failures = new TlsFailures(parts.log, parts.now);
  }

  /** Creates a port's handshaker, which the caller must close. Throws if the configuration is invalid. */
  handshaker(isFull: (underWay: number) => boolean, opened: (socket: TLSSocket) => void): TlsHandshaker {
    const { config } = this.#parts;
    this.#settings ??= this.#begin();
    const handshaker = new TlsHandshaker({
      settings: this.#settings,
      failures: this.failures,
      handshakeMs: () => timerMs(config.current.tlsHandshakeTimeout),
      isFull,
      opened,
    });
    this.#handshakers.push(handshaker);
    return handshaker;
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
    const { config, log, now, toWallClock } = this.#parts;
    const settings = readTlsSettings(config.current);
    if (settings.expires < toWallClock(now())) {
      log.warning(`the server's certificate has expired: ${config.current.tlsCertFile}`, {
        action: 'replace it, then send SIGHUP',
      });
    }
    return settings;
  }

  #use(settings: TlsSettings): void {
    this.#settings = settings;
    for (const handshaker of this.#handshakers) handshaker.use(settings);
  }

  /** Reloads the files. If they are invalid, throws and keeps the old settings. */
  reload(): void {
    if (this.#settings !== undefined) this.#use(this.#read());
  }

  /** Whether any port uses TLS. */
  get isOn(): boolean {
    return this.#settings !== undefined;
  }

  /** The certificate's expiry in Unix milliseconds, or 0 without a certificate. */
  get expires(): number {
    return this.#settings?.expires ?? 0;
  }

  /** Completed handshakes, including resumed sessions. */
  get handshakes(): number {
    return this.#handshakers.reduce((sum, handshaker) => sum + handshaker.handshakes, 0);
  }

  get resumed(): number {
    return this.#handshakers.reduce((sum, handshaker) => sum + handshaker.resumed, 0);
  }
}
