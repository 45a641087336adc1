/** Options, queue limits and counters of the peer transport. */

import type { SecureContextOptions } from 'node:tls';
import type { PeerSecrets } from '../../rings/messages/peer-address.js';
import type { OwnHello } from './hello.js';

export interface PeersOptions {
  own: OwnHello;
  /** Some member of the group is a guest. */
  hasGuests?: boolean;
  /** Mutual TLS: both sides need a certificate from this CA. Replaceable at run time. Undefined: plain TCP. */
  tls?: SecureContextOptions;
  /** Replaceable at run time. */
  secrets?: PeerSecrets;
  /** 0 <= n < 1. */
  readonly random: () => number;
  /** The interval at which connections are checked. A connection is closed after six silent intervals. */
  readonly aliveMs?: number;
  /** Send queue limit per node. Data beyond it is dropped, and resent later. */
  readonly queueBytes?: number;
  /** Writes to the server log. */
  readonly log: (level: 'verbose' | 'notice' | 'warning', message: string, fields: Fields) => void;
}

type Fields = Readonly<Record<string, string | number>>;

export const ALIVE_MS = 500;
/** More than the core's maxInflightBytes plus a forwarded batch. */
export const QUEUE_BYTES = 32 * 1024 * 1024;
/** Extra queue space for small messages when data has filled the queue. */
export const RESERVE_BYTES = 1024 * 1024;

/** Totals since startup. */
export interface Counters {
  /** Connections closed because of invalid input. */
  malformed: number;
  /** Refused handshakes. */
  refused: number;
  /** Messages that were not sent: no connection, or a full queue. */
  dropped: number;
}
