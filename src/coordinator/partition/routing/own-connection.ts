/**
 * Runs the commands of a split transaction or script on an in-process connection with its client's user. They are then
 * routed like any client's, also while their slots move.
 */
import type { Client } from '../../../acceptor/clients/client.js';
import { InProcessConnection } from '../../../acceptor/clients/in-process/connection.js';
import { Fifo } from '../../../base/fifo.js';
import { PROTOCOL_RESP2 } from '../../../engine/layout/batch.js';
import { Call, encodeRequests, type Received, type Words } from './call.js';
import { replyEnds } from './reply-ends.js';
import type { ForwardingParts } from './single-forwarder.js';

export class OwnConnection {
  readonly #server: ForwardingParts;
  readonly #connection: InProcessConnection;
  readonly #ends = replyEnds(PROTOCOL_RESP2);
  readonly #calls = new Fifo<Call>();

  constructor(server: ForwardingParts, { connection: { user }, isLocal }: Client, checksUser = true) {
    this.#server = server;
    this.#connection = new InProcessConnection(server, { received: this.#read, closed: this.#failAll }, true);
    Object.assign(this.#connection.client, { name: 'split', isInternal: true, isLocal });
    if (user !== undefined && checksUser) server.access.attach(this.#connection.client.connection, user);
  }

  get client(): Client {
    return this.#connection.client;
  }

  /** Sends the lists of requests in one pipeline, and resolves to the last reply of each. No other may be in flight. */
  async ask(lists: readonly (readonly Words[])[], database: number, protocol: number): Promise<Received[]> {
    const connection = this.#connection;
    const chunks = await this.#server.slices.run(encodeRequests(lists.flat()));
    const calls = lists.map(
      ({ length }) => new Call(connection.client.connection, [], { writes: true, count: length }),
    );
    for (const call of calls) this.#calls.push(call);
    // CLIENT KILL may have closed it, and its id may be another connection's by now.
    if (connection.isClosed) this.#failAll();
    else {
      for (const call of calls) call.tries++;
      connection.setDatabase(database);
      connection.setProtocol(protocol);
      for (const chunk of chunks) connection.write(chunk);
    }
    return Promise.all(calls.map(({ reply }) => reply));
  }

  readonly #read = (bytes: Buffer): void => {
    for (let at = 0; at < bytes.length;) {
      const call = this.#calls.first as Call;
      const end = this.#ends.next(bytes, at);
      if (end < 0) call.take(bytes.subarray(at));
      else call.answer(bytes, at, end);
      if (call.isDone) this.#calls.shift();
      at = end < 0 ? bytes.length : end;
    }
  };

  readonly #failAll = (): void => {
    while (this.#calls.size !== 0) this.#calls.shift()?.fail();
  };

  close(): void {
    this.#connection.destroy();
  }
}
