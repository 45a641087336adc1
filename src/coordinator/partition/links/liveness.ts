/**
 * This node's one record of which others answer. Links, gossip and the roster all write to it, and each judges by it.
 * Its clock stands still while this node is stalled, so a node that wakes up suspects nobody.
 */
import type { LinkAddress } from './dial.js';

/** An address that is not used for this long is forgotten. */
const KEPT_MS = 600_000;

interface Contact {
  askedAt: number;
  /** When the oldest question was sent that no answer has followed. */
  silentSince: number | undefined;
  answeredAt: number;
  failedAt: number;
  /** The last attempt has failed at once, as at a closed port. Another would cost no time. */
  failsAtOnce: boolean;
}

export function addressKey({ host, port, guest = '' }: LinkAddress): string {
  return `${host} ${port} ${guest}`;
}

export class Liveness {
  readonly #monotonic: () => number;
  readonly #stallMs: number;
  /** By `addressKey`. A node's guest may fail while the node works. */
  readonly #contacts = new Map<string, Contact>();
  #readAt: number;
  #time = 0;

  /** The caller reads `now` more often than every `stallMs`. Any longer gap counts as that long. */
  constructor(monotonic: () => number, stallMs: number) {
    this.#monotonic = monotonic;
    this.#stallMs = stallMs;
    this.#readAt = monotonic();
  }

  now(): number {
    const at = this.#monotonic();
    this.#time += Math.min(at - this.#readAt, this.#stallMs);
    this.#readAt = at;
    return this.#time;
  }

  /** Call only for a question that a working node answers at once. */
  noteAsked(address: LinkAddress): void {
    const contact = this.#of(address);
    contact.askedAt = this.now();
    contact.silentSince ??= contact.askedAt;
  }

  noteAnswer(address: LinkAddress): void {
    Object.assign(this.#of(address), { silentSince: undefined, answeredAt: this.now(), failsAtOnce: false });
  }

  noteFailure(address: LinkAddress, failsAtOnce = false): void {
    Object.assign(this.#of(address), { failedAt: this.now(), failsAtOnce });
  }

  /** Call when the node serves again. An answer alone does not show that, since a node that loads answers too. */
  forgetFailure(address: LinkAddress): void {
    this.#of(address).failedAt = -Infinity;
  }

  /** Undefined if the node owes no answer. */
  silentMs(address: LinkAddress): number | undefined {
    const { silentSince } = this.#of(address);
    return silentSince === undefined ? undefined : this.now() - silentSince;
  }

  msSinceFailure(address: LinkAddress): number {
    return this.now() - this.#of(address).failedAt;
  }

  /** Whether the last attempt was answered. Undefined if none has ended within `ms`. */
  hasAnswered(address: LinkAddress, ms: number): boolean | undefined {
    const { answeredAt, failedAt } = this.#of(address);
    return this.now() - Math.max(answeredAt, failedAt) > ms ? undefined : answeredAt >= failedAt;
  }

  /** Whether a request would only wait: the node has been silent for `ms`, and is still being asked. */
  hangs(address: LinkAddress, ms: number): boolean {
    const { askedAt, failsAtOnce } = this.#of(address);
    return !failsAtOnce && (this.silentMs(address) ?? 0) >= ms && this.now() - askedAt < 2 * ms;
  }

  #of(address: LinkAddress): Contact {
    const key = addressKey(address);
    const known = this.#contacts.get(key);
    if (known !== undefined) return known;
    const now = this.now();
    for (const [other, { askedAt, answeredAt, failedAt }] of this.#contacts)
      if (now - Math.max(askedAt, answeredAt, failedAt) > KEPT_MS) this.#contacts.delete(other);
    const added = {
      askedAt: now,
      silentSince: undefined,
      answeredAt: -Infinity,
      failedAt: -Infinity,
      failsAtOnce: false,
    };
    this.#contacts.set(key, added);
    return added;
  }
}
