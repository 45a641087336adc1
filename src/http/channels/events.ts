/** Server-Sent Events: `GET /v1/channels/{name}`, or `GET /v1/channels?channel=...&pattern=...` for several. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { User } from '../../acceptor/acl/user.js';
import type { MessageEncoder } from '../../acceptor/pubsub/delivery.js';
import type { HttpContext } from '../context.js';
import { Problem } from '../problem.js';
import { checkParameters, type Target } from '../target.js';
import { asEvent, asEventOfDocument } from './forms.js';
import { Listener, type Transport } from './listener.js';
import { nameOfPath, nameOfText } from './names.js';

const HEADERS = {
  'Content-Type': 'text/event-stream; charset=utf-8',
  'Cache-Control': 'no-store',
  // A buffering proxy would wait for the end of the stream forever.
  'X-Accel-Buffering': 'no',
  'X-Content-Type-Options': 'nosniff',
};
/** Lines that begin with a colon are comments. */
const BEGIN = Buffer.from(': listening\n\n');
const HEARTBEAT = Buffer.from(':\n\n');

/** Streams the raw messages of one channel. */
export function listenToOne(
  context: HttpContext,
  req: IncomingMessage,
  res: ServerResponse,
  target: Target,
  user: User,
): void {
  checkParameters(target.query, 'ticket');
  const name = nameOfPath(target.path);
  stream(context, req, res, target, user, asEvent, (listener) => listener.listen('channel', name));
}

/** Streams the messages of several channels and patterns as JSON. */
export function listenToMany(
  context: HttpContext,
  req: IncomingMessage,
  res: ServerResponse,
  target: Target,
  user: User,
): void {
  const { query } = target;
  checkParameters(query, 'channel', 'pattern', 'ticket');
  const channels = query?.getAll('channel') ?? [];
  const patterns = query?.getAll('pattern') ?? [];
  if (channels.length + patterns.length === 0) {
    throw new Problem(400, 'nothing to listen to: parameters channel and pattern name it, each as often as you like');
  }
  stream(context, req, res, target, user, asEventOfDocument, (listener) => {
    for (const name of channels) listener.listen('channel', nameOfText(name));
    for (const name of patterns) listener.listen('pattern', nameOfText(name));
  });
}

function stream(
  context: HttpContext,
  req: IncomingMessage,
  res: ServerResponse,
  { query }: Target,
  user: User,
  form: MessageEncoder,
  subscribe: (listener: Listener) => void,
): void {
  const listener = openEventStream(context, req, res, user, form, subscribe);
  if (listener === undefined) return;
  listener.send(BEGIN);
  // Messages are not stored. The event id authenticates a reconnect; it is not a position in the stream.
  const ticket = query?.get('ticket');
  if (typeof ticket !== 'string') return;
  const { server, tickets } = context;
  listener.send(Buffer.from(`id: ${tickets.begin(ticket, user)}\n\n`));
  req.socket.once('close', () => tickets.end(ticket, server.elapsed()));
}

/** Starts the response, unless `subscribe` throws. Returns undefined after answering a HEAD. */
export function openEventStream(
  context: HttpContext,
  { method, socket }: IncomingMessage,
  res: ServerResponse,
  user: User,
  form: MessageEncoder,
  subscribe: (listener: Listener) => void,
): Listener | undefined {
  const transport: Transport = {
    kind: 'events',
    socket,
    send: (bytes) => {
      if (!res.writableEnded) res.write(bytes);
    },
    heartbeat: () => {
      res.write(HEARTBEAT);
      return true;
    },
    end: () => void res.end(),
  };
  const listener = new Listener(context, transport, form, user);
  try {
    subscribe(listener);
  } catch (error) {
    context.server.pubsub.unsubscribeAll(listener);
    throw error;
  }
  res.writeHead(200, HEADERS);
  if (method === 'HEAD') {
    context.server.pubsub.unsubscribeAll(listener);
    res.end();
    return undefined;
  }
  context.listeners.add(listener);
  // A stream has no end, so a client that has closed its sending side counts as gone.
  if (socket.readableEnded) setImmediate(() => socket.end());
  else socket.once('end', () => socket.end());
  return listener;
}
