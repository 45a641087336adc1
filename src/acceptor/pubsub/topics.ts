/**
 * The topics of one kind and their subscribers. Neither a topic nor a subscription is an object: with 100,000 of them,
 * garbage collection and the growth of a Map would stop the acceptor for milliseconds.
 *
 * A *link* is one subscription. It is in two lists, its topic's and its subscriber's, in the order of subscribing. A
 * list ends with 0, and its first link's PREVIOUS is the last link.
 */
import { randomInt } from 'node:crypto';
import { IntRows } from '../../base/int-rows.js';
import { type Entry, NameTable, pairOf } from '../../base/name-table.js';
import type { Delivery, Name } from './delivery.js';

// A topic's fields. A topic exists only while it has subscribers.
const FIRST_LINK = 0;
const SUBSCRIBERS = 1;
/** Subscribers that need messages one at a time. */
const UNBATCHED = 2;
const TOPIC_FIELDS = 3;

// A link's fields. Each list has two: the next link and, at PREVIOUS from it, the previous one.
const RECEIVER = 0;
const OF_TOPIC = 1;
const OF_RECEIVER = 3;
const LINK_FIELDS = 5;
const PREVIOUS = 1;

/** A Map of this size still grows within a slice. */
const QUICK_NAMES = 4096;
/** From this many subscribers on, delivery keeps them in an array, which is faster to walk than the links. */
const AUDIENCE_MIN = 8;

export interface Receiver {
  /** Accepts several messages as one encoded text. */
  readonly takesSeveral?: boolean;
  readonly isClusterClient?: boolean;
  /** Called synchronously for each message. `delivery` is valid only during the call. Must not subscribe or throw. */
  take(delivery: Delivery): void;
  /** Closes its connection, because it may have missed a message. One that has no connection of its own needs none. */
  disconnect?(): void;
}

/** One subscriber's topics of one kind. Only `Topics` changes the fields. */
export class OwnTopics {
  size = 0;
  /** Undefined while `size` is 0. */
  topics: Topics | undefined;
  id = 0;
  firstLink: Entry = 0;

  has(name: Name): boolean {
    return this.topics !== undefined && this.topics.linkOf(this, name) !== 0;
  }

  get oldest(): Name | undefined {
    return this.topics?.nameOfLink(this.firstLink);
  }

  /** The subscriptions must not change during the iteration. */
  keys(): Iterable<Name> {
    return this.topics?.namesFrom(this.firstLink) ?? [];
  }
}

/** The next topic of an iteration. It moves on if that topic is removed. */
interface Cursor {
  next: Entry;
}

export class Topics {
  readonly #names = new NameTable(randomInt(2 ** 30), QUICK_NAMES);
  readonly #topics = new IntRows(TOPIC_FIELDS);
  /** Finds a link by topic and receiver id. Each entry is a link, and has the topic as its value. */
  readonly #pairs = new NameTable(randomInt(2 ** 30));
  readonly #links = new IntRows(LINK_FIELDS);
  readonly #receivers: (Receiver | undefined)[] = [];
  readonly #freeIds: number[] = [];
  /** By topic, until its subscribers change. */
  readonly #audiences = new Map<Entry, readonly Receiver[]>();
  /** By topic: the names that `sum` has needed. Patterns are matched at every PUBLISH. */
  readonly #texts: (Name | undefined)[] = [];
  readonly #sumCursor: Cursor = { next: 0 };
  readonly #cursors: Cursor[] = [this.#sumCursor];
  /** The next link of `deliver`. A receiver may be dropped for its output limit, and so unsubscribe meanwhile. */
  #nextLink: Entry = 0;

  get size(): number {
    return this.#names.size;
  }

  /** Returns the topic, or 0. */
  find(name: Name): Entry {
    return this.#names.find(name);
  }

  subscribers(topic: Entry): number {
    return topic === 0 ? 0 : this.#topics.get(topic, SUBSCRIBERS);
  }

