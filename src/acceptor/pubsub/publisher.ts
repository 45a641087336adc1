/**
 * Publishes a client's message on this node and forwards it to the rest of the cluster.
 *
 * Next: registry.ts for this node's subscribers, replicated/broadcast.ts for other nodes.
 */
import { copyOf } from '../../wasm/copy.js';
import type { Name } from './delivery.js';
import type { MessageRun } from './message-run.js';
import type { PubSub } from './registry.js';

/** Forwards a message to the other nodes. */
export type Forward = (isShard: boolean, channel: Name, message: Uint8Array) => void;

export class Publisher implements Pick<PubSub, 'publish' | 'publishRun' | 'publishToShard'> {
  readonly #pubsub: PubSub;
  /** Set in cluster mode. */
  forward: Forward | undefined;

  constructor(pubsub: PubSub) {
    this.#pubsub = pubsub;
  }

  /** Returns the number of receivers on this node. */
  publish(channel: Name, from: Uint8Array, start: number, end: number): number {
    this.forward?.(false, channel, copyOf(from, start, end));
    return this.#pubsub.publish(channel, from, start, end);
  }

  publishRun(channel: Name, run: MessageRun): number | undefined {
    return this.forward === undefined ? this.#pubsub.publishRun(channel, run) : undefined;
  }

  publishToShard(channel: Name, from: Uint8Array, start: number, end: number): number {
    this.forward?.(true, channel, copyOf(from, start, end));
    return this.#pubsub.publishToShard(channel, from, start, end);
  }
}
