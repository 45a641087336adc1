/** Schemas of WebSocket requests. Each message is one JSON document. */
import { z } from 'zod';

const Id = z.union([z.number(), z.string().max(100)]);
const Name = z.string().min(1);
const Base64 = z.base64().min(1);

const TOPICS = {
  channels: z.array(Name).default([]),
  channelsBase64: z.array(Base64).default([]),
  patterns: z.array(Name).default([]),
  patternsBase64: z.array(Base64).default([]),
  id: Id.optional(),
};

const Publish = z
  .strictObject({
    type: z.literal('publish'),
    channel: Name.optional(),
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

export const SocketRequest = z.discriminatedUnion(
  'type',
  [
    z.strictObject({ type: z.literal('subscribe'), ...TOPICS }),
    z.strictObject({ type: z.literal('unsubscribe'), ...TOPICS }),
    Publish,
    z.strictObject({ type: z.literal('ping'), id: Id.optional() }),
  ],
  { error: 'type must be subscribe, unsubscribe, publish or ping' },
);
export type SocketRequest = z.infer<typeof SocketRequest>;
export type TopicsRequest = Extract<SocketRequest, { type: 'subscribe' | 'unsubscribe' }>;
export type PublishRequest = Extract<SocketRequest, { type: 'publish' }>;
