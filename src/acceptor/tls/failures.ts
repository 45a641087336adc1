/** Counts failed TLS handshakes by reason, and writes rate-limited lines to the server log. */
import type { Logger } from '../../base/logger/index.js';

/** The server log text for each reason. */
const REASONS = {
  plain: 'it does not speak TLS',
  gone: 'it left during the handshake',
  timeout: 'it did not finish its handshake in time',
  version: 'it has no version of TLS or no cipher in common with the server',
  refused: "it does not accept the server's certificate",
  certificate: 'its certificate is missing or not good',
  full: 'too many clients',
  other: 'its handshake failed',
  /** TLS on a plaintext port. */
  unwanted: 'it speaks TLS, on a port without TLS',
} as const;
export type FailureReason = keyof typeof REASONS;
export const FAILURE_REASONS = Object.keys(REASONS) as readonly FailureReason[];

/** What the operator can do. A client that leaves needs nothing. */
const ACTIONS: Readonly<Partial<Record<FailureReason, string>>> = {
  plain: 'turn on TLS in the client (rediss://, --tls)',
  timeout: 'if this repeats, check the network, or raise tls-handshake-timeout',
  version: "compare the client's settings with tls-protocols and tls-ciphers",
  refused: "give the client the server's CA, and a host name that the certificate has",
  certificate: 'give the client a certificate of a CA in tls-ca-cert-file, or set tls-auth-clients no',
  full: 'raise maxclients, or close idle clients',
  other: "if this repeats, check the client's TLS settings",
  unwanted: 'point the client at a TLS port, or turn its TLS off',
};

/** Minimum interval between log lines with the same reason. */
const QUIET_MS = 10_000;

interface State {
  count: number;
  /** Failures since the last line. */
  suppressed: number;
  loggedAt: number;
}

export class TlsFailures {
  readonly #log: Logger;
  readonly #now: () => number;
  readonly #states = new Map<FailureReason, State>();

  constructor(log: Logger, now: () => number) {
    this.#log = log;
    this.#now = now;
  }

  count(reason: FailureReason): number {
    return this.#states.get(reason)?.count ?? 0;
  }

  get total(): number {
    return FAILURE_REASONS.reduce((sum, reason) => sum + this.count(reason), 0);
  }

  /** `detail` is the message from OpenSSL or the operating system. */
  note(reason: FailureReason, address: string | undefined, detail?: string): void {
    const now = this.#now();
    const state = this.#states.getOrInsertComputed(reason, () => ({
      count: 0,
      suppressed: 0,
      loggedAt: Number.NEGATIVE_INFINITY,
    }));
    state.count++;
    if (now - state.loggedAt < QUIET_MS) {
      state.suppressed++;
      return;
    }
    const fields = {
      address: address ?? '?',
      ...(detail === undefined ? {} : { detail }),
      ...(state.suppressed === 0 ? {} : { 'more like this': state.suppressed }),
      ...(reason in ACTIONS ? { action: ACTIONS[reason] } : {}),
    };
    // Health checks connect and disconnect often.
    const level = reason === 'gone' ? 'verbose' : 'warning';
    this.#log[level](`a client was turned away: ${REASONS[reason]}`, fields);
    state.suppressed = 0;
    state.loggedAt = now;
  }
}

/** The reason behind an error of node:tls. */
export function reasonOf({ code = '', message }: NodeJS.ErrnoException): FailureReason {
  if (code === 'ECONNRESET' || code === 'EPIPE') return 'gone';
  if (code === 'ERR_TLS_HANDSHAKE_TIMEOUT') return 'timeout';
  const text = `${code} ${message}`.toUpperCase().replaceAll(' ', '_');
  // Alerts come from the client.
  if (/ALERT_(UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE|UNSUPPORTED_CERTIFICATE|NO_CERTIFICATE)/.test(text))
    return 'refused';
  if (
    /UNSUPPORTED_PROTOCOL|NO_SHARED_CIPHER|NO_SUITABLE|VERSION_TOO_LOW|ALERT_(PROTOCOL_VERSION|HANDSHAKE)/.test(text)
  ) {
    return 'version';
  }
  if (/WRONG_VERSION_NUMBER|HTTP_REQUEST|HTTPS_PROXY_REQUEST|UNKNOWN_PROTOCOL|PACKET_LENGTH_TOO_LONG/.test(text)) {
    return 'plain';
  }
  return 'other';
}
