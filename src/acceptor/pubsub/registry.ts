/**
 * The subscription registry, which fans a message out to its subscribers. A topic is a channel, a pattern or a shard
 * channel. Each subscriber also lists its own topics, so that it can be removed from them on disconnect.
 *
 * Next: topics.ts, then resp-subscriber.ts, or http/channels for HTTP subscribers.
 */

import { matchesGlob } from '../../base/glob.js';
import { monotonic } from '../../base/system/clocks.js';
import { atOnce, type Steps } from '../scheduling/slices.js';
import { Delivery, type Name } from './delivery.js';
import type { MessageRun } from './message-run.js';
import type { Posts } from './posts.js';
import { OwnTopics, type Receiver, Topics } from './topics.js';

export type TopicKind = 'channel' | 'pattern' | 'shard';

/** One subscriber's topics, in subscription order. */
export class Subscriptions {
  readonly channel = new OwnTopics();
  readonly pattern = new OwnTopics();
  readonly shard = new OwnTopics();
  /** Since when there has been any, on the monotonic clock. */
  since = 0;

  get size(): number {
    return this.channel.size + this.pattern.size + this.shard.size;
  }
}

/** A receiver of messages, usually a connection. */
export interface Subscriber extends Receiver {
  readonly subscriptions: Subscriptions;
}

export interface Audience {
  /** Sends a byte range to a channel's subscribers. Returns the number of receivers. */
  publish(channel: Name, from: Uint8Array, start: number, end: number): number;
}

/** The registry's interface for commands and other protocols. */
export interface PubSub extends Audience {
  /** The subscribers that take this node for the whole cluster, and the others. */
  readonly plainClients: Audience;
  readonly clusterClients: Audience;
  /** Returns false if already subscribed. */
  subscribe(subscriber: Subscriber, kind: TopicKind, name: Name): boolean;
  /** Returns false if not subscribed. */
  unsubscribe(subscriber: Subscriber, kind: TopicKind, name: Name): boolean;
  unsubscribeAll(subscriber: Subscriber): void;
  /** Like `unsubscribeAll`, in slices. */
  endAll(subscriber: Subscriber): Steps<void>;
  /** Publishes a run of encoded messages. Returns undefined, sending nothing, if they must go one at a time. */
  publishRun(channel: Name, run: MessageRun): number | undefined;
  /** Like `publish`, for a shard channel. */
  publishToShard(channel: Name, from: Uint8Array, start: number, end: number): number;
  names(kind: TopicKind): IterableIterator<Name>;
  count(kind: TopicKind): number;
  subscribersOf(kind: TopicKind, name: Name): number;
  /** The number of receivers that `publish` would report. Sends nothing. */
  receiversOf(channel: Name): number;
  /** Disconnects all who may listen to a channel that begins with `start`, or with `isWhole` to that very channel. */
  closeSubscribers(start: Name, isWhole: boolean, sparesClusterClients?: boolean): void;
  /** Disconnects all who have been subscribed since `time` or longer. */
  closeSubscribersSince(time: number): void;
}

/** The read-only queries about subscriptions. */
export type Counts = Pick<PubSub, 'names' | 'count' | 'subscribersOf' | 'receiversOf'>;

