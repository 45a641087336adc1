/** The set of HTTP subscribers: flushes them, sends heartbeats, enforces limits and closes them at shutdown. */

import type { User } from '../../acceptor/acl/user.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import type { PubSubParts } from '../../acceptor/pubsub/parts.js';
import type { Listener } from './listener.js';

type Parts = Environment & ClientParts & PubSubParts;

/** Interval between output limit checks. */
const CHECK_MS = 1000;

export class Listeners {
  readonly #server: Parts;
  readonly #all = new Set<Listener>();
  #waiting: Listener[] = [];
  #timer: NodeJS.Timeout | undefined;
  /** Seconds since the last heartbeat. */
  #sinceBeat = 0;

  constructor(server: Parts) {
    this.#server = server;
    server.access.onChanged((user, isGone) => this.#checkUser(user, isGone));
    // A later option of the same CONFIG SET may be refused, which takes this one back.
    server.config.on('http-api', () => queueMicrotask(() => this.#checkApi()));
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  count(kind: Listener['transport']['kind']): number {
    let count = 0;
    for (const { transport } of this.#all) if (transport.kind === kind) count++;
    return count;
  }

  /** Tracks the listener until its socket closes. */
  add(listener: Listener): void {
    this.#all.add(listener);
    this.#timer ??= setInterval(() => this.#check(), CHECK_MS);
    listener.transport.socket.once('close', () => this.#remove(listener));
  }

  #remove(listener: Listener): void {
    this.#server.pubsub.unsubscribeAll(listener);
    this.#all.delete(listener);
    if (!this.isEmpty) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /** Schedules a flush at the end of this event loop iteration. */
  scheduleFlush(listener: Listener): void {
    if (this.#waiting.push(listener) === 1) setImmediate(this.#flush);
  }

  readonly #flush = (): void => {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const listener of waiting) listener.flush();
  };

  #check(): void {
    const now = this.#server.elapsed();
    for (const listener of this.#all) listener.checkOutputLimit(now);
    if (++this.#sinceBeat < this.#server.config.current.httpHeartbeat) return;
    this.#sinceBeat = 0;
    for (const { transport } of this.#all) if (!transport.heartbeat()) transport.socket.destroy();
  }

  /** Disconnects the user's listeners if the user was deleted or lost access to one of their subscriptions. */
  #checkUser(user: User, isGone: boolean): void {
    for (const listener of this.#all) {
      if (listener.user === user && (isGone || !listener.isAllowed)) listener.transport.socket.destroy();
    }
  }

  #checkApi(): void {
    for (const listener of this.#all) if (!listener.isAllowed) listener.transport.socket.destroy();
  }

  /** Starts a graceful close of all listeners. */
  end(): void {
    for (const listener of this.#all) listener.end();
  }

  /** Force-closes the remaining listeners. */
  destroy(): void {
    for (const { transport } of this.#all) transport.socket.destroy();
  }
}
