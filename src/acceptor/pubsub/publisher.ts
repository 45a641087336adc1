/**
 * Publishes a client's message on this node and forwards it to the rest of the cluster.
 *
 * Next: registry.ts for this node's subscribers, replicated/broadcast.ts for other nodes.
 */
import { copyOf } from '../../wasm/copy.js';
import type { Name } from './delivery.js';
import type { PubSub } from './registry.js';
import type { Written } from './written.js';

/** Forwards a message to the other nodes. */
export type PassOn = (isShard: boolean, channel: Name, message: Uint8Array) => void;

export class Publisher implements Pick<PubSub, 'publish' | 'publishWritten' | 'publishToShard'> {
  readonly #pubsub: PubSub;
  /** Set in cluster mode. */
  passOn: PassOn | undefined;

  constructor(pubsub: PubSub) {
    this.#pubsub = pubsub;
  }

  /** Returns the number of receivers on this node. */
  publish(channel: Name, from: Uint8Array, start: number, end: number): number {
    this.passOn?.(false, channel, copyOf(from, start, end));
    return this.#pubsub.publish(channel, from, start, end);
  }

  publishWritten(channel: Name, written: Written): number | undefined {
    return this.passOn === undefined ? this.#pubsub.publishWritten(channel, written) : undefined;
  }

  publishToShard(channel: Name, from: Uint8Array, start: number, end: number): number {
    this.passOn?.(true, channel, copyOf(from, start, end));
    return this.#pubsub.publishToShard(channel, from, start, end);
  }
}
