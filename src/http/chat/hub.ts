/** Shares one subscription and one presence poll among this server's browser sessions in a chat room. */

import type { Delivery } from '../../acceptor/pubsub/delivery.js';
import { type Subscriber, Subscriptions } from '../../acceptor/pubsub/registry.js';
import { nameOfText } from '../channels/names.js';
import type { HttpContext } from '../context.js';
import { type Call, eventOf, movesBetween, Room } from './room/index.js';

/** Expired presence keys publish nothing, so only polling finds them. */
const POLL_MS = 2000;

/** A recipient of room events. */
export interface Member {
  send(document: object): void;
}

export class Hub implements Subscriber {
  readonly subscriptions = new Subscriptions();
  readonly room: Room;
  readonly #context: HttpContext;
  readonly #members = new Set<Member>();
  #people: readonly string[] = [];
  #timer: NodeJS.Timeout | undefined;
  #refreshing: Promise<void> | undefined;
  /** A refresh was requested after the last one started. */
  #isStale = false;

  constructor(context: HttpContext, call: Call, name: string) {
    this.#context = context;
    this.room = new Room(call, name);
  }

  get isEmpty(): boolean {
    return this.#members.size === 0;
  }

  add(member: Member): void {
    this.#members.add(member);
    if (this.#timer !== undefined) return;
    this.#context.server.pubsub.subscribe(this, 'channel', nameOfText(this.room.channel));
    this.#timer = setInterval(() => void this.refresh(), POLL_MS);
  }

  remove(member: Member): void {
    this.#members.delete(member);
    if (!this.isEmpty) return;
    this.#context.server.pubsub.unsubscribeAll(this);
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  take(delivery: Delivery): void {
    const event = eventOf(delivery.payload().toString());
    if (event?.type === 'message') this.#broadcast(event);
    else if (event !== undefined) void this.refresh();
  }

  #broadcast(document: object): void {
    for (const member of this.#members) member.send(document);
  }

  /** Reloads the list of people and broadcasts any change. Resolves when the list is current. */
  refresh(): Promise<void> {
    this.#isStale = true;
    this.#refreshing ??= this.#refreshWhileStale().finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  async #refreshWhileStale(): Promise<void> {
    try {
      while (this.#isStale) {
        this.#isStale = false;
        this.#setPeople(await this.room.people());
      }
    } catch (error) {
      // The next poll retries.
      const { isStopping, log } = this.#context.server;
      if (!isStopping()) log.warning('a look into a chat room failed', { error: String(error) });
    }
  }

  #setPeople(people: readonly string[]): void {
    const moves = movesBetween(this.#people, people);
    this.#people = people;
    if (moves.come.length + moves.gone.length > 0) this.#broadcast({ type: 'people', people, ...moves });
  }

  get people(): readonly string[] {
    return this.#people;
  }
}
