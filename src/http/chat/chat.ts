/** Server side of the chat page: the WebSockets at `/chat/socket`, and a hub for each room with browser users. */
import type { IncomingMessage } from 'node:http';
import type { WebSocket } from 'ws';
import type { User } from '../../acceptor/acl/user.js';
import { attach } from '../channels/web-socket.js';
import type { HttpContext } from '../context.js';
import { Hub } from './hub.js';
import type { Call } from './room/index.js';
import { Session } from './session.js';

export class Chat {
  readonly #context: HttpContext;
  readonly #hubs = new Map<string, Hub>();

  constructor(context: HttpContext) {
    this.#context = context;
  }

  /**
   * Runs commands in database 0, like every chat client. They bypass ACLs: access to a room's channel grants access to
   * the room.
   */
  readonly call: Call = (words) => this.#context.client('channels', 0, undefined).call(words);

  hub(room: string): Hub {
    let hub = this.#hubs.get(room);
    if (hub === undefined) {
      hub = new Hub(this.#context, this.call, room);
      this.#hubs.set(room, hub);
    }
    return hub;
  }

  /** Called after a member leaves. Drops the hub if it is empty. */
  release(hub: Hub): void {
    if (hub.isEmpty) this.#hubs.delete(hub.room.name);
  }

  serve(web: WebSocket, req: IncomingMessage, user: User): void {
    attach(this.#context, web, req, user, (listener) => {
      const session = new Session(this.#context, this, listener);
      req.socket.once('close', () => void session.end());
      return (document) => session.serve(document);
    });
  }
}
