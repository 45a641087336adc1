/** `/v1/socket`, and `/v1/channels/{name}` as a WebSocket: subscribe, unsubscribe and publish on one connection. */
import type { IncomingMessage } from 'node:http';
import type { WebSocket } from 'ws';
import { z } from 'zod';
import type { User } from '../../acceptor/acl/user.js';
import type { Name } from '../../acceptor/pubsub/delivery.js';
import type { TopicKind } from '../../acceptor/pubsub/registry.js';
import type { HttpContext } from '../context.js';
import { Problem } from '../problem.js';
import { explain } from '../validation.js';
import type { Listener } from './listener.js';
import { nameOfText } from './names.js';
import { publish } from './publish.js';
import { attach, idOf, sendTo } from './web-socket.js';

const Id = z.union([z.number(), z.string().max(100)]);
const NameText = z.string().min(1);
const Base64 = z.base64().min(1);

const TOPICS = {
  channels: z.array(NameText).default([]),
  channelsBase64: z.array(Base64).default([]),
  patterns: z.array(NameText).default([]),
  patternsBase64: z.array(Base64).default([]),
  id: Id.optional(),
};

const Publish = z
  .strictObject({
    type: z.literal('publish'),
    channel: NameText.optional(),
    channelBase64: Base64.optional(),
    message: z.string().optional(),
    messageBase64: z.base64().optional(),
    id: Id.optional(),
  })
  .refine(({ channel, channelBase64 }) => (channel === undefined) !== (channelBase64 === undefined), {
    error: 'expected channel or channelBase64',
  })
  .refine(({ message, messageBase64 }) => (message === undefined) !== (messageBase64 === undefined), {
    error: 'expected message or messageBase64',
  });

/** The schema of a WebSocket request. Each message is one JSON document. */
const SocketRequest = z.discriminatedUnion(
  'type',
  [
    z.strictObject({ type: z.literal('subscribe'), ...TOPICS }),
    z.strictObject({ type: z.literal('unsubscribe'), ...TOPICS }),
    Publish,
    z.strictObject({ type: z.literal('ping'), id: Id.optional() }),
  ],
  { error: 'type must be subscribe, unsubscribe, publish or ping' },
);
type SocketRequest = z.infer<typeof SocketRequest>;
type TopicsRequest = Extract<SocketRequest, { type: 'subscribe' | 'unsubscribe' }>;
type PublishRequest = Extract<SocketRequest, { type: 'publish' }>;

/** Serves a connection, initially subscribed to `channel` if given. */
export function serveSocket(
  context: HttpContext,
  web: WebSocket,
  req: IncomingMessage,
  user: User,
  channel?: Name,
): void {
  const listener = attach(context, web, req, user, (own) => (document) => serve(context, own, document));
  if (channel !== undefined) listener.listen('channel', channel);
}

async function serve(context: HttpContext, listener: Listener, document: unknown): Promise<void> {
  const parsed = SocketRequest.safeParse(document);
  if (!parsed.success) throw new Problem(400, explain(parsed.error));
  const request = parsed.data;
  if (request.type === 'publish') {
    sendTo(listener, {
      type: 'published',
      receivers: await publishIt(context, listener.user, request),
      ...idOf(request),
    });
  } else if (request.type === 'ping') {
    sendTo(listener, { type: 'pong', ...idOf(request) });
  } else {
    const isNew = request.type === 'subscribe';
    for (const [kind, name] of topicsOf(request)) {
      if (isNew) listener.listen(kind, name);
      else listener.unlisten(kind, name);
    }
    const { channel, pattern } = listener.subscriptions;
    const type = isNew ? 'subscribed' : 'unsubscribed';
    sendTo(listener, { type, channels: channel.size, patterns: pattern.size, ...idOf(request) });
  }
}

function topicsOf({ channels, channelsBase64, patterns, patternsBase64 }: TopicsRequest): [TopicKind, Name][] {
  const all = [
    ...channels.map((name) => ['channel', nameOfText(name)]),
    ...channelsBase64.map((name) => ['channel', nameOfBase64(name)]),
    ...patterns.map((name) => ['pattern', nameOfText(name)]),
    ...patternsBase64.map((name) => ['pattern', nameOfBase64(name)]),
  ] as [TopicKind, Name][];
  if (all.length === 0) throw new Problem(400, 'expected channels or patterns');
  return all;
}

function nameOfBase64(text: string): Name {
  return Buffer.from(text, 'base64').toString('latin1');
}

function publishIt(context: HttpContext, user: User, request: PublishRequest): Promise<number> {
  const { channel, channelBase64 = '', message, messageBase64 = '' } = request;
  const name = channel === undefined ? nameOfBase64(channelBase64) : nameOfText(channel);
  const bytes = message === undefined ? Buffer.from(messageBase64, 'base64') : Buffer.from(message);
  return publish(context, user, name, bytes);
}
