/**
 * Pub/sub between the nodes of a group. A batch of messages is one frame, which an unreachable node misses.
 *
 * Next: the consensus thread sends it to its peers, where it arrives through replication/replication.ts.
 */
import type { Published, ToConsensus } from '../../../rings/messages/consensus.js';
import type { Message, Publisher } from '../../pubsub/publisher.js';

export function broadcastOf(messages: readonly Message[]): ToConsensus {
  const heads = messages.map(([isShard, channel, payload]) => [isShard, channel, payload.byteLength] as const);
  // Avoid Node's buffer pool: postMessage would copy the whole underlying buffer.
  return { type: 'publish', heads, bytes: new Uint8Array(Buffer.concat(messages.map(([, , payload]) => payload))) };
}

export function deliverBroadcast(publisher: Publisher, { heads, bytes }: Published): void {
  let at = 0;
  for (const [isShard, channel, length] of heads) {
    publisher.deliver(isShard, channel, bytes, at, at + length);
    at += length;
  }
}
