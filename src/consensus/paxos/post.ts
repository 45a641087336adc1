/** Gathers outgoing messages into one packet per node, and takes answers to whoever has asked. */
import type { Answer, Message, Packet, Page } from './message.js';
import type { Seat } from './seat.js';

type Listener = (seat: number, answer: never) => void;

export class Post {
  readonly #seat: Seat;
  readonly #outgoing = new Map<string, Message[]>();
  #local: Message[] = [];
  readonly #listeners = new Map<number, Listener>();
  /** The nodes that are known to have the configuration. */
  readonly #informed = new Set<string>();
  #nextNumber: number;

  constructor(seat: Seat, random: () => number) {
    this.#seat = seat;
    // Random, so that late answers to an earlier run match no request of this one.
    this.#nextNumber = 1 + Math.floor(random() * 2 ** 48);
  }

  /** Returns the number for a request. Its answers go to `listener`, perhaps repeatedly, until close(). */
  open<T extends Answer | Page>(listener: (seat: number, answer: T) => void): number {
    this.#listeners.set(this.#nextNumber, listener);
    return this.#nextNumber++;
  }

  close(number: number): void {
    this.#listeners.delete(number);
  }

  answer(from: number, answer: Answer | Page): void {
    this.#listeners.get(answer.number)?.(from, answer as never);
  }

  send(to: number, message: Message): void {
    const { number, configuration } = this.#seat;
    const member = configuration.members.find(({ seat }) => seat === to);
    if (to === number) this.#local.push(message);
    else if (member !== undefined && member.node !== this.#seat.node) this.greet(member.node).push(message);
  }

  /** Sends to all members, this node included. */
  broadcast(message: Message): void {
    const { node: own, configuration } = this.#seat;
    this.#local.push(message);
    for (const { node } of configuration.members) {
      // A node with a new disk may have two seats.
      if (node !== own && this.#outgoing.get(node)?.at(-1) !== message) this.greet(node).push(message);
    }
  }

  /** Makes sure that the node gets a packet, and with it this node's epoch. Returns the packet's messages. */
  greet(node: string): Message[] {
    return this.#outgoing.getOrInsert(node, []);
  }

  /** Notes the epoch of a received packet. Returns whether it is this node's; if not, the two will sort it out. */
  meet(node: string, epoch: number): boolean {
    if (epoch === this.#seat.configuration.epoch) {
      this.#informed.add(node);
      return true;
    }
    this.#informed.delete(node);
    this.greet(node);
    return false;
  }

  /** Drops everything that belongs to the last epoch. */
  reset(): void {
    this.#outgoing.clear();
    this.#local = [];
    this.#listeners.clear();
    this.#informed.clear();
  }

  /** This node's messages to itself. */
  takeLocal(): readonly Message[] {
    const messages = this.#local;
    if (messages.length !== 0) this.#local = [];
    return messages;
  }

  /** `store`: see Packet. */
  flush(store: number, send: (node: string, packet: Packet) => void): void {
    const { number: seat, configuration: current } = this.#seat;
    for (const [node, messages] of this.#outgoing) {
      const configuration = this.#informed.has(node) || current.seats === 0 ? undefined : current;
      send(node, { epoch: current.epoch, seat, store, configuration, messages });
    }
    this.#outgoing.clear();
  }
}
