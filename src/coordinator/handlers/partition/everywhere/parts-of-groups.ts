/** The requests of other groups for commands that concern all of them (partition/everywhere). */

import { type Answer, type CommandContext, type Handlers, Pieces } from '../../../../acceptor/clients/handler.js';
import { ReplyError } from '../../../../acceptor/clients/in-process/reply-parser.js';
import { encodeReply } from '../../../../acceptor/connection/resp.js';
import type { Environment } from '../../../../acceptor/environment.js';
import type { RequestParts } from '../../../../acceptor/internal/parts.js';
import type { PubSubParts } from '../../../../acceptor/pubsub/parts.js';
import type { Message } from '../../../../acceptor/pubsub/publisher.js';
import { censusAnswerers } from '../../../../acceptor/replication/peers/census.js';
import type { SchedulingParts } from '../../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../../acceptor/scheduling/slices.js';
import type { StatsParts } from '../../../../acceptor/stats/parts.js';
import { PROTOCOL_RESP2 } from '../../../../engine/layout/batch.js';
import { Failure, OK, type Value } from '../../../../rings/messages/value.js';
import { unpack } from '../../../partition/everywhere/publish.js';
import { parseCount } from '../../../partition/protocol/parse.js';
import { arrayOf } from '../../../request/long-reply.js';
import type { ClusterParts } from '../../../topology/parts.js';
import { concernsAllKeys } from './keyspace.js';

type Parts = Environment & ClusterParts & RequestParts & SchedulingParts & PubSubParts & StatsParts;
type Context = CommandContext<Parts>;

/** Replies with the coverage, the number of shards and the command's reply. */
async function part(context: Context): Promise<Answer> {
  const { everywhere, slices } = context.server;
  const [database = '', name = ''] = context.words;
  if (!concernsAllKeys(name) || context.isQueued) throw new Error('this command has no parts');
  const { coverage, shards, reply } = await everywhere
    .answer(parseCount(database), [name, ...context.args.slice(2)])
    .catch((error) => Promise.reject(error instanceof ReplyError ? new Failure(error.message) : error));
  if (name !== 'keys') return [JSON.stringify(coverage), shards, reply as Value];
  const { pieces } = await slices.run(arrayOf(context, reply as Buffer[], (key) => key));
  const head = [JSON.stringify(coverage), shards].map((value) => encodeReply(value, PROTOCOL_RESP2));
  return new Pieces([Buffer.from('*3\r\n'), ...head, ...pieces]);
}

function* publish({ server, args: [batch] }: Context): Steps<Answer> {
  const messages: Message[] = [];
  for (const message of unpack(batch as Uint8Array)) {
    messages.push(message);
    yield;
  }
  // In one piece, so that no node gets a mark without its messages.
  server.publisher.forward?.(messages);
  for (const message of messages) {
    server.publisher.deliver(...message);
    yield;
  }
  return OK;
}

/** Replies with the answers of this group's nodes to a question of replication/peers/census.ts. */
async function census({ server, args: [name, question] }: Context): Promise<Answer> {
  const topic = Buffer.from(name as Uint8Array).toString();
  const answerer = censusAnswerers(server).get(topic);
  if (answerer === undefined) throw new Error('there is no such census');
  const own = await answerer(question as Uint8Array);
  return [own, ...((await server.replication()?.peers.ask(topic, new Uint8Array(question as Uint8Array))) ?? [])];
}

export const EVERYWHERE_HANDLERS: Handlers<Parts> = {
  'group|census': census,
  'group|part': part,
  'group|publish': (context) => context.server.slices.run(publish(context)),
};
