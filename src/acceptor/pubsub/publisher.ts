/**
 * Publishes a client's message on this node and forwards it to the rest of the cluster.
 *
 * Next: registry.ts for this node's subscribers, replication/peers/broadcast.ts for the other nodes of its group, and
 * partition/everywhere/publish.ts for other groups.
 */
import { copyOf } from '../../shards/wasm/copy.js';
import type { Name } from './delivery.js';
import type { MessageRun } from './message-run.js';
import type { PubSub } from './registry.js';

/** Forwards a message to the other nodes. */
export type Forward = (isShard: boolean, channel: Name, message: Uint8Array) => void;

export class Publisher implements Pick<PubSub, 'publish' | 'publishRun' | 'publishToShard'> {
  readonly #pubsub: PubSub;
  /** Set in cluster mode. */
  forward: Forward | undefined;
  /** Forwards to the other groups. Used only together with `forward`. */
  relay: Forward | undefined;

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
    if (this.forward !== undefined) this.#passOn(true, channel, copyOf(from, start, end));
    return this.#pubsub.publishToShard(channel, from, start, end);
  }

  #passOn(isShard: boolean, channel: Name, message: Uint8Array): void {
    this.forward?.(isShard, channel, message);
    this.relay?.(isShard, channel, message);
  }

  /** Publishes a message from another group. Its bytes must not change. */
  publishInGroup(isShard: boolean, channel: Name, message: Uint8Array): void {
    this.forward?.(isShard, channel, message);
    this.#pubsub[isShard ? 'publishToShard' : 'publish'](channel, message, 0, message.length);
  }
}
