/**
 * A pub/sub subscriber over Server-Sent Events or a WebSocket. Its writes are coalesced per event loop iteration. Like
 * any subscriber, it is disconnected when its unread output exceeds `client-output-buffer-limit pubsub`.
 */

import type { Socket } from 'node:net';
import { mayListen } from '../../acceptor/acl/check.js';
import type { User } from '../../acceptor/acl/user.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import { exceedsOutputLimit, type Unread, type UnreadWatch } from '../../acceptor/connection/output-limit.js';
import type { Environment } from '../../acceptor/environment.js';
import type { Delivery, MessageEncoder, Name } from '../../acceptor/pubsub/delivery.js';
import type { PubSubParts } from '../../acceptor/pubsub/parts.js';
import { type Subscriber, Subscriptions, type TopicKind } from '../../acceptor/pubsub/registry.js';
import type { ClusterParts } from '../../coordinator/topology/parts.js';
import { Problem } from '../problem.js';
import { checkChannel } from './permission.js';

/** The connection that a listener writes to. */
export interface Transport {
  readonly kind: 'events' | 'websocket';
  readonly socket: Socket;
  /** Sends one message. */
  send(bytes: Buffer): void;
  /** Sends a heartbeat. Returns false if the client did not answer the previous one. */
  heartbeat(): boolean;
  /** Closes gracefully, at shutdown. */
  end(): void;
}

/** The part of HttpContext that a listener needs. */
interface ListenerContext {
  readonly server: Environment & ClientParts & PubSubParts & Pick<ClusterParts, 'eventFeeds'>;
  readonly listeners: { scheduleFlush(listener: Listener): void };
}

export class Listener implements Subscriber {
  readonly subscriptions = new Subscriptions();
  readonly transport: Transport;
  readonly user: User;
  readonly #context: ListenerContext;
  readonly #form: MessageEncoder;
  readonly #watch: UnreadWatch = { taken: 0, stalledSince: 0, aboveSince: 0 };
  #isCorked = false;
  #isDisconnected = false;

  constructor(context: ListenerContext, transport: Transport, form: MessageEncoder, user: User) {
    this.#context = context;
    this.transport = transport;
    this.#form = form;
    this.user = user;
  }

  /** Throws a Problem if the user lacks permission or the connection has too many subscriptions. */
  listen(kind: TopicKind, name: Name, check: typeof checkChannel = checkChannel): void {
    const { server } = this.#context;
    check(this.#context, 'subscribe', kind, name, this.user);
    const limit = server.config.current.httpBatchLimit;
    if (this.subscriptions.size >= limit && !this.subscriptions[kind].has(name)) {
      throw new Problem(413, `at most ${limit} channels and patterns on one connection (http-batch-limit)`);
    }
    server.pubsub.subscribe(this, kind, name);
    server.eventFeeds.noteSubscription(name);
  }

  /** Whether the user's ACL still permits every subscription. */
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
    this.send(delivery.encodeWith(this.#form));
  }

  send(bytes: Buffer): void {
    if (this.#isDisconnected) return;
    const { socket } = this.transport;
    if (!this.#isCorked) {
      this.#isCorked = true;
      socket.cork();
      this.#context.listeners.scheduleFlush(this);
    }
    this.transport.send(bytes);
    const { hardBytes } = this.#context.server.config.current.clientOutputBufferLimit.pubsub;
    if (hardBytes > 0 && socket.writableLength > hardBytes) this.#disconnect();
  }

  flush(): void {
    this.#isCorked = false;
    this.transport.socket.uncork();
  }

  /** Disconnects the client if it has left too much output unread for too long. */
  checkOutputLimit(now: number): void {
    if (this.#isDisconnected) return;
    const { pubsub } = this.#context.server.config.current.clientOutputBufferLimit;
    if (exceedsOutputLimit(this.#watch, this.#unread(), pubsub, now)) this.#disconnect();
  }

  #unread(): Unread {
    const { bytesWritten, writableLength } = this.transport.socket;
    return { pending: writableLength, buffered: writableLength, taken: bytesWritten - writableLength };
  }

  #disconnect(): void {
    const { clients, log } = this.#context.server;
    this.#isDisconnected = true;
    clients.outputLimitClosed++;
    log.verbose('closing a listener', { address: this.transport.socket.remoteAddress, reason: 'it does not read' });
    this.transport.socket.destroy();
  }
}
