/** WebSocket upgrades. They pass the usual checks (request-checks.ts), and unlisted origins are refused outright. */

import { type IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { WebSocket, WebSocketServer } from 'ws';
import type { User } from '../acceptor/acl/user.js';
import { CHANNELS_PATH, nameOfPath } from './channels/names.js';
import { checkChannel } from './channels/permission.js';
import { SOCKET_PATH } from './channels/resource.js';
import type { Chat } from './chat/chat.js';
import type { HttpContext } from './context.js';
import { assertServesKeys } from './key-access.js';
import { Problem, problemOf, sendProblem } from './problem.js';
import { admit, hostOf, isForbiddenOrigin } from './request-checks.js';
import { checkParameters, type Target, targetOf } from './target.js';

const CHAT_SOCKET_PATH = '/chat/socket';

/** Takes over the WebSocket after the handshake. */
type Serve = (web: WebSocket) => void;

const offersWebSocket = ({ headers }: IncomingMessage): boolean => headers.upgrade?.toLowerCase() === 'websocket';

/** An offer of another protocol, as from Java's client and `curl --http2`, is served like any request. */
export const shouldUpgrade = (req: IncomingMessage): boolean => req.method === 'CONNECT' || offersWebSocket(req);

export class Upgrades {
  readonly #context: HttpContext;
  readonly #serveOrdinary: (req: IncomingMessage, res: ServerResponse) => void;
  #library: Promise<WebSocketServer> | undefined;
  #chat: Promise<Chat> | undefined;

  /** `serveOrdinary` gets the offers of other protocols, on Bun, which does not ask `shouldUpgrade`. */
  constructor(context: HttpContext, serveOrdinary: (req: IncomingMessage, res: ServerResponse) => void) {
    this.#context = context;
    this.#serveOrdinary = serveOrdinary;
  }

  async serve(req: IncomingMessage, socket: Socket, head: Buffer): Promise<void> {
    const { server } = this.#context;
    // An error closes the socket, and nothing else needs doing.
    socket.on('error', () => {});
    const res = new ServerResponse(req);
    try {
      res.assignSocket(socket);
    } catch {
      // The request was pipelined behind one that has no response yet.
      socket.destroy();
      return;
    }
    res.shouldKeepAlive = false;
    // Nobody reads this socket, so it would never notice that the client has closed it too.
    res.once('finish', () => socket.resume().end(() => socket.destroy()));
    if (!offersWebSocket(req)) {
      this.#serveOrdinary(req, res);
      return;
    }
    try {
      const serve = await this.#handlerOf(req, res);
      if (server.isStopping()) throw new Problem(503, 'the server is ending');
      const library = await this.#load();
      library.options.maxPayload = server.config.current.httpJsonLimit;
      res.detachSocket(socket);
      library.handleUpgrade(req, socket, head, serve);
    } catch (error) {
      const problem = problemOf(error);
      if (problem === undefined) server.log.bug('an upgrade failed unexpectedly', error);
      sendProblem(res, problem ?? new Problem(500, 'internal error'));
    }
  }

  /** Throws a Problem to refuse the upgrade. */
  async #handlerOf(req: IncomingMessage, res: ServerResponse): Promise<Serve> {
    const { server, tickets } = this.#context;
    const { method, headers } = req;
    const target = targetOf(req.url ?? '/');
    const user = admit(server, req, res, target, tickets.userOf(target.query, server.elapsed()));
    if (user === undefined) throw new Problem(405, 'not here');
    const { origin } = headers;
    if (
      origin !== undefined &&
      isForbiddenOrigin(origin, hostOf(req, target) ?? '', server.config.current.httpCorsOrigins)
    ) {
      throw new Problem(403, `pages of ${origin} may not use this server; option http-cors-origins takes origins`);
    }
    if (method !== 'GET') throw new Problem(405, 'a WebSocket begins with GET', { Allow: 'GET' });
    return this.#route(req, target, user);
  }

  async #route(req: IncomingMessage, { path, query }: Target, user: User): Promise<Serve> {
    const context = this.#context;
    assertServesKeys(context.server, req.socket, user);
    checkParameters(query, 'ticket');
    if (path === CHAT_SOCKET_PATH && context.server.config.current.httpChat) {
      this.#chat ??= import('./chat/chat.js').then(({ Chat }) => new Chat(context));
      const chat = await this.#chat;
      return (web) => chat.serve(web, req, user);
    }
    if (path !== SOCKET_PATH && !path.startsWith(CHANNELS_PATH))
      throw new Problem(404, `there is no WebSocket at ${path}`);
    const name = path === SOCKET_PATH ? undefined : nameOfPath(path);
    if (name !== undefined) checkChannel(context, 'subscribe', 'channel', name, user);
    const { serveSocket } = await import('./channels/socket.js');
    return (web) => serveSocket(context, web, req, user, name);
  }

  /** Loads `ws` on first use, to speed up startup. */
  #load(): Promise<WebSocketServer> {
    this.#library ??= import('ws').then(
      ({ WebSocketServer: Library }) =>
        // Messages are short, and compression would cost memory per connection.
        new Library({ noServer: true, clientTracking: false, perMessageDeflate: false }),
    );
    return this.#library;
  }
}
