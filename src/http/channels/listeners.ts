/** All who listen over HTTP: they are written to at the end of a turn, looked after while they are there, and told to go. */

import type { User } from '../../acceptor/acl/user.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import type { PubSubParts } from '../../acceptor/pubsub/parts.js';
import type { Listener } from './listener.js';

type Parts = Environment & ClientParts & PubSubParts;

/** How often it is looked for those who do not read. */
const REVIEW_MS = 1000;

export class Listeners {
  readonly #server: Parts;
  readonly #all = new Set<Listener>();
  #waiting: Listener[] = [];
  #timer: NodeJS.Timeout | undefined;
  /** Seconds of reviews since the last heartbeat. */
  #sinceBeat = 0;

  constructor(server: Parts) {
    this.#server = server;
    server.access.onChanged((user, isGone) => this.#reviewUser(user, isGone));
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  count(kind: Listener['outlet']['kind']): number {
    let count = 0;
    for (const { outlet } of this.#all) if (outlet.kind === kind) count++;
    return count;
  }

  /** It stays until its socket closes. */
  add(listener: Listener): void {
    this.#all.add(listener);
    this.#timer ??= setInterval(() => this.#review(), REVIEW_MS);
    listener.outlet.socket.once('close', () => this.#remove(listener));
  }

  #remove(listener: Listener): void {
    this.#server.pubsub.unsubscribeAll(listener);
    this.#all.delete(listener);
    if (!this.isEmpty) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /** Has a listener flushed when the messages of this turn have been sent to all. */
  atEndOfTurn(listener: Listener): void {
    if (this.#waiting.push(listener) === 1) setImmediate(this.#flush);
  }

  readonly #flush = (): void => {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const listener of waiting) listener.flush();
  };

  #review(): void {
    const now = this.#server.elapsed();
    for (const listener of this.#all) listener.review(now);
    if (++this.#sinceBeat < this.#server.config.current.httpHeartbeat) return;
    this.#sinceBeat = 0;
    for (const { outlet } of this.#all) if (!outlet.beat()) outlet.socket.destroy();
  }

  /** Whoever may no longer listen must go. */
  #reviewUser(user: User, isGone: boolean): void {
    for (const listener of this.#all) {
      if (listener.user === user && (isGone || !listener.isAllowed)) listener.outlet.socket.destroy();
    }
  }

  /** Tells all that the server ends. */
  end(): void {
    this.#flush();
    for (const { outlet } of this.#all) outlet.end();
  }

  /** Whoever has not gone by now. */
  destroy(): void {
    for (const { outlet } of this.#all) outlet.socket.destroy();
  }
}
