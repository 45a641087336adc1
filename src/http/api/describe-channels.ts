/** Describes channels and tickets for /openapi.json; they are served by http/channels. */
import { type OpenAPIHono, type RouteConfig, z } from '@hono/zod-openapi';
import { Message } from '../channels/publish.js';
import { TICKET_SECONDS } from '../channels/tickets.js';

const Channel = z.string().openapi({
  param: { name: 'channel', in: 'path', description: 'The channel, percent-encoded; any bytes.' },
  example: 'news',
});
const params = z.object({ channel: Channel });
const Ticket = z.string().optional().openapi({ description: 'A ticket from /v1/tickets, instead of a password.' });
const ticket = z.object({ ticket: Ticket });
const Topics = z.object({
  channel: z.array(z.string()).optional().openapi({ description: 'A channel; may be repeated.' }),
  pattern: z.array(z.string()).optional().openapi({ description: 'A glob-style pattern; may be repeated.' }),
  ticket: Ticket,
});

const EVENTS = { 'text/event-stream': { schema: { type: 'string' } } } as const;
const SOCKET = { 101: { description: 'A WebSocket, for a request with the header Upgrade: websocket.' } } as const;

function json<S extends z.ZodType>(schema: S) {
  return { 'application/json': { schema } } as const;
}

export function describeChannels(
  { openAPIRegistry }: Pick<OpenAPIHono, 'openAPIRegistry'>,
  problems: RouteConfig['responses'],
): void {
  const routes: RouteConfig[] = [
    {
      method: 'post',
      path: '/v1/channels/{channel}',
      summary: 'Publishes a message',
      request: {
        params,
        body: {
          required: true,
          content: { ...json(Message), 'application/octet-stream': { schema: { type: 'string', format: 'binary' } } },
        },
      },
      responses: {
        200: { description: 'The number of receivers.', content: json(z.object({ receivers: z.int() })) },
        ...problems,
      },
    },
    {
      method: 'get',
      path: '/v1/channels/{channel}',
      summary: 'Streams the messages of a channel',
      description:
        'Server-Sent Events whose data is the message (base64 for type binary). Missed messages are not replayed.',
      request: { params, query: ticket },
      responses: { ...SOCKET, 200: { description: 'A stream of events.', content: EVENTS }, ...problems },
    },
    {
      method: 'get',
      path: '/v1/channels',
      summary: 'Streams the messages of several channels and patterns',
      description: 'Server-Sent Events whose data is JSON with channel, message and, for a pattern match, pattern.',
      request: { query: Topics },
      responses: { 200: { description: 'A stream of events.', content: EVENTS }, ...problems },
    },
    {
      method: 'get',
      path: '/v1/socket',
      summary: 'A WebSocket: subscribes, unsubscribes and publishes by JSON documents',
      request: { query: ticket },
      responses: { ...SOCKET, ...problems },
    },
    {
      method: 'post',
      path: '/v1/tickets',
      summary: 'A ticket for a page that opens a stream or a WebSocket',
      description: `Valid once, for ${TICKET_SECONDS} seconds, as \`?ticket=\` of a GET under /v1/channels, of /v1/socket and of /chat/socket.`,
      responses: {
        201: { description: 'The ticket.', content: json(z.object({ ticket: z.string(), seconds: z.int() })) },
        ...problems,
      },
    },
  ];
  for (const route of routes) openAPIRegistry.registerPath({ ...route, tags: ['channels'] });
}
