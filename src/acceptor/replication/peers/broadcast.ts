/**
 * Pub/sub between nodes, as in Redis Cluster: each node forwards its clients' messages to all others, at most once and
 * without waiting. An unreachable node misses them. The messages of one event-loop iteration are sent together.
 *
 * Next: the consensus thread sends them to its peers, where they arrive through replication/replication.ts.
 */
import type { Published, PublishedHead, ToConsensus } from '../../../rings/messages/consensus.js';
import type { Forward } from '../../pubsub/publisher.js';
import type { PubSub } from '../../pubsub/registry.js';

export class Broadcast {
  readonly #post: (message: ToConsensus) => void;
  #heads: PublishedHead[] = [];
  #messages: Uint8Array[] = [];

  constructor(post: (message: ToConsensus) => void) {
    this.#post = post;
  }

  /** Forwards a message at the end of the turn. Its bytes must not change. */
  readonly forward: Forward = (isShard, channel, message) => {
    this.#heads.push([isShard, channel, message.byteLength]);
    this.#messages.push(message);
    if (this.#heads.length === 1) setImmediate(this.#flush);
  };

  readonly #flush = (): void => {
    const [heads, messages] = [this.#heads, this.#messages];
    this.#heads = [];
    this.#messages = [];
    // Avoid Node's buffer pool: postMessage would copy the whole underlying buffer.
    this.#post({ type: 'publish', heads, bytes: new Uint8Array(Buffer.concat(messages)) });
  };

  /** Delivers another node's messages to this node's subscribers. */
  deliver(pubsub: PubSub, { heads, bytes }: Published): void {
    let at = 0;
    for (const [isShard, channel, length] of heads) {
      if (isShard) pubsub.publishToShard(channel, bytes, at, at + length);
      else pubsub.publish(channel, bytes, at, at + length);
      at += length;
    }
  }
}
