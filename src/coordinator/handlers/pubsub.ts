/**
 * The pub/sub commands. PUBLISH normally takes the fast path in pubsub/quick-publish.ts instead. Both paths continue
 * in pubsub/publisher.ts. For PUBSUB see pubsub-census.ts.
 */

import { mayListen } from '../../acceptor/acl/check.js';
import type { Client } from '../../acceptor/clients/client.js';
import {
  type Answer,
  type CommandContext,
  type Handler,
  type Handlers,
  NO_REPLY,
} from '../../acceptor/clients/handler.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import { nameOf } from '../../acceptor/clients/tracking/tracking.js';
import { SUBSCRIBER } from '../../acceptor/connection/special-states.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { Name } from '../../acceptor/pubsub/delivery.js';
import type { PubSubParts } from '../../acceptor/pubsub/parts.js';
import type { TopicKind } from '../../acceptor/pubsub/registry.js';
import { RespSubscriber } from '../../acceptor/pubsub/resp-subscriber.js';
import type { OwnTopics } from '../../acceptor/pubsub/topics.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { atOnce, type Steps } from '../../acceptor/scheduling/slices.js';
import { PROTOCOL_RESP3 } from '../../engine/layout/batch.js';
import { CONN_SUBSCRIBED } from '../../engine/layout/connection.js';
import { Failure } from '../../rings/messages/value.js';
import { inSlices } from '../request/in-slices.js';
import type { ClusterParts } from '../topology/parts.js';
import { isPlainClient } from './partition/everywhere/helpers.js';

type Parts = Environment & RequestParts & SchedulingParts & PubSubParts;

const NODE_IS_OUT = new Failure('CLUSTERDOWN this node has left its cluster, and gets no messages: use another node');

/** Commands that a subscribed client may use in RESP2. */
const ALLOWED: ReadonlySet<string> = new Set([
  'subscribe',
  'unsubscribe',
  'psubscribe',
  'punsubscribe',
  'ssubscribe',
  'sunsubscribe',
  'ping',
  'quit',
  'reset',
]);

/** Whether the command is forbidden because the client is in RESP2 subscriber mode. */
export function isRefusedToSubscriber({ acceptor }: RequestParts, client: Client, command: string): boolean {
  return (acceptor.records.flags(client.connection) & CONN_SUBSCRIBED) !== 0 && !ALLOWED.has(command);
}

/** PING of a subscribed client in RESP2. */
export function pongToSubscriber({ args }: CommandContext<Parts>): Answer {
  if (args.length > 1) return new Failure("ERR wrong number of arguments for 'ping' command");
  return ['pong', args[0] ?? ''];
}

/** Returns the client's subscriber, creating it if needed, and refreshes its protocol version. */
function subscriberOf({ server, client, connection }: CommandContext<Parts>): RespSubscriber {
  client.subscriber ??= new RespSubscriber(connection, server.posts);
  client.subscriber.isResp3 = server.acceptor.records.protocol(connection) === PROTOCOL_RESP3;
  return client.subscriber;
}

/** Updates the message format and subscriber mode. Call after a client's protocol or subscriptions change. */
export function updateSubscriber({ acceptor }: RequestParts, { connection, subscriber, isSubscribed }: Client): void {
  if (subscriber === undefined) return;
  subscriber.isResp3 = acceptor.records.protocol(connection) === PROTOCOL_RESP3;
  acceptor.records.setFlag(connection, SUBSCRIBER, isSubscribed);
  acceptor.records.setFlag(connection, CONN_SUBSCRIBED, isSubscribed && !subscriber.isResp3);
}

/** Removes all of a client's subscriptions without sending confirmations. */
export function* endSubscriptions(server: Parts, client: Client): Steps<void> {
  if (client.subscriber === undefined) return;
  yield* server.pubsub.endAll(client.subscriber);
  updateSubscriber(server, client);
}

/** The subscription count for a confirmation. Shard channels are counted separately. */
function countOf({ subscriptions }: RespSubscriber, kind: TopicKind): number {
  const { channel, pattern, shard } = subscriptions;
  return kind === 'shard' ? shard.size : channel.size + pattern.size;
}

/** A request for up to this many topics runs in one step, so that no later PUBLISH overtakes it. */
const TOPICS_AT_ONCE = 256;

