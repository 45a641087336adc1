/**
 * Ends the connections of clients that pipeline requests and take no response. Only one response waits for a client, so one
 * that writes all its requests before it reads would otherwise wait for ever.
 */
import { exceedsOutputLimit, type UnreadWatch } from '../acceptor/connection/output-limit.js';
import type { Environment } from '../acceptor/environment.js';

/** A connection with a response that is not sent, and further requests behind it. */
export interface Backed {
  readonly socket: { readonly remoteAddress?: string | undefined; destroy(): void };
  /** The bytes that the client has taken so far. */
  readonly taken: number;
}

export class StalledPipelines {
  readonly #server: Pick<Environment, 'config' | 'log' | 'elapsed'>;
  #stalls = new Map<Backed['socket'], UnreadWatch>();

  constructor(server: Pick<Environment, 'config' | 'log' | 'elapsed'>) {
    this.#server = server;
  }

  /** Called periodically with all such connections. */
  review(connections: Iterable<Backed>): void {
    const { config, log, elapsed } = this.#server;
    const limit = config.current.clientOutputBufferLimit.normal;
    const before = this.#stalls;
    this.#stalls = new Map();
    for (const { socket, taken } of connections) {
      const watch = before.get(socket) ?? { taken, stalledSince: 0, aboveSince: 0 };
      // Only the limit's time applies: the size of one response is bounded elsewhere.
      const unread = { pending: 1, buffered: 0, taken };
      if (!exceedsOutputLimit(watch, unread, limit, elapsed())) this.#stalls.set(socket, watch);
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
