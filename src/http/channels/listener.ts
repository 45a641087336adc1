/**
 * Somebody who listens to channels over HTTP. What is sent to it in one turn of the event loop goes out together; if it
 * does not read, what waits for it is bounded, as for any subscriber, and then its connection is cut.
 */
import type { Socket } from 'node:net';
import { mayListen } from '../../acceptor/acl/check.js';
import type { User } from '../../acceptor/acl/user.js';
import { leavesTooMuch, type Unread, type UnreadWatch } from '../../acceptor/connection/output-limit.js';
import type { Delivery, Form, Name } from '../../acceptor/pubsub/delivery.js';
import { type Subscriber, Subscriptions, type TopicKind } from '../../acceptor/pubsub/registry.js';
import type { HttpContext } from '../context.js';
import { Problem } from '../problem.js';
import { checkChannel } from './permission.js';

/** How it is written to. */
export interface Outlet {
  readonly kind: 'events' | 'websocket';
  readonly socket: Socket;
  /** One message. */
  send(bytes: Buffer): void;
  /** Called now and then: keeps the connection in use. False: whoever is there has not answered the last time. */
  beat(): boolean;
  /** The server ends. */
  end(): void;
}

export class Listener implements Subscriber {
  readonly subscriptions = new Subscriptions();
  readonly outlet: Outlet;
  readonly user: User;
  readonly #context: HttpContext;
  readonly #form: Form;
  readonly #watch: UnreadWatch = { taken: 0, stalledSince: 0, aboveSince: 0 };
  #isHeld = false;
  #isCut = false;

  constructor(context: HttpContext, outlet: Outlet, form: Form, user: User) {
    this.#context = context;
    this.outlet = outlet;
    this.#form = form;
    this.user = user;
  }

  /** Throws a Problem when it may not, or listens to too much. */
  listen(kind: TopicKind, name: Name): void {
    const { server } = this.#context;
    checkChannel(this.#context, 'subscribe', kind, name, this.user);
    const most = server.config.current.httpBatchLimit;
    if (this.subscriptions.size >= most && !this.subscriptions[kind].has(name)) {
      throw new Problem(413, `at most ${most} channels and patterns on one connection (http-batch-limit)`);
    }
    server.pubsub.subscribe(this, kind, name);
  }

  /** Whether its user may still listen to all that it listens to. */
  get isAllowed(): boolean {
    const { channel, shard, pattern } = this.subscriptions;
    const may = (names: Iterable<Name>, isPattern: boolean) =>
      [...names].every((name) => mayListen(this.user, name, isPattern));
    return may(channel.keys(), false) && may(shard.keys(), false) && may(pattern.keys(), true);
  }

  unlisten(kind: TopicKind, name: Name): void {
    this.#context.server.pubsub.unsubscribe(this, kind, name);
  }

  take(delivery: Delivery): void {
    this.send(delivery.formed(this.#form));
  }

  send(bytes: Buffer): void {
    if (this.#isCut) return;
    const { socket } = this.outlet;
    if (!this.#isHeld) {
      this.#isHeld = true;
      socket.cork();
      this.#context.listeners.atEndOfTurn(this);
    }
    this.outlet.send(bytes);
    const { hardBytes } = this.#context.server.config.current.clientOutputBufferLimit.pubsub;
    if (hardBytes > 0 && socket.writableLength > hardBytes) this.#cutOff();
  }

  flush(): void {
    this.#isHeld = false;
    this.outlet.socket.uncork();
  }

  /** Cuts it off if it has left too much unread for too long. */
  review(now: number): void {
    if (this.#isCut) return;
    const { pubsub } = this.#context.server.config.current.clientOutputBufferLimit;
    if (leavesTooMuch(this.#watch, this.#unread(), pubsub, now)) this.#cutOff();
  }

  #unread(): Unread {
    const { bytesWritten, writableLength } = this.outlet.socket;
    return { pending: writableLength, buffered: writableLength, taken: bytesWritten - writableLength };
  }

  #cutOff(): void {
    const { clients, log } = this.#context.server;
    this.#isCut = true;
    clients.outputLimitClosed++;
    log.verbose('closing a listener', { address: this.outlet.socket.remoteAddress, reason: 'it does not read' });
    this.outlet.socket.destroy();
  }
}
