/**
 * Runs the commands of a split transaction or script on an in-process connection with its client's user. They are then
 * routed like any client's, also while their slots move.
 */
import type { Client } from '../../../acceptor/clients/client.js';
import { InProcessConnection } from '../../../acceptor/clients/in-process/connection.js';
import { PROTOCOL_RESP2 } from '../../../engine/layout/batch.js';
import { encodeRequests, Pipeline, type Received, type Words } from './call.js';
import { replyEnds } from './reply-ends.js';
import type { ForwardingParts } from './single-forwarder.js';

export class OwnConnection {
  readonly #server: ForwardingParts;
  readonly #connection: InProcessConnection;
  readonly #ends = replyEnds(PROTOCOL_RESP2);
  #pipeline: Pipeline | undefined;

  constructor(server: ForwardingParts, { connection: { user }, isLocal }: Client, checksUser = true) {
    this.#server = server;
    const closed = (): void => this.#pipeline?.fail();
    this.#connection = new InProcessConnection(server, { received: this.#read, closed }, true);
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
    const pipeline = new Pipeline(connection.client.connection, chunks, lists, true);
    this.#pipeline = pipeline;
    // CLIENT KILL may have closed it, and its id may be another connection's by now.
    if (connection.isClosed) pipeline.fail();
    else {
      pipeline.tries++;
      connection.setDatabase(database);
      connection.setProtocol(protocol);
      for (const chunk of chunks) connection.write(chunk);
    }
    return pipeline.replies;
  }

  readonly #read = (bytes: Buffer): void => {
    for (let at = 0; at < bytes.length;) {
      const pipeline = this.#pipeline as Pipeline;
      const end = this.#ends.next(bytes, at);
      if (end < 0) pipeline.take(bytes.subarray(at));
      else pipeline.answer(bytes, at, end);
      at = end < 0 ? bytes.length : end;
      if (pipeline.isDone) this.#pipeline = undefined;
    }
  };

  close(): void {
    this.#connection.destroy();
  }
}
