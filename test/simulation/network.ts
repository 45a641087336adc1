/**
 * A network that drops, duplicates, delays and reorders messages. Links can be cut in one direction or both, and have a
 * limited bandwidth.
 */
import type { NodeId } from '../../src/consensus/raft/entry.js';
import type { Message } from '../../src/consensus/raft/message.js';
import type { Random } from '../support/random.js';
import type { CompanionPacket } from './companion.js';
import type { ControlPacket } from './newcomer.js';
import type { Timeline } from './timeline.js';

export interface Conditions {
  /** Probabilities for each message. */
  loss: number;
  duplication: number;
  /** Probability of a long delay, which reorders messages. */
  detour: number;
  /** Maximum milliseconds for a normal delivery and for a detour. */
  delay: number;
  detourDelay: number;
}

/** A Raft message or a control frame. */
export type Packet = Message | ControlPacket | CompanionPacket;

export const RELIABLE: Readonly<Conditions> = { loss: 0, duplication: 0, detour: 0, delay: 2, detourDelay: 0 };

const HEADER_BYTES = 16;
/** A link drops a message that would wait longer than this for its turn. */
const QUEUE_MS = 500;

function bytesOf(packet: Packet): number {
  if (packet.type === 'append') return packet.entries.reduce((sum, { data }) => sum + data.byteLength, HEADER_BYTES);
  return HEADER_BYTES + (packet.type === 'snapshot' ? packet.data.byteLength : 0);
}

export class Network {
  /** Of each link, in each direction. */
  bytesPerMs = Number.POSITIVE_INFINITY;
  /** When each link will have transmitted what it was given. */
  readonly #busyUntil: Map<string, number> = new Map();
  conditions: Conditions = { ...RELIABLE };
  readonly #cut: Set<string> = new Set();
  /** How often the connections of a node have broken. */
  readonly #breaks: Map<NodeId, number> = new Map();
  readonly #timeline: Timeline;
  readonly #random: Random;
  readonly #deliver: (message: Packet, isLost: () => boolean) => void;

  constructor(timeline: Timeline, random: Random, deliver: (message: Packet, isLost: () => boolean) => void) {
    this.#timeline = timeline;
    this.#random = random;
    this.#deliver = deliver;
  }

  send(message: Packet): void {
    const { loss, duplication } = this.conditions;
    if (this.isCut(message.from, message.to) || this.#random.chance(loss)) return;
    this.#carry(message);
    if (this.#random.chance(duplication)) this.#carry(message);
  }

  #carry(message: Packet): void {
    const { detour, delay, detourDelay } = this.conditions;
    const queuedMs = this.#transmit(message);
    if (queuedMs === undefined) return;
    const most = this.#random.chance(detour) ? detourDelay : delay;
    const breaks = this.#breaksOf(message);
    // A stalled node reads the message later, unless the connection has broken by then.
    const isLost = (): boolean => breaks !== this.#breaksOf(message);
    this.#timeline.after(queuedMs + 0.1 + this.#random.below(1000) * 0.001 * most, () => {
      if (!this.isCut(message.from, message.to) && !isLost()) this.#deliver(message, isLost);
    });
  }

  /** The time until the message's last byte is on its way; undefined if the link's queue is full. */
  #transmit(message: Packet): number | undefined {
    if (this.bytesPerMs === Number.POSITIVE_INFINITY) return 0;
    const { now } = this.#timeline;
    const link = `${message.from}>${message.to}`;
    const waitMs = Math.max(0, (this.#busyUntil.get(link) ?? 0) - now);
    if (waitMs > QUEUE_MS) return undefined;
    const ms = waitMs + bytesOf(message) / this.bytesPerMs;
    this.#busyUntil.set(link, now + ms);
    return ms;
  }

  /** Drops all messages in flight to and from a node, because connections do not outlive their process. */
  disconnect(id: NodeId): void {
    this.#breaks.set(id, (this.#breaks.get(id) ?? 0) + 1);
  }

  #breaksOf({ from, to }: Packet): number {
    return (this.#breaks.get(from) ?? 0) + (this.#breaks.get(to) ?? 0);
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#cut.has(`${from}>${to}`);
  }

  /** One direction only. */
  cut(from: NodeId, to: NodeId): void {
    this.#cut.add(`${from}>${to}`);
  }

  /** Partitions the two sides in both directions. */
  split(left: readonly NodeId[], right: readonly NodeId[]): void {
    for (const a of left) {
      for (const b of right) {
        this.cut(a, b);
        this.cut(b, a);
      }
    }
  }

  heal(): void {
    this.#cut.clear();
  }
}
