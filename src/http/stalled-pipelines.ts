/**
 * Ends the connections of clients that pipeline requests and take no response. Only one response waits for a client, so one
 * that writes all its requests before it reads would otherwise wait for ever.
 */
import type { Environment } from '../acceptor/environment.js';

/** A connection with a response that is not sent, and further requests behind it. */
export interface Backed {
  readonly socket: { readonly remoteAddress?: string | undefined; destroy(): void };
  /** The bytes that the client has taken so far. */
  readonly taken: number;
}

export class StalledPipelines {
  readonly #server: Pick<Environment, 'config' | 'log' | 'elapsed'>;
  #stalls = new Map<Backed['socket'], { readonly taken: number; readonly since: number }>();

  constructor(server: Pick<Environment, 'config' | 'log' | 'elapsed'>) {
    this.#server = server;
  }

  /** Called periodically with all such connections. */
  review(connections: Iterable<Backed>): void {
    const { config, log, elapsed } = this.#server;
    const limitMs = config.current.clientOutputBufferLimit.normal.softSeconds * 1000 || Number.POSITIVE_INFINITY;
    const before = this.#stalls;
    this.#stalls = new Map();
    for (const { socket, taken } of connections) {
      const stall = before.get(socket);
      const since = stall?.taken === taken ? stall.since : elapsed();
      if (elapsed() - since <= limitMs) this.#stalls.set(socket, { taken, since });
      else {
        log.warningOnce('closing an HTTP client that pipelines requests and does not read', {
          address: socket.remoteAddress ?? '',
          action: 'let it read its responses while it sends',
        });
        socket.destroy();
      }
    }
  }
}
