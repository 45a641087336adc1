/**
 * Tells another node's connection from a client's by its first bytes (partition/links/dial.ts), so that neither `maxclients`
 * nor CLIENT PAUSE keeps it out. This proves nothing: it must still log in, and soon (clients/clients.ts).
 */
import { toLatin1 } from '../../base/system/bytes.js';
import { NODE_USER } from '../../config/cluster-secret.js';

const GREETING = new RegExp(`\r\n(${NODE_USER}|GROUP\r\n\\$\\d\r\n(LINK|ENTER))\r\n`);
const GREETING_BYTES = 2048;
/** A node speaks at once. A client that is silent for this long, or while so many others connect, gets its refusal. */
const SILENT_MS = 500;
export const SILENT_MAX = 32;

export function isNodeGreeting(bytes: Uint8Array, length: number): boolean {
  return GREETING.test(toLatin1(bytes.subarray(0, Math.min(length, GREETING_BYTES))));
}

/** The connections beyond `maxclients` that have sent nothing yet. */
export class SilentConnections<Connection> {
  readonly #refuse: (connection: Connection) => void;
  readonly #timers = new Map<Connection, NodeJS.Timeout>();

  constructor(refuse: (connection: Connection) => void) {
    this.#refuse = refuse;
  }

  add(connection: Connection): void {
    this.#timers.set(connection, setTimeout(() => this.#expire(connection), SILENT_MS).unref());
    if (this.#timers.size > SILENT_MAX) this.#expire(this.#timers.keys().next().value as Connection);
  }

  #expire(connection: Connection): void {
    if (this.delete(connection)) this.#refuse(connection);
  }

  delete(connection: Connection): boolean {
    clearTimeout(this.#timers.get(connection));
    return this.#timers.delete(connection);
  }
}