function onTopics<P extends Parts>(kind: TopicKind, work: (context: CommandContext<P>) => Steps<Answer>): Handler<P> {
  const inSteps = inSlices<P>(work);
  return (context) => {
    const topics = context.args.length || (context.client.subscriber?.subscriptions[kind].size ?? 0);
    return topics <= TOPICS_AT_ONCE ? atOnce(work(context)) : inSteps(context);
  };
}

function subscribing(kind: TopicKind): Handler<Parts & ClusterParts> {
  const subscribe = onTopics<Parts & ClusterParts>(kind, function* (context) {
    const { server, client, connection, command, args } = context;
    const subscriber = subscriberOf(context);
    subscriber.isClusterClient = !isPlainClient(context);
    const { user } = connection;
    for (const arg of args) {
      yield;
      // A subscription added after the client has closed would leak.
      if (client.isGone) break;
      const name = nameOf(arg);
      // The rules may change between slices. A subscriber who loses a channel is disconnected.
      if (user !== undefined && !user.isUnrestricted && !mayListen(user, name, kind === 'pattern')) {
        connection.endAfterReply();
        break;
      }
      server.pubsub.subscribe(subscriber, kind, name);
      subscriber.confirm(command.name, name, countOf(subscriber, kind));
    }
    updateSubscriber(server, client);
    return NO_REPLY;
  });
  return (context) => {
    if (!context.server.cluster.isOut) return subscribe(context);
    // ioredis ignores the error, and tries another node only when the connection ends.
    context.connection.endAfterReply();
    return NODE_IS_OUT;
  };
}

/**
 * Closes the subscribers of a node that has left its cluster, which would otherwise wait for messages in vain. Cluster
 * clients move a shard channel to another node only after a SUNSUBSCRIBE.
 */
export function dismissSubscribers(server: Parts & ClientParts): void {
  for (const { subscriber, connection, isSubscribed } of server.clients) {
    if (subscriber === undefined || !isSubscribed || connection.endsAfterReply) continue;
    // Closing now would lose the SUNSUBSCRIBE. The next call finds this client again.
    if (subscriber.isAmidReply) continue;
    for (const name of eachOldest(subscriber.subscriptions.shard)) {
      server.pubsub.unsubscribe(subscriber, 'shard', name);
      subscriber.confirm('sunsubscribe', name, countOf(subscriber, 'shard'));
    }
    connection.endAfterReply();
  }
}

/** The caller must unsubscribe from each name. A disconnect between two slices removes names too. */
function* eachOldest(own: OwnTopics): Generator<Name, void> {
  for (let name = own.oldest; name !== undefined; name = own.oldest) yield name;
}

/** Without arguments, the handler removes all subscriptions of this kind. */
function unsubscribing(kind: TopicKind): Handler<Parts> {
  return onTopics(kind, function* (context) {
    const { server, client, command, args } = context;
    const subscriber = subscriberOf(context);
    const own = subscriber.subscriptions[kind];
    if (args.length === 0 && own.size === 0) subscriber.confirm(command.name, null, countOf(subscriber, kind));
    for (const given of args.length === 0 ? eachOldest(own) : args) {
      const name = typeof given === 'string' ? given : nameOf(given);
      server.pubsub.unsubscribe(subscriber, kind, name);
      subscriber.confirm(command.name, name, countOf(subscriber, kind));
      yield;
    }
    updateSubscriber(server, client);
    return NO_REPLY;
  });
}

function publish({ server, args: [channel, payload] }: CommandContext<Parts>): Answer {
  const bytes = payload as Uint8Array;
  return server.publisher.publish(nameOf(channel as Uint8Array), bytes, 0, bytes.length);
}

function spublish({ server, args: [channel, payload] }: CommandContext<Parts>): Answer {
  const bytes = payload as Uint8Array;
  return server.publisher.publishToShard(nameOf(channel as Uint8Array), bytes, 0, bytes.length);
}

export const PUBSUB_HANDLERS: Handlers<Parts & ClusterParts> = {
  subscribe: subscribing('channel'),
  unsubscribe: unsubscribing('channel'),
  psubscribe: subscribing('pattern'),
  punsubscribe: unsubscribing('pattern'),
  ssubscribe: subscribing('shard'),
  sunsubscribe: unsubscribing('shard'),
  publish,
  spublish,
};