/** False only if no name that begins with `start` matches the pattern. */
function mayMatchAfter(pattern: Name, start: Name): boolean {
  const literal = pattern.split(/[*?[\\]/, 1)[0] as string;
  return literal.startsWith(start) || (literal !== pattern && start.startsWith(literal));
}

export class PubSubRegistry implements PubSub {
  readonly #topics = { channel: new Topics(), pattern: new Topics(), shard: new Topics() } as const;
  readonly #delivery: Delivery;
  readonly plainClients = this.#only(false);
  readonly clusterClients = this.#only(true);

  constructor(posts: Posts) {
    this.#delivery = new Delivery(posts);
  }

  subscribe(subscriber: Subscriber, kind: TopicKind, name: Name): boolean {
    const own = subscriber.subscriptions[kind];
    if (own.has(name)) return false;
    if (subscriber.subscriptions.size === 0) subscriber.subscriptions.since = monotonic();
    this.#topics[kind].add(subscriber, own, name);
    return true;
  }

  unsubscribe(subscriber: Subscriber, kind: TopicKind, name: Name): boolean {
    const own = subscriber.subscriptions[kind];
    const link = this.#topics[kind].linkOf(own, name);
    if (link !== 0) this.#topics[kind].remove(own, link);
    return link !== 0;
  }

  unsubscribeAll(subscriber: Subscriber): void {
    atOnce(this.endAll(subscriber));
  }

  *endAll(subscriber: Subscriber): Steps<void> {
    for (const kind of ['channel', 'pattern', 'shard'] as const) {
      const own = subscriber.subscriptions[kind];
      while (own.size !== 0) {
        this.#topics[kind].remove(own, own.firstLink);
        yield;
      }
    }
  }

  publish(channel: Name, from: Uint8Array, start: number, end: number): number {
    const { channel: channels, pattern: patterns } = this.#topics;
    this.#delivery.setPayload(from, start, end);
    const topic = channels.find(channel);
    const direct = topic === 0 ? 0 : channels.deliver(topic, this.#delivery.as('message', channel));
    return patterns.size === 0 ? direct : direct + patterns.sum(this.#deliverIfMatching, channel);
  }

  #only(clusterClients: boolean): Audience {
    return {
      publish: (...message) => {
        this.#delivery.isForClusterClients = clusterClients;
        const count = this.publish(...message);
        this.#delivery.isForClusterClients = undefined;
        return count;
      },
    };
  }

  readonly #deliverIfMatching = (topic: number, pattern: Name, channel: Name): number => {
    if (!matchesGlob(pattern, channel)) return 0;
    return this.#topics.pattern.deliver(topic, this.#delivery.as('pmessage', channel, pattern));
  };

  publishRun(channel: Name, run: MessageRun): number | undefined {
    const { channel: channels, pattern: patterns } = this.#topics;
    if (patterns.size !== 0) return undefined;
    const topic = channels.find(channel);
    if (topic === 0) return 0;
    return channels.takesSeveral(topic) ? channels.deliver(topic, this.#delivery.ofRun(run)) : undefined;
  }

  publishToShard(channel: Name, from: Uint8Array, start: number, end: number): number {
    const topic = this.#topics.shard.find(channel);
    if (topic === 0) return 0;
    this.#delivery.setPayload(from, start, end);
    return this.#topics.shard.deliver(topic, this.#delivery.as('smessage', channel));
  }

  names(kind: TopicKind): IterableIterator<Name> {
    return this.#topics[kind].names();
  }

  count(kind: TopicKind): number {
    return this.#topics[kind].size;
  }

  receiversOf(channel: Name): number {
    const patterns = this.#topics.pattern;
    const matching = (topic: number, pattern: Name) =>
      matchesGlob(pattern, channel) ? patterns.subscribers(topic) : 0;
    return this.subscribersOf('channel', channel) + patterns.sum(matching, channel);
  }

  closeSubscribers(start: Name, isWhole: boolean, sparesClusterClients = false): void {
    const { channel, pattern } = this.#topics;
    const mayMatch = (glob: Name): boolean => (isWhole ? matchesGlob(glob, start) : mayMatchAfter(glob, start));
    const channels = isWhole ? [start] : [...channel.names()].filter((name) => name.startsWith(start));
    const receivers = [
      ...channels.flatMap((name) => channel.receiversOf(name)),
      ...[...pattern.names()].filter(mayMatch).flatMap((name) => pattern.receiversOf(name)),
    ];
    for (const receiver of new Set(receivers))
      if (!(sparesClusterClients && receiver.isClusterClient)) receiver.disconnect?.();
  }

  closeSubscribersSince(time: number): void {
    const all = Object.values(this.#topics).flatMap((topics) =>
      [...topics.names()].flatMap((name) => topics.receiversOf(name) as readonly Subscriber[]),
    );
    for (const subscriber of new Set(all)) if (subscriber.subscriptions.since <= time) subscriber.disconnect?.();
  }

  subscribersOf(kind: TopicKind, name: Name): number {
    const topics = this.#topics[kind];
    return topics.subscribers(topics.find(name));
  }
}
