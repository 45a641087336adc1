/**
 * The subscription registry, which fans a message out to its subscribers. A topic is a channel, a pattern or a shard
 * channel. Each subscriber also lists its own topics, so that it can be removed from them on disconnect.
 *
 * Next: resp-subscriber.ts, or http/channels for HTTP subscribers.
 */
import { matchesGlob } from '../../base/glob.js';
import { atOnce, type Steps } from '../scheduling/slices.js';
import { Delivery, type Heads, headsOf, type MessageKind, type Name } from './delivery.js';
import type { MessageRun } from './message-run.js';
import type { Posts } from './posts.js';

export type TopicKind = 'channel' | 'pattern' | 'shard';

/** A topic exists only while it has subscribers. */
export interface Topic {
  readonly name: Name;
  readonly subscribers: Set<Subscriber>;
  /** Number of subscribers that need messages one at a time. */
  unbatched: number;
  /** The encoded message prefix. Undefined for a pattern, where it depends on the channel. */
  readonly heads: Heads | undefined;
}

type Topics = Map<Name, Topic>;

/** One subscriber's topics, in subscription order. */
export class Subscriptions {
  readonly channel: Topics = new Map();
  readonly pattern: Topics = new Map();
  readonly shard: Topics = new Map();

  get size(): number {
    return this.channel.size + this.pattern.size + this.shard.size;
  }
}

/** A receiver of messages, usually a connection. */
export interface Subscriber {
  readonly subscriptions: Subscriptions;
  /** Accepts several messages as one encoded text. */
  readonly takesSeveral?: boolean;
  /** Called synchronously for each message. `delivery` is valid only during the call. Must not subscribe or throw. */
  take(delivery: Delivery): void;
}

/** The registry's interface for commands and other protocols. */
export interface PubSub {
  /** Returns false if already subscribed. */
  subscribe(subscriber: Subscriber, kind: TopicKind, name: Name): boolean;
  /** Returns false if not subscribed. */
  unsubscribe(subscriber: Subscriber, kind: TopicKind, name: Name): boolean;
  unsubscribeAll(subscriber: Subscriber): void;
  /** Like `unsubscribeAll`, in slices. */
  endAll(subscriber: Subscriber): Steps<void>;
  /** Sends a byte range to a channel's subscribers. Returns the number of receivers. */
  publish(channel: Name, from: Uint8Array, start: number, end: number): number;
  /** Publishes a run of encoded messages. Returns undefined, sending nothing, if they must go one at a time. */
  publishRun(channel: Name, run: MessageRun): number | undefined;
  /** Like `publish`, for a shard channel. */
  publishToShard(channel: Name, from: Uint8Array, start: number, end: number): number;
  names(kind: TopicKind): IterableIterator<Name>;
  count(kind: TopicKind): number;
  subscribersOf(kind: TopicKind, name: Name): number;
}

const KINDS: Readonly<Record<TopicKind, MessageKind>> = { channel: 'message', pattern: 'pmessage', shard: 'smessage' };

export class PubSubRegistry implements PubSub {
  readonly #topics: Readonly<Record<TopicKind, Topics>> = { channel: new Map(), pattern: new Map(), shard: new Map() };
  readonly #delivery: Delivery;

  constructor(posts: Posts) {
    this.#delivery = new Delivery(posts);
  }

  subscribe(subscriber: Subscriber, kind: TopicKind, name: Name): boolean {
    const own = subscriber.subscriptions[kind];
    if (own.has(name)) return false;
    const topics = this.#topics[kind];
    let topic = topics.get(name);
    if (topic === undefined) {
      const heads = kind === 'pattern' ? undefined : headsOf(KINDS[kind], name);
      topic = { name, subscribers: new Set(), unbatched: 0, heads };
      topics.set(name, topic);
    }
    topic.subscribers.add(subscriber);
    if (subscriber.takesSeveral !== true) topic.unbatched++;
    own.set(name, topic);
    return true;
  }

  unsubscribe(subscriber: Subscriber, kind: TopicKind, name: Name): boolean {
    const own = subscriber.subscriptions[kind];
    const topic = own.get(name);
    if (topic === undefined) return false;
    own.delete(name);
    topic.subscribers.delete(subscriber);
    if (subscriber.takesSeveral !== true) topic.unbatched--;
    if (topic.subscribers.size === 0) this.#topics[kind].delete(name);
    return true;
  }

  unsubscribeAll(subscriber: Subscriber): void {
    atOnce(this.endAll(subscriber));
  }

  *endAll(subscriber: Subscriber): Steps<void> {
    for (const kind of ['channel', 'pattern', 'shard'] as const) {
      for (const name of subscriber.subscriptions[kind].keys()) {
        this.unsubscribe(subscriber, kind, name);
        yield;
      }
    }
  }

  publish(channel: Name, from: Uint8Array, start: number, end: number): number {
    this.#delivery.setPayload(from, start, end);
    const topic = this.#topics.channel.get(channel);
    const direct = topic === undefined ? 0 : this.#deliver(topic, 'message', channel);
    return this.#topics.pattern.size === 0 ? direct : direct + this.#deliverToPatterns(channel);
  }

  publishRun(channel: Name, run: MessageRun): number | undefined {
    if (this.#topics.pattern.size !== 0) return undefined;
    const topic = this.#topics.channel.get(channel);
    if (topic === undefined) return 0;
    if (topic.unbatched !== 0) return undefined;
    const delivery = this.#delivery.ofRun(run);
    for (const subscriber of topic.subscribers) subscriber.take(delivery);
    return topic.subscribers.size;
  }

  publishToShard(channel: Name, from: Uint8Array, start: number, end: number): number {
    const topic = this.#topics.shard.get(channel);
    if (topic === undefined) return 0;
    this.#delivery.setPayload(from, start, end);
    return this.#deliver(topic, 'smessage', channel);
  }

  #deliver({ subscribers, heads }: Topic, kind: MessageKind, channel: Name): number {
    const delivery = this.#delivery.as(kind, channel, undefined, heads as Heads);
    for (const subscriber of subscribers) subscriber.take(delivery);
    return subscribers.size;
  }

  #deliverToPatterns(channel: Name): number {
    let receivers = 0;
    for (const { name: pattern, subscribers } of this.#topics.pattern.values()) {
      if (!matchesGlob(pattern, channel)) continue;
      const delivery = this.#delivery.as('pmessage', channel, pattern, headsOf('pmessage', pattern, channel));
      for (const subscriber of subscribers) subscriber.take(delivery);
      receivers += subscribers.size;
    }
    return receivers;
  }

  names(kind: TopicKind): IterableIterator<Name> {
    return this.#topics[kind].keys();
  }

  count(kind: TopicKind): number {
    return this.#topics[kind].size;
  }

  subscribersOf(kind: TopicKind, name: Name): number {
    return this.#topics[kind].get(name)?.subscribers.size ?? 0;
  }
}
