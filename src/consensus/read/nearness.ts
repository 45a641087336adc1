/**
 * Tells the leader which followers answer about as soon as its write quorum, so that waiting for them costs writes little.
 * Only these get read leases. Ticks are too coarse for that, so it times each heartbeat, and the first append after it.
 */
import type { Membership, NodeId } from '../raft/entry.js';
import type { Message } from '../raft/message.js';
import { writeQuorum } from '../raft/quorum.js';

const SAMPLES = 7;
/** A follower may take this many times as long as the quorum, plus the milliseconds that a busy machine adds. */
const FACTOR = 1.5;
const DISTANCE_SLACK_MS = 1;
const STORING_SLACK_MS = 5;

/** Times the answers to messages with rising numbers, one at a time. */
class Timings {
  readonly #samples: number[] = [];
  /** -1 if no message is being timed. */
  #awaited = -1;
  #sentAt = 0;

  sent(number: number, now: number): void {
    if (this.#awaited >= 0) return;
    this.#awaited = number;
    this.#sentAt = now;
  }

  answered(number: number, now: number): void {
    if (this.#awaited < 0 || number < this.#awaited) return;
    this.#awaited = -1;
    if (this.#samples.push(now - this.#sentAt) > SAMPLES) this.#samples.shift();
  }

  forgetOldest(): void {
    this.#samples.shift();
  }

  /** A node that has fallen silent is no measure for the others, so a message that is still unanswered counts too. */
  quantile(share: number, now: number): number {
    const sorted = this.#samples.toSorted((a, b) => a - b);
    return Math.max(
      sorted[Math.floor(share * (sorted.length - 1))] ?? 0,
      this.#awaited < 0 ? 0 : (now - this.#sentAt) / SAMPLES,
    );
  }
}

interface Peer {
  readonly heartbeats: Timings;
  readonly appends: Timings;
  /** Heartbeats since the last append. */
  quiet: number;
}

export class Nearness {
  readonly #peers = new Map<NodeId, Peer>();

  /** Call when the term or the leader has changed. */
  clear(): void {
    this.#peers.clear();
  }

  noteSent(message: Message, now: number): void {
    if (message.type === 'heartbeat') {
      const peer = this.#peers.getOrInsertComputed(message.to, () => ({
        heartbeats: new Timings(),
        appends: new Timings(),
        quiet: 0,
      }));
      peer.heartbeats.sent(message.tick, now);
      // Without writes, a node that was slow once must not count as slow for ever.
      if (++peer.quiet > SAMPLES) peer.appends.forgetOldest();
    } else if (message.type === 'append' && message.entries.length !== 0) {
      const peer = this.#peers.get(message.to);
      if (peer === undefined || peer.quiet === 0) return;
      peer.quiet = 0;
      peer.appends.sent(message.prevIndex + 1, now);
    }
  }

  noteReceived(message: Message, now: number): void {
    if (message.type === 'heartbeat-reply') this.#peers.get(message.from)?.heartbeats.answered(message.tick, now);
    else if (message.type === 'append-reply' && message.accepted)
      this.#peers.get(message.from)?.appends.answered(message.index, now);
  }

  isNear(id: NodeId, { voters, writeQuorum: chosen }: Membership, now: number): boolean {
    // The leader is one of the quorum.
    const needed = writeQuorum(voters.length, chosen) - 1;
    const own = this.#peers.get(id);
    const all = voters.flatMap((voter) => this.#peers.get(voter) ?? []);
    const isWithin = (slackMs: number, timeOf: (peer: Peer) => number): boolean => {
      const quorumMs = all.map(timeOf).sort((a, b) => a - b)[needed - 1] ?? 0;
      return own !== undefined && timeOf(own) <= FACTOR * quorumMs + slackMs;
    };
    return (
      isWithin(DISTANCE_SLACK_MS, ({ heartbeats }) => heartbeats.quantile(0, now)) &&
      isWithin(STORING_SLACK_MS, ({ appends }) => appends.quantile(0.5, now))
    );
  }
}
