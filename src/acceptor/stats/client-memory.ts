/**
 * What clients' requests and replies take of the server's memory. Of many clients that is what was seen when they were last
 * looked at, some tenths of a second ago: nobody waits while they are counted.
 */

import type { Client } from '../clients/client.js';
import type { Clients } from '../clients/clients.js';
import { atOnce, type Steps } from '../scheduling/slices.js';
import type { Acceptor } from '../turn/acceptor.js';

/** So many are looked at whenever somebody asks. */
export const FEW = 200;

/** What of the server's memory is a client's, in bytes. */
export interface ClientBytes {
  /** Received, not framed. */
  readonly input: number;
  /** Of the request that has come in part. */
  readonly request: number;
  /** Replies that it has not taken; those that wait in a shard's memory are not counted. */
  readonly output: number;
}

export function memoryOf(acceptor: Acceptor, { connection }: Client): ClientBytes {
  return {
    input: acceptor.unframed(connection),
    request: acceptor.records.partial(connection),
    output: connection.output.buffered,
  };
}

export class ClientMemory {
  readonly #clients: Clients;
  readonly #acceptor: Acceptor;
  #last = { total: 0, mostInput: 0, mostOutput: 0 };

  constructor(clients: Clients, acceptor: Acceptor) {
    this.#clients = clients;
    this.#acceptor = acceptor;
  }

  *look(): Steps<void> {
    const seen = { total: 0, mostInput: 0, mostOutput: 0 };
    for (const client of this.#clients) {
      const { input, request, output } = memoryOf(this.#acceptor, client);
      seen.total += input + request + output;
      seen.mostInput = Math.max(seen.mostInput, input + request);
      seen.mostOutput = Math.max(seen.mostOutput, output);
      yield;
    }
    this.#last = seen;
  }

  /** Bytes of all clients together, and the most that one of them takes. */
  get current(): { readonly total: number; readonly mostInput: number; readonly mostOutput: number } {
    if (this.#clients.size <= FEW) atOnce(this.look());
    return this.#last;
  }
}
