/** WebSocket handling shared by pub/sub and the chat: heartbeats, request ordering and error replies. */

import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import type { User } from '../../acceptor/acl/user.js';
import type { HttpContext } from '../context.js';
import { documentOf } from '../json/document.js';
import { problemOf } from '../problem.js';
import { asDocument } from './forms.js';
import { Listener, type Transport } from './listener.js';

/** Close codes of RFC 6455. */
const GOING_AWAY = 1001;
const UNSUPPORTED = 1003;
/** Backpressure: reading pauses when a client has this many queued requests. */
const MAX_QUEUED = 64;

function transportOf(web: WebSocket, socket: Socket): Transport {
  let hasAnswered = true;
  web.on('pong', () => {
    hasAnswered = true;
  });
  return {
    kind: 'websocket',
    socket,
    send: (bytes) => web.send(bytes, { binary: false }),
    heartbeat: () => {
      const isAlive = hasAnswered;
      hasAnswered = false;
      web.ping();
      return isAlive;
    },
    end: () => web.close(GOING_AWAY, 'the server is ending'),
  };
}

/** Handles one parsed message. Throws or rejects with a Problem to refuse it. */
export type Serve = (document: unknown) => void | Promise<void>;

/** Registers a WebSocket as a listener and serves its messages in order. Failures get `{"type": "error"}`. */
export function attach(
  context: HttpContext,
  web: WebSocket,
  { socket }: IncomingMessage,
  user: User,
  serving: (listener: Listener) => Serve,
): Listener {
  const listener = new Listener(context, transportOf(web, socket), asDocument, user);
  context.listeners.add(listener);
  const serve = serving(listener);
  let before = Promise.resolve();
  let waiting = 0;
  let isOver = false;
  // On a protocol violation, `ws` emits this and closes the connection itself.
  web.on('error', (error) => context.server.log.verbose('a WebSocket has failed', { error: error.message }));
  web.on('message', (bytes: Buffer, isBinary) => {
    if (isOver) return;
    if (isBinary) {
      // Answer the earlier messages and ignore later ones.
      isOver = true;
      void before.then(() => web.close(UNSUPPORTED, 'messages are JSON documents'));
      return;
    }
    if (++waiting === MAX_QUEUED) web.pause();
    before = before
      .then(() => answer(context, listener, serve, bytes))
      .then(() => {
        if (--waiting === 0) web.resume();
      });
  });
  return listener;
}

async function answer(context: HttpContext, listener: Listener, serve: Serve, bytes: Buffer): Promise<void> {
  let document: unknown;
  try {
    document = await context.server.slices.run(documentOf(bytes));
    await serve(document);
  } catch (error) {
    const problem = problemOf(error);
    if (problem === undefined && !context.server.isStopping()) {
      context.server.log.bug('a WebSocket request failed unexpectedly', error);
    }
    sendTo(listener, {
      type: 'error',
      status: problem?.status ?? 500,
      detail: problem?.message ?? 'internal error',
      ...idOf(document),
    });
  }
}

/** The request's `id`, to be echoed in the response. */
export function idOf(document: unknown): { readonly id?: string | number } {
  const id = typeof document === 'object' && document !== null && 'id' in document ? document.id : undefined;
  return typeof id === 'string' || typeof id === 'number' ? { id } : {};
}

export function sendTo(listener: Listener, document: object): void {
  listener.send(Buffer.from(JSON.stringify(document)));
}
