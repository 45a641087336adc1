/**
 * Publishes a client's message on this node and forwards it to the rest of the cluster, in one batch with the others of
 * its turn. No publisher waits for that, and nothing is sent twice. Instead, a node that has missed a batch closes its
 * subscribers (marks.ts).
 *
 * Next: registry.ts for this node's subscribers, replication/peers/broadcast.ts for the other nodes of its group, and
 * partition/everywhere/publish.ts for other groups.
 */
import { monotonic } from '../../base/system/clocks.js';
import { copyOf } from '../../shards/wasm/copy.js';
import type { Name } from './delivery.js';
import { HeardMarks, MARK_CHANNEL, OwnMarks } from './marks.js';
import type { MessageRun } from './message-run.js';
import type { PubSub } from './registry.js';

/** A batch ends with the message that reaches this size. */
export const BATCH_BYTES = 256 * 1024;
/** What a message adds to a batch besides its channel and payload. */
export const HEAD_BYTES = 9;

/** Its bytes must not change. */
export type Message = readonly [isShard: boolean, channel: Name, payload: Uint8Array];

/** Sends messages to other nodes. Each of those gets all of them, or none. */
export type Forward = (messages: readonly Message[]) => void;

export class Publisher implements Pick<PubSub, 'publish' | 'publishRun' | 'publishToShard'> {
  readonly #pubsub: PubSub;
  readonly #own = new OwnMarks();
  readonly #heard = new HeardMarks(this.#own, (publishedBy) => this.#pubsub.closeSubscribersSince(publishedBy));
  #batch: Message[] = [];
  #bytes = 0;
  /** Set in cluster mode. */
  forward: Forward | undefined;
  /** Forwards to the other groups. Used only together with `forward`. */
  relay: { readonly forward: Forward; readonly isSending: boolean } | undefined;

  constructor(pubsub: PubSub) {
    this.#pubsub = pubsub;
  }

  /** Returns the number of receivers on this node. */
  publish(channel: Name, from: Uint8Array, start: number, end: number): number {
    if (this.forward !== undefined) this.#passOn(false, channel, copyOf(from, start, end));
    return this.#pubsub.publish(channel, from, start, end);
  }

  publishRun(channel: Name, run: MessageRun): number | undefined {
    return this.forward === undefined ? this.#pubsub.publishRun(channel, run) : undefined;
  }

  publishToShard(channel: Name, from: Uint8Array, start: number, end: number): number {
    if (this.forward !== undefined && channel !== MARK_CHANNEL) this.#passOn(true, channel, copyOf(from, start, end));
    return this.#pubsub.publishToShard(channel, from, start, end);
  }

  #passOn(isShard: boolean, channel: Name, payload: Uint8Array): void {
    if (this.#batch.push([isShard, channel, payload]) === 1) setImmediate(this.#flush);
    this.#bytes += HEAD_BYTES + channel.length + payload.length;
    if (this.#bytes >= BATCH_BYTES) this.#flush();
  }

  readonly #flush = (): void => {
    const batch = this.#batch;
    if (batch.length === 0) return;
    this.#batch = [];
    this.#bytes = 0;
    this.#send(this.#own.ofBatch(monotonic()), batch);
  };

  #send(mark: Uint8Array | undefined, batch: readonly Message[] = []): void {
    if (mark === undefined) return;
    const messages: Message[] = [[true, MARK_CHANNEL, mark], ...batch];
    this.forward?.(messages);
    this.relay?.forward(messages);
  }

  /** Delivers another node's message to this node's subscribers. */
  deliver(isShard: boolean, channel: Name, from: Uint8Array, start = 0, end = from.length): void {
    if (!isShard) this.#pubsub.publish(channel, from, start, end);
    else if (channel === MARK_CHANNEL) this.#heard.take(from.subarray(start, end), monotonic());
    else this.#pubsub.publishToShard(channel, from, start, end);
  }

  /** Called periodically. */
  review(): void {
    const now = monotonic();
    this.#send(this.#own.due(now));
    this.#heard.review(now);
  }

  /** Sends what is left, and tells the other nodes that no more will come. */
  finish(): void {
    this.#flush();
    this.#send(this.#own.last(monotonic()));
  }
}