  receiversOf(name: Name): readonly Receiver[] {
    const topic = this.find(name);
    return topic === 0 ? [] : (this.#audiences.get(topic) ?? this.#listAudience(topic));
  }

  takesSeveral(topic: Entry): boolean {
    return this.#topics.get(topic, UNBATCHED) === 0;
  }

  /** Returns the number of receivers. */
  deliver(topic: Entry, delivery: Delivery): number {
    const { isForClusterClients } = delivery;
    if (isForClusterClients !== undefined) {
      const all = this.#audiences.get(topic) ?? this.#listAudience(topic);
      return deliverToAll(
        all.filter(({ isClusterClient = false }) => isClusterClient === isForClusterClients),
        delivery,
      );
    }
    if (this.#topics.get(topic, SUBSCRIBERS) >= AUDIENCE_MIN) {
      return deliverToAll(this.#audiences.get(topic) ?? this.#listAudience(topic), delivery);
    }
    const links = this.#links;
    let count = 0;
    for (let link = this.#topics.get(topic, FIRST_LINK); link !== 0; link = this.#nextLink, count++) {
      this.#nextLink = links.get(link, OF_TOPIC);
      (this.#receivers[links.get(link, RECEIVER)] as Receiver).take(delivery);
    }
    return count;
  }

  #listAudience(topic: Entry): readonly Receiver[] {
    const audience: Receiver[] = [];
    for (let link = this.#topics.get(topic, FIRST_LINK); link !== 0; link = this.#links.get(link, OF_TOPIC)) {
      audience.push(this.#receivers[this.#links.get(link, RECEIVER)] as Receiver);
    }
    this.#audiences.set(topic, audience);
    return audience;
  }

  /** Adds up the results of `visit` for all topics, oldest first. */
  sum(visit: (topic: Entry, name: Name, channel: Name) => number, channel: Name): number {
    const cursor = this.#sumCursor;
    let sum = 0;
    for (let topic = this.#names.oldest; topic !== 0; topic = cursor.next) {
      cursor.next = this.#names.newer(topic);
      this.#texts[topic] ??= this.#names.name(topic);
      sum += visit(topic, this.#texts[topic] as Name, channel);
    }
    return sum;
  }

  /** Topics may come and go during the iteration. */
  *names(): Generator<Name, void> {
    const cursor: Cursor = { next: 0 };
    this.#cursors.push(cursor);
    try {
      for (let topic = this.#names.oldest; topic !== 0; topic = cursor.next) {
        cursor.next = this.#names.newer(topic);
        yield this.#names.name(topic);
      }
    } finally {
      this.#cursors.splice(this.#cursors.indexOf(cursor), 1);
    }
  }

  /** Returns 0 if not subscribed. */
  linkOf(own: OwnTopics, name: Name): Entry {
    const topic = own.size === 0 ? 0 : this.find(name);
    return topic === 0 ? 0 : this.#pairs.find(pairOf(topic, own.id));
  }

  nameOfLink(link: Entry): Name {
    return this.#names.name(this.#pairs.value(link));
  }

  /** The names of a link and of its subscriber's later ones. */
  *namesFrom(first: Entry): Generator<Name, void> {
    for (let link = first; link !== 0; link = this.#links.get(link, OF_RECEIVER)) yield this.nameOfLink(link);
  }

  /** The subscription must be new. */
  add(receiver: Receiver, own: OwnTopics, name: Name): void {
    if (own.size++ === 0) {
      own.topics = this;
      own.id = this.#freeIds.pop() ?? this.#receivers.length;
      this.#receivers[own.id] = receiver;
    }
    const topic = this.find(name) || this.#addTopic(name);
    const link = this.#pairs.add(pairOf(topic, own.id), topic);
    this.#links.set(link, RECEIVER, own.id);
    this.#topics.set(topic, FIRST_LINK, this.#append(this.#topics.get(topic, FIRST_LINK), link, OF_TOPIC));
    own.firstLink = this.#append(own.firstLink, link, OF_RECEIVER);
    this.#count(topic, own, 1);
  }

  remove(own: OwnTopics, link: Entry): void {
    const topic = this.#pairs.value(link);
    if (this.#nextLink === link) this.#nextLink = this.#links.get(link, OF_TOPIC);
    this.#topics.set(topic, FIRST_LINK, this.#unlink(this.#topics.get(topic, FIRST_LINK), link, OF_TOPIC));
    own.firstLink = this.#unlink(own.firstLink, link, OF_RECEIVER);
    this.#pairs.remove(link);
    this.#count(topic, own, -1);
    if (this.subscribers(topic) === 0) this.#removeTopic(topic);
    if (--own.size !== 0) return;
    own.topics = undefined;
    this.#receivers[own.id] = undefined;
    this.#freeIds.push(own.id);
  }

  #addTopic(name: Name): Entry {
    const topic = this.#names.add(name, 0);
    for (let field = 0; field < TOPIC_FIELDS; field++) this.#topics.set(topic, field, 0);
    return topic;
  }

  #removeTopic(topic: Entry): void {
    for (const cursor of this.#cursors) if (cursor.next === topic) cursor.next = this.#names.newer(topic);
    if (topic < this.#texts.length) this.#texts[topic] = undefined;
    this.#names.remove(topic);
    if (this.size !== 0) return;
    this.#topics.shrink();
    this.#links.shrink();
    this.#texts.length = 0;
  }

  #count(topic: Entry, { id }: OwnTopics, change: number): void {
    const topics = this.#topics;
    this.#audiences.delete(topic);
    topics.set(topic, SUBSCRIBERS, topics.get(topic, SUBSCRIBERS) + change);
    if (this.#receivers[id]?.takesSeveral !== true) topics.set(topic, UNBATCHED, topics.get(topic, UNBATCHED) + change);
  }

  /** This and `#unlink` return the list's new first link. */
  #append(first: Entry, link: Entry, list: number): Entry {
    const links = this.#links;
    const last = first === 0 ? link : links.get(first, list + PREVIOUS);
    links.set(last, list, link);
    links.set(link, list, 0);
    links.set(link, list + PREVIOUS, last);
    links.set(first || link, list + PREVIOUS, link);
    return first || link;
  }

  #unlink(first: Entry, link: Entry, list: number): Entry {
    const links = this.#links;
    const next = links.get(link, list);
    const previous = links.get(link, list + PREVIOUS);
    links.set(next || first, list + PREVIOUS, previous);
    if (link === first) return next;
    links.set(previous, list, next);
    return first;
  }
}

function deliverToAll(audience: readonly Receiver[], delivery: Delivery): number {
  for (let i = 0; i < audience.length; i++) (audience[i] as Receiver).take(delivery);
  return audience.length;
}
