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
import { keysRefusal } from '../key-access.js';
import { Problem } from '../problem.js';
import { Backlog } from './backlog.js';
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
  readonly server: Environment & ClientParts & PubSubParts;
  readonly listeners: { scheduleFlush(listener: Listener): void };
}

const NOTHING = Buffer.alloc(0);

export class Listener implements Subscriber {
  readonly subscriptions = new Subscriptions();
  readonly transport: Transport;
  readonly user: User;
  /** False on Upstash's port, where only the token decides. */
  obeysHttpApi = true;
  readonly #context: ListenerContext;
  readonly #form: MessageEncoder;
  readonly #watch: UnreadWatch = { taken: 0, stalledSince: 0, aboveSince: 0 };
  /** Set while messages wait for the socket to take the earlier ones. */
  #backlog: Backlog | undefined;
  #isCorked = false;
  #isDisconnected = false;

  constructor(context: ListenerContext, transport: Transport, form: MessageEncoder, user: User) {
    this.#context = context;
    this.transport = transport;
    this.#form = form;
    this.user = user;
  }

  /** Throws a Problem if the user lacks permission or the connection has too many subscriptions. */
  listen(kind: TopicKind, name: Name): void {
    const { server } = this.#context;
    checkChannel(this.#context, 'subscribe', kind, name, this.user);
    const limit = server.config.current.httpBatchLimit;
    if (this.subscriptions.size >= limit && !this.subscriptions[kind].has(name)) {
      throw new Problem(413, `at most ${limit} channels and patterns on one connection (http-batch-limit)`);
    }
    server.pubsub.subscribe(this, kind, name);
  }

  /** Whether `http-api` and the user's ACL still permit every subscription. */
  get isAllowed(): boolean {
    if (this.obeysHttpApi && keysRefusal(this.#context.server, this.transport.socket, this.user)) return false;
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
    if (this.#backlog === undefined && !this.#isCorked && socket.writableLength !== 0 && socket.writable) {
      this.#backlog = new Backlog();
      socket.write(NOTHING, this.#catchUp);
    }
    if (this.#backlog === undefined) this.#write(bytes);
    else this.#backlog.add(bytes);
    const { hardBytes } = this.#context.server.config.current.clientOutputBufferLimit.pubsub;
    if (hardBytes > 0 && this.#unreadBytes > hardBytes) this.#dropAsSlow();
  }

  readonly #write = (bytes: Buffer): void => {
    if (!this.#isCorked) {
      this.#isCorked = true;
      this.transport.socket.cork();
      this.#context.listeners.scheduleFlush(this);
    }
    this.transport.send(bytes);
  };

  /** Called when the socket has taken all that was written, or has failed. */
  readonly #catchUp = (error?: Error | null): void => {
    const backlog = this.#backlog;
    const { socket } = this.transport;
    if (backlog === undefined) return;
    const isOpen = !error && socket.writable;
    while (isOpen && !backlog.isEmpty && socket.writableLength < socket.writableHighWaterMark)
      backlog.sendSome(this.#write);
    if (isOpen && !backlog.isEmpty) socket.write(NOTHING, this.#catchUp);
    else this.#backlog = undefined;
  };

  /** Closes gracefully, after the messages that wait. */
  end(): void {
    while (this.#backlog?.isEmpty === false) this.#backlog.sendSome(this.#write);
    this.flush();
    this.transport.end();
  }

  get #unreadBytes(): number {
    return this.transport.socket.writableLength + (this.#backlog?.bytes ?? 0);
  }

  disconnect(): void {
    this.transport.socket.destroy();
  }

  flush(): void {
    this.#isCorked = false;
    this.transport.socket.uncork();
  }

  /** Disconnects the client if it has left too much output unread for too long. */
  checkOutputLimit(now: number): void {
    if (this.#isDisconnected) return;
    const { pubsub } = this.#context.server.config.current.clientOutputBufferLimit;
    if (exceedsOutputLimit(this.#watch, this.#unread(), pubsub, now)) this.#dropAsSlow();
  }

  #unread(): Unread {
    const { bytesWritten, writableLength } = this.transport.socket;
    return { pending: this.#unreadBytes, buffered: this.#unreadBytes, taken: bytesWritten - writableLength };
  }

  #dropAsSlow(): void {
    const { clients, log } = this.#context.server;
    this.#isDisconnected = true;
    this.#backlog = undefined;
    clients.outputLimitClosed++;
    log.verbose('closing a listener', { address: this.transport.socket.remoteAddress, reason: 'it does not read' });
    this.transport.socket.destroy();
  }
}
