/** Answers the acceptor commands that scripts call. A script cannot wait, so their handlers run without a pause. */

import type { Client } from '../../../acceptor/clients/client.js';
import { type Answer, type Handler, type Handlers, NO_REPLY, Pieces } from '../../../acceptor/clients/handler.js';
import { encodeReply } from '../../../acceptor/connection/resp.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { PubSubParts } from '../../../acceptor/pubsub/parts.js';
import type { Counts } from '../../../acceptor/pubsub/registry.js';
import { atOnce } from '../../../acceptor/scheduling/slices.js';
import { takeBytes } from '../../../acceptor/shards/reference.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { integerOf, timeoutOf } from '../../request/arguments.js';
import { RequestContext } from '../../request/request-context.js';

const NOT_ALLOWED = new Failure('ERR This Redis command is not allowed from script');

/** The script's writes are not committed yet, so nobody has acknowledged them. */
function unacknowledged(answer: Answer): Handler {
  return ({ words }) => {
    for (const word of words.slice(0, -1)) integerOf(word);
    timeoutOf(words.at(-1));
    return answer;
  };
}

/** The commands that behave differently in a script. */
const IN_SCRIPTS: Handlers = {
  wait: unacknowledged(0),
  waitaof: unacknowledged([0, 0]),
  // A script does not change its caller's connection.
  asking: () => OK,
  readonly: () => OK,
  readwrite: () => OK,
  // These would wait for shards that the script may have locked.
  'memory|purge': () => NOT_ALLOWED,
  'cluster|countkeysinslot': () => NOT_ALLOWED,
  'cluster|getkeysinslot': () => NOT_ALLOWED,
};

export class ScriptAnswers<Parts extends RequestParts & PubSubParts> {
  readonly #server: Parts;
  readonly #handlers: Handlers<Parts>;

  constructor(server: Parts, handlers: Handlers<Parts>) {
    this.#server = { ...server, slices: { run: atOnce } };
    this.#handlers = handlers;
  }

  /** Returns RESP with one byte per character. */
  ask(
    client: Client,
    command: Command,
    args: readonly string[],
    protocol: number,
    counts: Counts = this.#server.pubsub,
  ): string {
    const { name } = command;
    if (name === 'publish') return `:${counts.receiversOf(args[0] as string)}\r\n`;
    if (name === 'spublish') return `:${counts.subscribersOf('shard', args[0] as string)}\r\n`;
    const server = command.container === 'pubsub' ? { ...this.#server, pubsub: counts } : this.#server;
    const answer = this.#answer(server, client, command, args, protocol);
    if (answer === NO_REPLY || answer instanceof Promise) throw new Error(`'${name}' cannot answer a script`);
    const bytes =
      answer instanceof Pieces ? Buffer.concat(answer.pieces.map(takeBytes)) : encodeReply(answer, protocol);
    return bytes.toString('latin1');
  }

  #answer(
    server: Parts,
    client: Client,
    command: Command,
    args: readonly string[],
    protocol: number,
  ): Answer | Promise<Answer> {
    if (command.name === 'debug' && !/^(protocol|sleep)$/i.test(args[0] ?? '')) return NOT_ALLOWED;
    const handler = IN_SCRIPTS[command.name] ?? this.#handlers[command.name];
    const { records } = this.#server.acceptor;
    // Handlers of long replies encode them for the connection.
    const own = records.protocol(client.connection);
    records.setProtocol(client.connection, protocol);
    try {
      const context = new RequestContext(server, client, command, {
        args: args.map((arg) => Buffer.from(arg, 'latin1')),
      });
      context.isQueued = true;
      return handler === undefined ? NOT_ALLOWED : handler(context);
    } catch (error) {
      if (error instanceof Failure) return error;
      throw error;
    } finally {
      records.setProtocol(client.connection, own);
    }
  }
}
