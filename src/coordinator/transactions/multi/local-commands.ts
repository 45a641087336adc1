/** Runs the acceptor's own commands within a transaction. */

import type { Client } from '../../../acceptor/clients/client.js';
import { type Answer, type Handler, type Handlers, NO_REPLY, Pieces } from '../../../acceptor/clients/handler.js';
import type { InternalRequests } from '../../../acceptor/internal/internal-requests.js';
import { InternalResult } from '../../../acceptor/internal/internal-result.js';
import { RespSubscriber } from '../../../acceptor/pubsub/resp-subscriber.js';
import { settled, type Work } from '../../../acceptor/scheduling/work.js';
import { type Command, commandById } from '../../../config/commands/table.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { copyOf } from '../../../shards/wasm/copy.js';
import { failureOf, measure } from '../../request/measure.js';
import { RequestContext } from '../../request/request-context.js';
import type { Session } from '../session/session.js';
import type { TransactionParts } from './parts.js';
import type { QueuedCommand } from './queued-command.js';

/**
 * Runs a queued command's handler, and returns its element of EXEC's reply. `session` is given while the transaction
 * has the shards.
 */
export function* runLocal<Parts extends TransactionParts>(
  server: Parts,
  handlers: Handlers<Parts>,
  client: Client,
  queued: QueuedCommand,
  session?: Session,
): Work<Answer> {
  const { command } = queued;
  const { name } = command;
  if (name === 'monitor' || name === 'ssubscribe') {
    return new Failure(
      `ERR ${name.toUpperCase()} isn't allowed for ${name === 'monitor' ? '' : 'a '}DENY BLOCKING client`,
    );
  }
  // The client has gone, so nothing would turn its tracking off again.
  if (client.isGone && name === 'client|tracking') return OK;
  if (name.endsWith('subscribe')) client.subscriber ??= new RespSubscriber(client.connection, server.posts);
  const held = client.subscriber?.hold();
  const parts = session === undefined || name !== 'debug' ? server : onSession(server, session);
  const context = new RequestContext(parts, client, command, queued);
  context.isQueued = true;
  try {
    const answer = yield* settled(measure(handlers[name] as Handler<Parts>, context));
    if (answer !== NO_REPLY) return answer;
    // CLIENT REPLY has no reply of its own, but the array needs an element.
    return held === undefined || held.confirmations.length === 0 ? OK : new Pieces(held.confirmations.splice(0));
  } catch (error) {
    return failureOf(server, error);
  }
}

/** DEBUG asks the shards about keys. A request in a ring would wait for the transaction, so these run within it. */
function onSession<Parts extends TransactionParts>(server: Parts, session: Session): Parts {
  const internal: Pick<InternalRequests, 'shardOf' | 'call'> = {
    shardOf: (key) => server.internal.shardOf(key),
    call: async (_shard, id, args) => {
      const words = args.map((arg) => Buffer.from(arg).toString('latin1'));
      const { bytes, start, end } = session.call(commandById(id) as Command, words, 0);
      return new InternalResult([copyOf(bytes, start, end)]);
    },
  };
  return { ...server, internal };
}
